/**
 * Defines how a Raft replica's log and objects are stored in the rows of one table, and how
 * backups, listings and snapshots read them. Ongaro, sections 3.8 and 5.1.
 *
 * <p>Invariants: the stored entries follow the last compacted entry without gaps. The objects
 * reflect exactly the entries up to the table's applied index, except while the hard state says
 * that a snapshot is being installed.
 */
package aitta.server.strong.table;
