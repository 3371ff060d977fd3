/**
 * How a Raft replica's log and objects are stored in the rows of one table, and how backups,
 * listings and snapshots read them. Ongaro, sections 3.8 and 5.1.
 *
 * <p>Invariants: the stored entries follow the base position without gaps, and the objects reflect
 * exactly the entries up to the applied index in the table's mark, unless the hard state says that
 * a snapshot is being installed.
 */
package aitta.server.strong.table;
