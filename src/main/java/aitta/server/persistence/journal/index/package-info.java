/**
 * The journal's in-memory index, which locates the events of each persistence id and takes twelve
 * bytes per record. It is rebuilt from the segment files at every startup.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The newest segment lists all segments in use and the sequence numbers of every persistence
 *       id, so the highest sequence number of an id is never forgotten.
 *   <li>Lost events are never skipped. Each record stores the sequence number of the preceding
 *       event, and a replay fails at a gap. The id cannot recover until its events are discarded.
 *   <li>Unreadable bytes in the newest segment may have held the newest events of any id, and no
 *       later record reveals which. The node then trusts none of its replicas.
 * </ul>
 */
package aitta.server.persistence.journal.index;
