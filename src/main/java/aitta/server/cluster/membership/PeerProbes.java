package aitta.server.cluster.membership;

import aitta.core.model.NodeId;
import aitta.server.cluster.membership.join.JoinTimeouts;
import aitta.server.cluster.membership.view.Gossip;
import aitta.server.cluster.membership.view.LocalNode;
import aitta.server.cluster.membership.view.MemberDirectory;
import aitta.server.cluster.membership.view.NodeStatus;
import aitta.server.cluster.membership.view.ObservedMember;
import aitta.server.cluster.membership.view.RemoteMessage;
import aitta.server.support.config.HostPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Sends status probes to peers and keeps their recent responses. Not thread-safe. */
final class PeerProbes {
  /** The maximum number of addresses probed in one round. */
  private static final int MAX_PROBES = 64;

  /** The maximum number of addresses learned from incoming probes. The oldest is dropped first. */
  private static final int MAX_DISCOVERED = 64;

  private final Gossip gossip;
  private final LocalNode self;
  private final JoinTimeouts times;
  private final List<HostPort> seeds;
  private final PeerDirectory knownPeers;
  private final Set<HostPort> discovered = new LinkedHashSet<>();
  private final Map<HostPort, ReceivedAnswer> answers = new HashMap<>();

  private long splitCheckedAtMillis = Long.MIN_VALUE / 2;

  /** The latest response from one address, and when it arrived. */
  private record ReceivedAnswer(NodeStatus status, long atMillis) {}

  PeerProbes(
      Gossip gossip,
      LocalNode self,
      JoinTimeouts times,
      List<HostPort> seeds,
      PeerDirectory knownPeers) {
    this.gossip = gossip;
    this.self = self;
    this.times = times;
    this.seeds = seeds;
    this.knownPeers = knownPeers;
  }

  /**
   * Returns the addresses to probe: seeds, known peers, and nodes that probed this node. This
   * node's own addresses are excluded.
   */
  Set<HostPort> candidates() {
    Set<HostPort> all = new LinkedHashSet<>(seeds);
    all.addAll(knownPeers.addresses());
    all.addAll(discovered);
    all.remove(self.at());
    all.remove(self.roles().configuredAt(self.at()));
    if (all.size() <= MAX_PROBES) {
      return all;
    }
    List<HostPort> order = new ArrayList<>(all);
    Collections.shuffle(order); // Shuffle, so that every address is probed eventually.
    return new LinkedHashSet<>(order.subList(0, MAX_PROBES));
  }

  /** Remembers the address of a node that may belong to this cluster. */
  void addCandidate(HostPort address) {
    discovered.remove(address);
    discovered.add(address);
    if (discovered.size() > MAX_DISCOVERED) {
      discovered.remove(discovered.iterator().next());
    }
  }

  /** Probes these addresses, and names the ring member that is expected at each of them. */
  void askAll(Collection<HostPort> addresses, NodeStatus own, long nowMillis) {
    Map<HostPort, NodeId> expected = knownPeers.membersByAddress(own.ringMembers(), seeds);
    for (HostPort at : addresses) {
      String missing = expected.containsKey(at) ? expected.get(at).value() : "";
      send(at, new Membership.Probe(nowMillis, own, missing));
    }
  }

  /**
   * Probes addresses outside this cluster, and is called on every tick.
   *
   * <p>Each missing member of the ring is probed on every call, so that a replacement with an empty
   * disk hears of this cluster before it creates another. Once per split check, all other known
   * addresses that are not reachable members are probed too.
   */
  void askAbsent(MemberDirectory members, NodeStatus own, long nowMillis) {
    Set<HostPort> absent =
        new LinkedHashSet<>(knownPeers.membersByAddress(own.ringMembers(), seeds).keySet());
    if (nowMillis >= splitCheckedAtMillis + times.splitCheckEvery()) {
      splitCheckedAtMillis = nowMillis;
      absent.addAll(candidates());
    }
    for (ObservedMember member : members.current().values()) {
      if (member.reachable()) {
        absent.remove(member.at());
        absent.remove(member.configuredAt());
      }
    }
    askAll(absent, own, nowMillis);
  }

  /**
   * Returns whether this is a response to the latest split check. The checks are seconds apart, so
   * that gossip can deliver a recent join between two of them.
   */
  boolean isFromSplitCheck(Membership.StatusResponse answer) {
    return answer.nonce() == splitCheckedAtMillis;
  }

  void answer(Membership.Probe probe, NodeStatus own) {
    send(probe.from().at(), new Membership.StatusResponse(probe.nonce(), own));
  }

  private void send(HostPort at, RemoteMessage message) {
    gossip.send(at, Membership.NAME, message);
  }

  /**
   * Records a probe response and returns the peer's status. Returns empty if the response is stale,
   * as can happen after a partition.
   */
  Optional<NodeStatus> accept(Membership.StatusResponse answer, long nowMillis) {
    long age = nowMillis - answer.nonce();
    if (age < 0 || age > Math.max(times.splitCheckEvery(), times.answerLifetime())) {
      return Optional.empty();
    }
    forgetOld(nowMillis);
    answers.put(answer.from().at(), new ReceivedAnswer(answer.from(), nowMillis));
    return Optional.of(answer.from());
  }

  /** Returns the latest status of each peer that has responded recently. */
  List<NodeStatus> recent(long nowMillis) {
    forgetOld(nowMillis);
    return answers.values().stream().map(ReceivedAnswer::status).toList();
  }

  private void forgetOld(long nowMillis) {
    answers.values().removeIf(answer -> nowMillis - answer.atMillis() > times.answerLifetime());
  }
}
