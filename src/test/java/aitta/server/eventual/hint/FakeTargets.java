package aitta.server.eventual.hint;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerTransport;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Simulates the nodes that receive hints. They merge the siblings that they receive, and respond as
 * the test configures.
 */
public final class FakeTargets implements PeerTransport, HintTargets {
  /** Determines how the simulated nodes respond to a delivered hint. */
  enum ResponseMode {
    /** The node stores the siblings and acknowledges them. */
    STORE,
    /**
     * The node stores the siblings, but delays the acknowledgement until {@link #acknowledge} is
     * called.
     */
    STORE_AND_WAIT,
    /** The node refuses the siblings. */
    REFUSE,
    /** The node refuses the siblings, because it takes their bucket for a strong one. */
    REFUSE_AS_STRONG
  }

  private record Sent(NodeId to, EventualMessage.Store store) {}

  private final Map<NodeId, Map<Key, Siblings>> replicas = new HashMap<>();
  private final Set<NodeId> reachable = new HashSet<>();
  private final List<Sent> sent = new ArrayList<>();
  private final List<Sent> unanswered = new ArrayList<>();
  private final Map<NodeId, Map<Key, Siblings>> kept = new HashMap<>();
  private List<NodeId> hintHolders = List.of();
  private final Set<NodeId> full = new HashSet<>();
  private boolean leaving;
  private boolean hasLeft;
  private boolean areBucketsStrong;
  private List<NodeId> owners = List.of(new NodeId("a"), new NodeId("b"));
  private NodeId formerMember;
  private boolean caughtUp = true;
  private ResponseMode responseMode = ResponseMode.STORE;
  private Duration interval = Duration.ofMillis(50);
  private Peers peers;

  /** Sets the receiver of the responses. Must be called before anything is sent. */
  void respondTo(Peers asking) {
    peers = asking;
  }

  /** Returns the interval at which the hint store retries delivery to targets that refused. */
  synchronized Duration interval() {
    return interval;
  }

  /** Sets the delivery interval. Must be called before the hint store starts. */
  synchronized void setInterval(Duration between) {
    interval = between;
  }

  @Override
  public synchronized boolean isReachable(NodeId node) {
    return reachable.contains(node);
  }

  synchronized void reach(NodeId node) {
    reachable.add(node);
  }

  /** Makes a node unreachable. */
  synchronized void lose(NodeId node) {
    reachable.remove(node);
  }

  /** Makes a node cease to be a member of the ring. */
  synchronized void removeMember(NodeId node) {
    formerMember = node;
  }

  @Override
  public synchronized boolean isMember(NodeId node) {
    return !node.equals(formerMember);
  }

  @Override
  public synchronized ReplicaSet replicaSetOf(Key key) {
    return new ReplicaSet(0, 1, owners);
  }

  @Override
  public synchronized List<NodeId> fallbackNodesOf(Key key) {
    return hintHolders;
  }

  synchronized void setHintHolders(NodeId... nodes) {
    hintHolders = List.of(nodes);
  }

  /** Makes a node refuse hints from now on. */
  synchronized void fill(NodeId node) {
    full.add(node);
  }

  /** Simulates that the node under test is leaving the ring. */
  synchronized void cancelLeave() {
    leaving = false;
  }

  synchronized void leave() {
    leaving = true;
  }

  @Override
  public synchronized boolean isLeaving() {
    return leaving;
  }

  /** Simulates that the node under test has finished leaving and may stop at any moment. */
  synchronized void finishLeaving() {
    hasLeft = true;
  }

  @Override
  public synchronized boolean mayStop() {
    return hasLeft;
  }

  /** Simulates that the node under test learns that all buckets are strong. */
  synchronized void makeBucketsStrong() {
    areBucketsStrong = true;
  }

  @Override
  public synchronized boolean isStrong(String bucket) {
    return areBucketsStrong;
  }

  /** Returns the hints that were handed over to a node. */
  synchronized Map<Key, Siblings> hintsOf(NodeId node) {
    return kept.getOrDefault(node, Map.of());
  }

  /** Returns the owners, which are the same for all keys. */
  synchronized List<NodeId> owners() {
    return owners;
  }

  synchronized void setOwners(NodeId... nodes) {
    owners = List.of(nodes);
  }

  /** Sets whether the simulated replicas report that they are caught up. */
  synchronized void setCaughtUp(boolean isCaughtUp) {
    caughtUp = isCaughtUp;
  }

  /** Stores siblings on a simulated node directly, bypassing hint delivery. */
  synchronized void hold(NodeId node, Key key, Siblings siblings) {
    replicas.computeIfAbsent(node, n -> new HashMap<>()).merge(key, siblings, Siblings::join);
  }

  synchronized void setResponseMode(ResponseMode next) {
    responseMode = next;
  }

  @Override
  public boolean send(NodeId to, Envelope envelope) {
    if (envelope.message() instanceof PeerMessage.Greet) {
      return true; // Greetings get no response, as if the node were unknown.
    }
    if (envelope.message() instanceof EventualMessage.Fetch fetch) {
      reply(to, digest(to, fetch));
      return true;
    }
    if (envelope.message() instanceof EventualMessage.StoreHint hint) {
      synchronized (this) {
        if (full.contains(to)) {
          PeerMessage.Reason reason = PeerMessage.Reason.DISK;
          reply(to, new PeerMessage.Refused(hint.id(), reason, "full"));
          return true;
        }
        kept.computeIfAbsent(to, node -> new HashMap<>()).put(hint.key(), hint.siblings());
      }
      reply(to, new EventualMessage.HintStored(hint.id(), hint.targets()));
      return true;
    }
    EventualMessage.Store store = (EventualMessage.Store) envelope.message();
    PeerMessage.PeerResponse reply = received(new Sent(to, store));
    if (reply != null) {
      reply(to, reply);
    }
    return true;
  }

  /** Returns a node's response to a digest read, which contains versions but no values. */
  synchronized PeerMessage.PeerResponse digest(NodeId node, EventualMessage.Fetch fetch) {
    return new EventualMessage.DigestReply(
        fetch.id(), siblings(node, fetch.key()).digest(), caughtUp);
  }

  private synchronized PeerMessage.PeerResponse received(Sent message) {
    sent.add(message);
    long id = message.store().id();
    if (responseMode == ResponseMode.REFUSE) {
      return new PeerMessage.Refused(id, PeerMessage.Reason.STARTING, "not yet");
    } else if (responseMode == ResponseMode.REFUSE_AS_STRONG) {
      return new PeerMessage.Refused(id, PeerMessage.Reason.OTHER_CONSISTENCY, "strong");
    }
    replicas
        .computeIfAbsent(message.to(), node -> new HashMap<>())
        .merge(message.store().key(), message.store().siblings(), Siblings::join);
    if (responseMode == ResponseMode.STORE_AND_WAIT) {
      unanswered.add(message);
      return null;
    }
    return new EventualMessage.Stored(id, 0, true, false, 0, 0);
  }

  /** Sends all acknowledgements that have been delayed. */
  void acknowledge() {
    List<Sent> open;
    synchronized (this) {
      open = List.copyOf(unanswered);
      unanswered.clear();
    }
    open.forEach(message ->
        reply(
            message.to(), new EventualMessage.Stored(message.store().id(), 0, true, false, 0, 0)));
  }

  private void reply(NodeId from, PeerMessage.PeerResponse reply) {
    peers.received(new Envelope(from, 0, System.currentTimeMillis(), 0, reply));
  }

  synchronized int unanswered() {
    return unanswered.size();
  }

  /** Returns the number of hints sent so far, including retries. */
  synchronized int sent() {
    return sent.size();
  }

  /** Returns the siblings that a simulated node stores for a key. */
  synchronized Siblings siblings(NodeId node, Key key) {
    return replicas.getOrDefault(node, Map.of()).getOrDefault(key, Siblings.EMPTY);
  }
}
