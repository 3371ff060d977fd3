/**
 * State of a node on disk: tables of rows of bytes, in one RocksDB. Dynamo has a pluggable engine
 * here (SOSP 2007, section 5); Aitta has one engine, fed from a journal.
 *
 * <p>This package knows no keys, versions or rings. A table belongs to one event-sourced writer,
 * which applies the changes of each journalled event together with the event's sequence number, the
 * table's {@link aitta.server.persistence.state.table.TableMark}.
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>Rows and mark are written in one batch, without RocksDB's log. A crash leaves every table
 *       exactly as it was after its mark's event, and the journal replays the later ones. Events
 *       may be deleted from the journal only up to {@link
 *       aitta.server.persistence.state.StateStore#flushedSeqNr}.
 *   <li>Rows of a table's last events wait in memory for the next batch ({@code HeldRows}). Reads
 *       and scans see them, and a flush writes them first.
 *   <li>Damaged rows cause an error; they are never returned or reported as absent.
 *   <li>Native memory is bounded by the settings, however much is stored.
 *   <li>No native object is used after it was closed: all calls pass a guard.
 * </ul>
 *
 * <h2>Layout</h2>
 *
 * <p>A table consists of its mark and its rows. RocksDB keeps large values in blob files, so that
 * compaction does not copy them. Once compacted, a file holds rows of one table only: dropping a
 * table deletes its files, and damage affects one table. Files of level 0, minutes old, are shared
 * by several tables.
 *
 * <h2>When the disk fails</h2>
 *
 * <ul>
 *   <li>Disk full: writes and flushes fail, reads work; RocksDB continues by itself once there is
 *       room.
 *   <li>Damage found by a read: only that table fails. Drop it and flush.
 *   <li>Damage found by compaction: all writes fail. Close the store and open it without the tables
 *       that {@link aitta.server.persistence.state.table.CorruptionException} names; or without
 *       compaction, if they are the only copies.
 *   <li>Damage found at the start: the store does not open. {@link
 *       aitta.server.persistence.state.StateRescue} moves it away and begins an empty one.
 * </ul>
 *
 * <h2>Costs</h2>
 *
 * <p>CPU µs per operation of the whole process, with flush and compaction: values of 100 bytes, 128
 * tables, 300,000 rows, heap of 256 MiB, 2 busy cores, JDK 17. Printed by {@code StorageBench},
 * least and median of ten slices.
 *
 * <pre>
 *                              least   median
 * put one row and mark           6.3      8.0
 * overwrite one row and mark     4.3      8.3
 * get, any row                   7.0      7.3
 * get, absent row                2.0      2.3
 * put 8 KiB                       15       40
 * get 8 KiB                       20       45
 * scan: open, 10 rows, close      55       65
 * </pre>
 *
 * <p>Separate files per table make a get 10 to 45 % slower; {@code filesPerTable} turns them off.
 */
package aitta.server.persistence.state;
