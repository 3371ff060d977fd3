/**
 * Defines the format of the journal's segment files, and reads and writes them. A segment is a
 * fixed-size file with a header and records. Each record holds either the events of one atomic
 * write or the journal's own metadata.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Files are reused without being wiped. Stale bytes are never mistaken for records, because
 *       checksums include a random salt per segment.
 *   <li>Each record stores the previous sequence number of its persistence id, so a lost record is
 *       detected.
 *   <li>{@link aitta.server.persistence.journal.segment.SegmentScan} distinguishes a torn write at
 *       the end of a segment from corruption. It misses one case: corruption of the last group
 *       commit before a crash, if the durable mark is also corrupt or was not yet written (which
 *       takes up to 50 ms).
 * </ul>
 */
package aitta.server.persistence.journal.segment;
