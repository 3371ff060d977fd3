/**
 * Event journal of a node: a Pekko Persistence plugin over preallocated segment files. Dynamo
 * trades durability for a buffer in memory (SOSP 2007, section 6.1); in Aitta a write counts only
 * once it is on the disk of w nodes, so the path to the disk decides what a write costs.
 *
 * <p>Events live for seconds, until a checkpoint of the state replaces them, and need no sorted
 * store. One thread appends all waiting events as one group, forces them to disk once, and answers.
 * {@link aitta.server.persistence.journal.segment} has the format of the files, {@link
 * aitta.server.persistence.journal.index} finds events in them.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>With {@code durability = sync}, nothing is answered or replayed before it is on disk.
 *   <li>An id with unreadable events does not recover, and other ids are unaffected.
 *   <li>A write whose fsync failed is answered as failed, and the head of a new segment cuts it
 *       off.
 *   <li>A start never appends to a segment of an earlier process.
 * </ul>
 *
 * <p>Unlike Pekko's own journals, this one refuses a sequence number that was used before, and
 * slows a replay down to the speed of the recovering actor.
 *
 * <p>Measured with 128 event-sourced actors, one event of 1 KiB in flight each, every group forced,
 * on 2 shared cores with JDK 17 and a heap of 512 MiB: 40 000 to 56 000 events a second, 7 to 9 µs
 * of CPU per event.
 */
package aitta.server.persistence.journal;
