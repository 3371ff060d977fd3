package aitta.server.cluster.membership;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.join.Refusals;
import aitta.server.cluster.membership.view.Gossip;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.support.config.HostPort;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.remote.FailureDetector;

/**
 * Probes the nodes that are not live members of this node's Pekko cluster, and keeps their latest
 * responses. Each response is a heartbeat for a failure detector. Times are readings of the
 * monotonic clock in milliseconds, and a probe's nonce is the time at which it was sent. Not
 * thread-safe.
 */
final class PeerProbes {
  /** An actor system that has responded. */
  private static final class Responder {
    final FailureDetector detector;
    final long firstHeardAt;
    NodeStatus status;
    long version;
    long nonce; // of its latest response
    long comparedAt = Long.MIN_VALUE;

    Responder(FailureDetector detector, long firstHeardAt, NodeStatus status) {
      this.detector = detector;
      this.firstHeardAt = firstHeardAt;
      this.status = status;
    }
  }

  private final Gossip gossip;
  private final List<HostPort> seeds;
  private final PeerDirectory knownPeers;
  private final Map<HostPort, Responder> responders = new LinkedHashMap<>();
  private final Set<HostPort> calledBack = new HashSet<>(); // in the current round

  PeerProbes(Gossip gossip, List<HostPort> seeds, PeerDirectory knownPeers) {
    this.gossip = gossip;
    this.seeds = seeds;
    this.knownPeers = knownPeers;
  }

  /** Returns the addresses of the seeds and of the remembered peers, except this node's own. */
  Set<HostPort> candidates() {
    Set<HostPort> all = new LinkedHashSet<>(seeds);
    all.addAll(knownPeers.addresses(any -> true));
    all.remove(gossip.address());
    return all;
  }

  /**
   * Sends one round of probes. Missing members of the ring are always included, so that a
   * replacement with an empty disk hears of this cluster before it creates another.
   *
   * @param live the members that need no probes
   * @param isSearch whether to include all {@link #candidates}, and to send silent peers this
   *     node's status
   */
  void askAll(NodeStatus own, List<ObservedMember> live, boolean isSearch, long now) {
    Set<HostPort> targets = knownPeers.addresses(own.ringMembers()::contains);
    responders
        .values()
        .removeIf(one ->
            !one.detector.isAvailable() && !targets.contains(one.status.at())
                || live.stream()
                    .anyMatch(member -> member.isSameSystem(one.status.at(), one.status.uid())));
    if (isSearch) {
      targets.addAll(candidates());
    }
    List<NodeStatus> accepted = accepted(own);
    accepted.forEach(peer -> peer.running().forEach(other -> targets.add(other.at())));
    live.forEach(member -> targets.remove(member.at()));
    accepted.forEach(peer -> targets.add(peer.at()));
    targets.remove(own.at());
    targets.forEach(at -> ask(at, own, isSearch, now));
    calledBack.clear();
  }

  /** Probes the sender of a probe at once if it is new, so that both nodes reach each other. */
  void callBack(HostPort at, long uid, NodeStatus own, long now) {
    Responder known = responders.get(at);
    if ((known == null || known.status.uid() != uid) && calledBack.add(at)) {
      probe(at, own, now);
    }
  }

  /**
   * A peer that has fallen silent may only be slow, so it gets no more work than one that responds.
   * If another process has taken its address, that process responds with its status and calls back.
   */
  private void ask(HostPort at, NodeStatus own, boolean isSearch, long now) {
    Responder known = responders.get(at);
    if (known == null && !isSearch && isPekkoMember(at, own)) {
      ping(at, own, 0, 0, now); // No status has the version 0.
    } else if (known != null
        && (!isSearch || known.detector.isAvailable())
        && own.sharesRingWith(known.status)) {
      ping(at, own, known.status.uid(), known.version, now);
    } else {
      probe(at, own, now);
    }
  }

  private static boolean isPekkoMember(HostPort at, NodeStatus own) {
    return own.members().stream().anyMatch(member -> member.at().equals(at));
  }

  private void ping(HostPort at, NodeStatus own, long knownUid, long knownVersion, long now) {
    gossip.send(
        at, Membership.NAME, new Membership.Ping(now, own.at(), own.uid(), knownUid, knownVersion));
  }

  private void probe(HostPort at, NodeStatus own, long now) {
    NodeId expected = knownPeers.membersByAddress(own.ringMembers(), seeds).get(at);
    gossip.send(
        at,
        Membership.NAME,
        new Membership.Probe(now, own, expected == null ? "" : expected.value()));
  }

  /** Records a response. Returns false if the response to a later probe has overtaken it. */
  boolean record(Membership.StatusResponse response, long now) {
    NodeStatus from = response.from();
    Responder known = responders.get(from.at());
    if (known != null && response.nonce() < known.nonce) {
      return false;
    }
    if (known == null || known.status.uid() != from.uid()) {
      known = new Responder(gossip.newDetector(), now, from);
      responders.put(from.at(), known);
    }
    known.status = from;
    known.version = response.version();
    known.nonce = response.nonce();
    known.detector.heartbeat();
    return true;
  }

  /** Returns the response that a pong stands for, unless its sender has been forgotten. */
  Optional<Membership.StatusResponse> expand(Membership.Pong pong) {
    return Optional.ofNullable(responders.get(pong.at()))
        .filter(known -> known.status.uid() == pong.uid())
        .map(known ->
            new Membership.StatusResponse(
                pong.nonce(), known.status, known.version, pong.digests()));
  }

  /**
   * Returns whether to compare the digests of the response that was just recorded. A response to a
   * probe from before the last comparison is skipped, so that states do not pile up on a slow link.
   */
  boolean startComparison(HostPort at, long now) {
    Responder known = Objects.requireNonNull(responders.get(at));
    if (known.nonce < known.comparedAt) {
      return false;
    }
    known.comparedAt = now;
    return true;
  }

  /** Returns the statuses of all nodes that currently respond. */
  List<NodeStatus> answers() {
    return available().map(one -> one.status).toList();
  }

  List<NodeStatus> accepted(NodeStatus own) {
    return answers().stream().filter(peer -> Refusals.accepts(own, peer)).toList();
  }

  /** Returns the accepted nodes as outsiders, including those that fell silent. */
  List<ObservedMember> outsiders(NodeStatus own) {
    return responders.values().stream()
        .filter(one -> Refusals.accepts(own, one.status))
        .filter(one -> !own.hasRing() || !mayBeDuplicate(one.status))
        .map(one ->
            ObservedMember.outsider(one.status.roles(), one.status.at(), one.status.uid())
                .withReachable(one.detector.isAvailable()))
        .toList();
  }

  /** A process at a new address replaces a known node only after it has found its id to be free. */
  private boolean mayBeDuplicate(NodeStatus peer) {
    Set<HostPort> known = knownPeers.addresses(peer.node()::equals);
    return !peer.serving() && !known.isEmpty() && !known.contains(peer.at());
  }

  /**
   * Returns whether the accepted peers all ran at one moment before they last responded. Otherwise
   * B might report no cluster, C might admit B and restart, and C would then report no cluster too.
   */
  boolean areAnswersConcurrent(NodeStatus own) {
    List<Responder> peers = available().filter(one -> Refusals.accepts(own, one.status)).toList();
    return peers.stream()
        .allMatch(one -> peers.stream().allMatch(other -> one.nonce >= other.firstHeardAt));
  }

  private Stream<Responder> available() {
    return responders.values().stream().filter(one -> one.detector.isAvailable());
  }
}
