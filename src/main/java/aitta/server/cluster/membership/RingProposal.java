package aitta.server.cluster.membership;

import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.directory.ConfigCompatibility;
import aitta.server.cluster.membership.view.ObservedMember;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;

/**
 * A ring that this node has proposed, together with the members that have voted for it and those
 * that have stored it. Not thread-safe.
 */
record RingProposal(Ring ring, List<byte[]> secrets, Set<NodeId> granted, Set<NodeId> kept) {
  private static final int SECRET_BYTES = 32;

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
    Ring ring = Ring.create(id, members, compat.ranges(), compat.replicas());
    return new RingProposal(ring, List.of(secret), new TreeSet<>(), new TreeSet<>());
  }

  Set<NodeId> members() {
    return ring.members().keySet();
  }

  /** Returns whether all members have voted for the ring. A decided proposal is never abandoned. */
  boolean decided() {
    return BootstrapVote.isDecided(members(), granted);
  }
}
