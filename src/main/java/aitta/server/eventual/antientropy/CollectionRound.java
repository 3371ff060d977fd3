package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one round of tombstone garbage collection in a range. Not thread-safe.
 *
 * <p>A deleted key is removed only when no message in flight can resurrect it. First, every owner
 * must be caught up and hold the same versions of the key. The round then waits for in-flight
 * messages to arrive (the settle time). After that, no member of the ring may hold a hint for the
 * key, and every owner must still hold the same versions.
 *
 * <p>A failure before {@link Apply} changes nothing, and a later round tries again. An owner that
 * misses {@link Apply} removes the keys in its next anti-entropy exchange.
 */
final class CollectionRound {
  sealed interface Step {}

  /** Asks every owner for which of these deleted keys it holds exactly the listed versions. */
  record Approve(long number, long proposal, List<DeadKey> keys) implements Step {}

  /**
   * Waits for the settle time, after which all messages that are now in flight are assumed to have
   * arrived.
   */
  enum Settle implements Step {
    INSTANCE
  }

  /** Waits briefly before a {@link CollectionPass} repeats a round that has failed. */
  enum Pause implements Step {
    INSTANCE
  }

  /** Asks every member of the ring whether it holds hints for any of these keys. */
  record AskHints(List<DeadKey> keys) implements Step {}

  /** Instructs every owner to remove these keys and their tombstones. */
  record Apply(long number, long proposal, List<DeadKey> keys) implements Step {}

  /**
   * Asks the local replica for another page of deleted keys. Only a {@link CollectionPass} takes
   * this step.
   */
  record ListPage(byte[] from) implements Step {}

  /**
   * The round of tombstone garbage collection has finished.
   *
   * @param keys number of keys removed
   */
  record End(int keys, @Nullable String why) implements Step {}

  enum Wait implements Step {
    INSTANCE
  }

  /** The step that is returned when there is nothing to do until the next response. */
  static final Step WAIT = Wait.INSTANCE;

  private enum Phase {
    FIRST,
    SETTLING,
    HINTS,
    SECOND,
    APPLYING,
    OVER
  }

  /**
   * The maximum number of times that one round asks the owners for approval. If keys are still
   * being written after that, their tombstones are left for a later round.
   */
  private static final int MAX_APPROVALS = 4;

  private final long number;
  private final LongSupplier proposals;
  private final Set<NodeId> owners;
  private final Set<NodeId> members;
  private final Set<NodeId> awaited = new HashSet<>();
  private Phase phase = Phase.FIRST;
  private List<DeadKey> keys;
  // The indexes in keys of those keys to which no node has objected.
  private BitSet candidates = new BitSet();
  private long proposal;
  private int approvals;

  /**
   * Creates a round of tombstone garbage collection, which begins with {@link #start}.
   *
   * @param number sequence number of this round, one higher than that of the range's last
   *     successful round
   * @param proposals source of random proposal ids
   * @param owners all owners of the range
   * @param members all members of the ring
   * @param keys keys that are deleted or expired on this node's replica
   */
  CollectionRound(
      long number,
      LongSupplier proposals,
      Set<NodeId> owners,
      Set<NodeId> members,
      List<DeadKey> keys) {
    this.number = number;
    this.proposals = proposals;
    this.owners = Set.copyOf(owners);
    this.members = Set.copyOf(members);
    this.keys = List.copyOf(keys);
  }

  Step start() {
    return approve();
  }

  /**
   * Begins the round in place of {@link #start}, for keys that all owners approved at least the
   * settle time ago.
   */
  Step startSettled() {
    phase = Phase.SETTLING;
    return keys.isEmpty() ? end("the deleted keys have changed") : settled();
  }

  /** Returns the keys to which no node has objected so far. */
  List<DeadKey> keys() {
    return keys;
  }

  private Step approve() {
    approvals++;
    if (keys.isEmpty() || approvals > MAX_APPROVALS) {
      return end(
          keys.isEmpty()
              ? "no key is deleted or expired on all owners"
              : "the deleted keys kept receiving new writes during the round");
    }
    proposal = proposals.getAsLong();
    expect(owners);
    return new Approve(number, proposal, keys);
  }

  private void expect(Set<NodeId> nodes) {
    awaited.clear();
    awaited.addAll(nodes);
    candidates = new BitSet();
    candidates.set(0, keys.size());
  }

  /**
   * Handles an owner's response to {@link Approve}.
   *
   * @param of the proposal to which the owner responded
   * @param held indexes of the keys that the owner holds in exactly the proposed state
   */
  Step approved(NodeId from, long of, int[] held) {
    boolean expected = (phase == Phase.FIRST || phase == Phase.SECOND) && of == proposal;
    if (!expected || !awaited.remove(from)) {
      return WAIT;
    }
    BitSet these = new BitSet();
    IntStream.of(held).forEach(these::set);
    candidates.and(these);
    return awaited.isEmpty() ? allApproved() : WAIT;
  }

  private Step allApproved() {
    boolean all = candidates.cardinality() == keys.size();
    narrowToCandidates();
    if (keys.isEmpty()) {
      return end("no key is deleted or expired on all owners");
    }
    if (phase == Phase.FIRST) {
      phase = Phase.SETTLING;
      return Settle.INSTANCE;
    }
    if (!all) {
      // Some keys have dropped out, so the owners must approve the shorter list before it is
      // applied.
      return approve();
    }
    phase = Phase.APPLYING;
    expect(owners);
    return new Apply(number, proposal, keys);
  }

  private void narrowToCandidates() {
    keys = IntStream.range(0, keys.size()).filter(candidates::get).mapToObj(keys::get).toList();
  }

  Step settled() {
    if (phase != Phase.SETTLING) {
      return WAIT;
    }
    phase = Phase.HINTS;
    expect(members);
    return new AskHints(keys);
  }

  /**
   * Handles a member's response to {@link AskHints}.
   *
   * @param held indexes of the keys for which the member holds hints
   */
  Step hinted(NodeId from, int[] held) {
    if (phase != Phase.HINTS || !awaited.remove(from)) {
      return WAIT;
    }
    IntStream.of(held).forEach(candidates::clear);
    if (!awaited.isEmpty()) {
      return WAIT;
    }
    narrowToCandidates();
    phase = Phase.SECOND;
    return approve();
  }

  /**
   * Handles an owner's response to {@link Apply}. An owner that missed the request removes the keys
   * in its next anti-entropy exchange.
   */
  Step applied(NodeId from) {
    if (phase != Phase.APPLYING || !awaited.remove(from) || !awaited.isEmpty()) {
      return WAIT;
    }
    phase = Phase.OVER;
    return new End(keys.size(), null);
  }

  /** Records that a node refused the request, is unreachable or did not respond. */
  Step failed(NodeId from, String why) {
    if (phase == Phase.APPLYING) {
      return applied(from);
    }
    return phase == Phase.OVER || !awaited.contains(from) ? WAIT : end(from + ": " + why);
  }

  /**
   * Handles the timeout of the current phase. The round fails, unless the owners have already been
   * instructed to remove the keys.
   */
  Step late() {
    if (phase == Phase.APPLYING) {
      phase = Phase.OVER;
      return new End(keys.size(), null);
    }
    boolean waits = phase == Phase.FIRST || phase == Phase.HINTS || phase == Phase.SECOND;
    return waits ? end("timed out waiting for " + awaited) : WAIT;
  }

  private Step end(String why) {
    phase = Phase.OVER;
    return new End(0, why);
  }
}
