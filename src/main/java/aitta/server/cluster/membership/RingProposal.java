package aitta.server.cluster.membership;

import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.directory.ConfigCompatibility;
import aitta.server.cluster.membership.view.ObservedMember;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * A ring that this node has proposed, together with the members that have voted for it and those
 * that have stored it. Not thread-safe.
 */
final class RingProposal {
  private static final int SECRET_BYTES = 32;

  private final Ring ring;
  private final List<byte[]> secrets;
  private final SortedSet<NodeId> granted = new TreeSet<>();
  private final SortedSet<NodeId> kept = new TreeSet<>();
  private boolean decided;

  private RingProposal(Ring ring, List<byte[]> secrets) {
    this.ring = ring;
    this.secrets = secrets;
  }

  /** Creates a proposal for a ring of these members, with a new ring id and signing secret. */
  static RingProposal of(
      List<ObservedMember> present,
      ConfigCompatibility compat,
      long nowMillis,
      RandomGenerator random) {
    byte[] suffix = new byte[8];
    random.nextBytes(suffix);
    // The timestamp prefix makes ring ids sort by age. Correctness depends only on their
    // uniqueness.
    String id = HexFormat.of().toHexDigits(nowMillis, 12) + HexFormat.of().formatHex(suffix);
    byte[] secret = new byte[SECRET_BYTES];
    random.nextBytes(secret);
    List<RingMember> members =
        present.stream()
            .map(peer -> new RingMember(peer.node(), peer.roles().zone(), peer.roles().weight()))
            .toList();
    return new RingProposal(
        Ring.create(id, members, compat.ranges(), compat.replicas()), List.of(secret));
  }

  Ring ring() {
    return ring;
  }

  Set<NodeId> members() {
    return ring.members().keySet();
  }

  List<byte[]> secrets() {
    return secrets;
  }

  SortedSet<NodeId> granted() {
    return granted;
  }

  SortedSet<NodeId> kept() {
    return kept;
  }

  /** Returns whether all members have voted for the ring. A decided proposal is never abandoned. */
  boolean decided() {
    return decided;
  }

  void decide() {
    decided = true;
  }
}
