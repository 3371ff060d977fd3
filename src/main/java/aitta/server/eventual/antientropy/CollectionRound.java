package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Decides the steps of one tombstone garbage collection in a range. All owners take the decision
 * together, when nothing on its way could bring back what was deleted: every owner has caught up
 * and holds exactly the same; then, after the settle time, no member of the ring keeps a hint of
 * the key, and every owner still holds the same. A failure before {@link Apply} changes nothing,
 * and a later round tries again; an owner that misses it learns of it in its next exchange. Used by
 * one thread.
 */
final class CollectionRound {
  sealed interface Step {}

  /** Ask every owner which of these keys it holds in exactly this state. */
  record Approve(long number, long proposal, List<DeadKey> keys) implements Step {}

  /** Wait for the settle time: what was sent before now is assumed to have arrived by then. */
  enum Settle implements Step {
    INSTANCE
  }

  /** Ask every member of the ring which of these keys it keeps hints of. */
  record AskHints(List<DeadKey> keys) implements Step {}

  /** Tell every owner to forget these keys. */
  record Apply(long number, long proposal, List<DeadKey> keys) implements Step {}

  /**
   * End of the round.
   *
   * @param keys how many are forgotten
   * @param why reason for a failure; null for success
   */
  record End(int keys, String why) implements Step {}

  private enum Wait implements Step {
    INSTANCE
  }

  /** Nothing to do before the next answer. */
  static final Step WAIT = Wait.INSTANCE;

  private enum Phase {
    FIRST,
    SETTLING,
    HINTS,
    SECOND,
    APPLYING,
    OVER
  }

  /** Approvals asked for before the rest is left to a later round. */
  private static final int MAX_APPROVALS = 4;

  private final long number;
  private final LongSupplier proposals;
  private final Set<NodeId> owners;
  private final Set<NodeId> members;
  private final Set<NodeId> awaited = new HashSet<>();
  private Phase phase = Phase.FIRST;
  private List<DeadKey> keys;
  private BitSet candidates = new BitSet(); // indexes of the keys to which nobody has objected
  private long proposal;
  private int approvals;

  /**
   * @param number of this collection: the range's last one plus one
   * @param proposals random numbers
   * @param owners all owners of the range
   * @param members all members of the ring
   * @param keys that are dead on this node's replica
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

  private Step approve() {
    approvals++;
    if (keys.isEmpty() || approvals > MAX_APPROVALS) {
      return end(keys.isEmpty() ? "no key is dead everywhere" : "keys are still being written");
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
   * Takes an owner's answer to {@link Approve}.
   *
   * @param of the proposal that was answered
   * @param held indexes of the keys that the owner holds in exactly that state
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
      return end("no key is dead everywhere");
    }
    if (phase == Phase.FIRST) {
      phase = Phase.SETTLING;
      return Settle.INSTANCE;
    }
    if (!all) {
      return approve(); // an owner applies exactly what it has approved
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
   * Takes a member's answer to {@link AskHints}.
   *
   * @param held indexes of the keys that the member keeps hints of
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
   * Takes an owner's answer to {@link Apply}. One that missed it learns of the collection in its
   * next exchange.
   */
  Step applied(NodeId from) {
    if (phase != Phase.APPLYING || !awaited.remove(from) || !awaited.isEmpty()) {
      return WAIT;
    }
    phase = Phase.OVER;
    return new End(keys.size(), null);
  }

  /** Notes that a node refused, cannot be reached or did not answer. */
  Step failed(NodeId from, String why) {
    if (phase == Phase.APPLYING) {
      return applied(from);
    }
    return phase == Phase.OVER || !awaited.contains(from) ? WAIT : end(from + ": " + why);
  }

  /** Notes that the time for answers is over. */
  Step late() {
    if (phase == Phase.APPLYING) {
      phase = Phase.OVER;
      return new End(keys.size(), null);
    }
    boolean waits = phase == Phase.FIRST || phase == Phase.HINTS || phase == Phase.SECOND;
    return waits ? end("no answer of " + awaited) : WAIT;
  }

  private Step end(String why) {
    phase = Phase.OVER;
    return new End(0, why);
  }
}
