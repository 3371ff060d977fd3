/**
 * A node's state on disk: tables of binary rows in one RocksDB instance. Dynamo has a pluggable
 * storage engine (SOSP 2007, section 5); Aitta has one engine, which is fed from the event journal.
 *
 * <p>This package knows nothing about user keys, versions or the ring. Each table belongs to one
 * event-sourced actor, which applies the row changes of each event together with the event's
 * sequence number. That number is stored in the table's mark, a {@link
 * aitta.server.persistence.state.table.TableMark}.
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>Rows and mark are written in one batch, without RocksDB's write-ahead log. A crash leaves
 *       every table exactly as it was after its mark's event, and the journal replays the later
 *       events. Events may be deleted from the journal only up to {@link
 *       aitta.server.persistence.state.StateStore#flushedSeqNr}.
 *   <li>The rows of a table's latest events are buffered in memory ({@link
 *       aitta.server.persistence.state.BufferedRows}). Reads and scans see them, and a flush writes
 *       them first.
 *   <li>Corrupt rows cause an error; they are never returned or reported as absent.
 *   <li>From feature level 3 on, no single file holds the only copy of a table's {@linkplain
 *       aitta.server.persistence.state.TableHeads head}.
 *   <li>Native memory is bounded by the settings, regardless of the data size.
 *   <li>No native object is used after it was closed, because all calls go through a guard.
 * </ul>
 *
 * <h2>Layout</h2>
 *
 * <p>A table consists of its mark and its rows. RocksDB keeps large values in blob files, so that
 * compaction does not copy them. A compacted file holds rows of only one table, so dropping a table
 * deletes its files, and corruption affects one table. Level-0 files, which are only minutes old,
 * are shared by several tables.
 *
 * <p>{@link aitta.server.persistence.state.SpaceReclaimer} frees the space of deleted rows.
 *
 * <h2>When the disk fails</h2>
 *
 * <ul>
 *   <li>If the disk is full, writes and flushes fail but reads work. RocksDB resumes automatically
 *       once space is available.
 *   <li>Corruption is reported to the store, which keeps the readable rows, records the rest as
 *       {@link aitta.server.persistence.state.table.Holes} and deletes the corrupt SST files; see
 *       {@link aitta.server.persistence.state.StateStore#isolateDamage}. The engines fill the
 *       holes.
 *   <li>If a compaction finds the corruption, or the file is shared by several tables, {@link
 *       aitta.server.persistence.state.StateRescue} does the same while it reopens the store. A
 *       table that has lost its head may then also contain outdated rows.
 * </ul>
 *
 * <h2>Costs</h2>
 *
 * <p>The table shows the CPU time of the whole process in µs per operation, including flushes and
 * compaction, as the minimum and median of ten slices. {@code StorageBench} measured it with
 * 100-byte values, 128 tables, 300,000 rows, a 256 MiB heap, 2 busy cores and JDK 17.
 *
 * <pre>
 *                            minimum   median
 * put one row and mark           6.3      8.0
 * overwrite one row and mark     4.3      8.3
 * get, any row                   7.0      7.3
 * get, absent row                2.0      2.3
 * put 8 KiB                       15       40
 * get 8 KiB                       20       45
 * scan: open, 10 rows, close      55       65
 * </pre>
 *
 * <p>Separate files per table make a get 10 to 45 % slower; {@code filesPerTable} controls them.
 */
package aitta.server.persistence.state;
