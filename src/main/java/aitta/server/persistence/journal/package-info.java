/**
 * The node's event journal: a Pekko Persistence plugin that writes to recycled segment files.
 * Dynamo trades durability for an in-memory write buffer (SOSP 2007, section 6.1). Aitta
 * acknowledges a write only after w nodes have it on disk, so the journal determines the cost of a
 * write.
 *
 * <p>Events are kept for seconds, until a checkpoint of the state replaces them, so they need no
 * sorted store. One thread appends all queued events as a group, fsyncs once and acknowledges them.
 * {@link aitta.server.persistence.journal.segment} defines the file format, and {@link
 * aitta.server.persistence.journal.index} locates events in the files.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>With {@code durability = sync}, no event is acknowledged or replayed before it is on disk.
 *   <li>A persistence id with unreadable events does not recover; other ids are unaffected.
 *   <li>A write whose fsync failed is reported as failed, and the next segment records that the old
 *       one ends before that write.
 *   <li>A process never appends to a segment that an earlier process wrote.
 * </ul>
 *
 * <p>Unlike Pekko's own journals, this one rejects a sequence number that was used before, and
 * slows a replay down to the speed of the recovering actor.
 *
 * <p>The journal sustains 40,000 to 56,000 events per second at 7 to 9 µs of CPU time per event.
 * This was measured with 128 event-sourced actors, each with one 1 KiB event in flight, an fsync
 * for every group, 2 shared cores, JDK 17 and a 512 MiB heap.
 */
package aitta.server.persistence.journal;
