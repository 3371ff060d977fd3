/**
 * Segment files of the journal: their format, and reading and writing them. A segment is a file of
 * fixed size with a header and records; each record holds the events of one atomic write, or a note
 * of the journal itself.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Files are reused without being wiped. Old bytes are never taken for records, because
 *       checksums include a random salt per segment.
 *   <li>Each record names the event before it in its id, so a lost record is noticed.
 *   <li>An interrupted write at the end of a segment is told from damage by {@link
 *       aitta.server.persistence.journal.segment.SegmentScan}. One case is missed: damage to the
 *       last group before a crash, if the note that it was on disk is damaged too or was not yet
 *       written (up to 50 ms).
 * </ul>
 */
package aitta.server.persistence.journal.segment;
