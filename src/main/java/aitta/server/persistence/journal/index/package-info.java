/**
 * Index of the journal in memory: where the events of each persistence id lie, twelve bytes per
 * record. Rebuilt at each start from the segment files.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The head of the newest segment and the records behind it name all segments in use and the
 *       marks of every id. A highest sequence number is never forgotten.
 *   <li>Lost events are never skipped: each record names the event before it, and a replay that
 *       meets a gap fails. The id does not recover until its events are discarded.
 *   <li>Unreadable bytes in the newest segment may have been the newest events of any id, which no
 *       later record tells. The node then trusts none of its replicas.
 * </ul>
 */
package aitta.server.persistence.journal.index;
