/**
 * The rows of a range replica in RocksDB: its keys, the indexes on them, and the leaves of its
 * Merkle tree. Dynamo, SOSP 2007, sections 4.7 and 5.
 *
 * <p>{@link aitta.server.eventual.replica.table.ReplicaTable} derives the rows from the replica's
 * events, and {@link aitta.server.eventual.replica.table.RowNames} defines their layout.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A key and its index rows are committed atomically, so the indexes are exact after a crash.
 *   <li>{@link aitta.server.eventual.replica.table.RowCache} holds only committed siblings, and has
 *       each write before it is acknowledged.
 * </ul>
 */
package aitta.server.eventual.replica.table;
