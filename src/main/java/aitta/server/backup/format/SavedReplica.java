package aitta.server.backup.format;

/**
 * One node's replica of a range, as stored in a backup.
 *
 * @param name identifies the replica in warnings
 * @param isWhole whether {@code rows} has all keys of the replica, and not only the changed ones
 * @param isComplete whether a continuous backup records that the node held the replica, caught up
 * @param collections the number of rounds of tombstone garbage collection that the replica has
 *     applied; for strong buckets, its position in the Raft log
 * @param era a Raft replica's {@link aitta.core.raft.Position#era}, or 0 if none was saved
 * @param rounds those of the rounds whose keys were saved
 * @param rows can be read only once, and before the next range is read
 */
public record SavedReplica(
    String name,
    boolean isWhole,
    boolean isComplete,
    long collections,
    long era,
    SavedRounds rounds,
    SavedRows rows) {}
