/**
 * The interfaces and value types through which the storage engines use the local store: tables of
 * ordered rows, scans, table metadata and storage errors. Dynamo, SOSP 2007, section 5, calls this
 * the pluggable persistence engine. RocksDB implements it in {@link
 * aitta.server.persistence.state}, and the simulation has its own implementation.
 *
 * <p>Invariant: the rows of a table change atomically with its {@code TableMark}, which holds the
 * sequence number of the last applied event.
 */
package aitta.server.persistence.state.table;
