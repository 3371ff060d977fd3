package aitta.server.strong.replica;

import aitta.core.model.NodeId;
import aitta.server.support.memory.Account;
import aitta.server.support.throttle.RateLimiter;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The memory and the links that the Raft replicas of a node share while replicas catch up. This
 * class is thread-safe.
 */
public final class RaftTransfers {
  /** With two transfers, one can use the link while the other waits for a disk. */
  static final int AT_ONCE = 2;

  private final Account memory;
  private final ReceivedEntries received;
  private final int minBatchBytes;
  private final int maxBatchBytes;
  private final TransferSlots snapshots = new TransferSlots(AT_ONCE);
  private final TransferSlots learnerSnapshots = new TransferSlots(AT_ONCE);
  private final RateLimiter handoff;
  private final Map<Integer, Long> stagedBytes = new ConcurrentHashMap<>();
  // For each range whose snapshot did not fit, the disk space that was missing.
  final Map<Integer, Long> missingBytes = new ConcurrentHashMap<>();
  private final Map<NodeId, BatchSize> chunkSizes = new ConcurrentHashMap<>();
  private final Map<NodeId, TransferSlots> appends = new ConcurrentHashMap<>();
  private final Map<NodeId, BatchSize> appendSizes = new ConcurrentHashMap<>();

  /**
   * Creates the shared state.
   *
   * @param memory the account for received and loaded entries, and for snapshot chunks
   * @param minBatchBytes the size of snapshot chunks and of batches of entries on the slowest links
   * @param maxBatchBytes their size on the fastest links, and the limit for the entries that a
   *     replica applies at once. A batch exceeds a size only if it has a single row or entry
   * @param handoff limits the snapshots of learners, together with the handoff of eventual data
   */
  public RaftTransfers(Account memory, int minBatchBytes, int maxBatchBytes, RateLimiter handoff) {
    this.handoff = handoff;
    this.memory = memory;
    this.received = new ReceivedEntries(memory);
    this.minBatchBytes = minBatchBytes;
    this.maxBatchBytes = maxBatchBytes;
  }

  Account memory() {
    return memory;
  }

  ReceivedEntries received() {
    return received;
  }

  int minBatchBytes() {
    return minBatchBytes;
  }

  int maxBatchBytes() {
    return maxBatchBytes;
  }

  /** Returns the slots for the snapshots that this node receives. */
  TransferSlots snapshots() {
    return snapshots;
  }

  /** Learners have slots of their own, so that no owner waits behind a throttled transfer. */
  TransferSlots learnerSnapshots() {
    return learnerSnapshots;
  }

  RateLimiter handoff() {
    return handoff;
  }

  /** Counts a chunk, and returns the total size of the snapshots that this node receives. */
  long addStagedBytes(int range, long bytes) {
    missingBytes.remove(range);
    stagedBytes.merge(range, bytes, Long::sum);
    return stagedBytes.values().stream().mapToLong(Long::longValue).sum();
  }

  long stagedBytes(int range) {
    return stagedBytes.getOrDefault(range, 0L);
  }

  void clearStagedBytes(int range) {
    stagedBytes.remove(range);
    missingBytes.remove(range);
  }

  BatchSize chunksFrom(NodeId leader) {
    return chunkSizes.computeIfAbsent(leader, any -> new BatchSize(minBatchBytes, maxBatchBytes));
  }

  /** Returns the slots for the batches of old entries that this node sends to a follower. */
  TransferSlots appendsTo(NodeId follower) {
    return appends.computeIfAbsent(follower, any -> new TransferSlots(AT_ONCE));
  }

  BatchSize appendSizeFor(NodeId follower) {
    return appendSizes.computeIfAbsent(
        follower, any -> new BatchSize(minBatchBytes, maxBatchBytes));
  }
}
