package aitta.server.eventual.hint;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerTransport;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.PeerMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Targets of hints that join what they are sent and reply as a test wants. */
final class FakeTargets implements PeerTransport, HintTargets {
  /** Behaviour towards sent siblings. */
  enum Manner {
    /** Joins and acknowledges them. */
    STORE,
    /** Joins them; the acknowledgement waits for {@link #acknowledge}. */
    STORE_AND_WAIT,
    /** Refuses them. */
    REFUSE
  }

  private record Sent(NodeId to, PeerMessage.Store store) {}

  private final Map<NodeId, Map<Key, Siblings>> replicas = new HashMap<>();
  private final Set<NodeId> reachable = new HashSet<>();
  private final List<Sent> sent = new ArrayList<>();
  private final List<Sent> unanswered = new ArrayList<>();
  private final Map<NodeId, Map<Key, Siblings>> kept = new HashMap<>();
  private List<NodeId> hintHolders = List.of();
  private final Set<NodeId> full = new HashSet<>();
  private boolean leaving;
  private boolean over;
  private List<NodeId> owners = List.of(new NodeId("a"), new NodeId("b"));
  private NodeId stranger;
  private boolean caughtUp = true;
  private Manner manner = Manner.STORE;
  private Duration interval = Duration.ofMillis(50);
  private Peers peers;

  /** Sets where replies go. To be called before anything is sent. */
  void answerTo(Peers asking) {
    peers = asking;
  }

  /** Returns the time between walks to targets that refuse. */
  synchronized Duration interval() {
    return interval;
  }

  /** Sets the time between walks. To be called before the hint store starts. */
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

  /** Removes a node from the members. */
  synchronized void setStranger(NodeId node) {
    stranger = node;
  }

  @Override
  public synchronized boolean isMember(NodeId node) {
    return !node.equals(stranger);
  }

  @Override
  public synchronized ReplicaSet replicaSetOf(Key key) {
    return new ReplicaSet(0, 1, owners);
  }

  @Override
  public synchronized List<NodeId> hintHoldersOf(Key key) {
    return hintHolders;
  }

  synchronized void setHintHolders(NodeId... nodes) {
    hintHolders = List.of(nodes);
  }

  /** Makes a node refuse hints from now on. */
  synchronized void fill(NodeId node) {
    full.add(node);
  }

  /** Makes the node of the hint store leave the ring. */
  synchronized void leave() {
    leaving = true;
  }

  @Override
  public synchronized boolean isLeaving() {
    return leaving;
  }

  /** Lets the node of the hint store stop at any moment. */
  synchronized void mayGo() {
    over = true;
  }

  @Override
  public synchronized boolean mayStop() {
    return over;
  }

  /** Returns the hints that a node was given. */
  synchronized Map<Key, Siblings> hintsOf(NodeId node) {
    return kept.getOrDefault(node, Map.of());
  }

  /** Returns the replica set of every key. */
  synchronized List<NodeId> owners() {
    return owners;
  }

  synchronized void setOwners(NodeId... nodes) {
    owners = List.of(nodes);
  }

  /** Sets whether the replicas have caught up. */
  synchronized void setCaughtUp(boolean isCaughtUp) {
    caughtUp = isCaughtUp;
  }

  /** Writes siblings to a node directly. */
  synchronized void hold(NodeId node, Key key, Siblings siblings) {
    replicas.computeIfAbsent(node, n -> new HashMap<>()).merge(key, siblings, Siblings::join);
  }

  synchronized void behave(Manner next) {
    manner = next;
  }

  @Override
  public boolean send(NodeId to, Envelope envelope) {
    if (envelope.message() instanceof PeerMessage.Greet) {
      return true; // as for an unknown node
    }
    if (envelope.message() instanceof PeerMessage.Fetch fetch) {
      reply(to, digest(to, fetch));
      return true;
    }
    if (envelope.message() instanceof PeerMessage.StoreHint hint) {
      synchronized (this) {
        if (full.contains(to)) {
          PeerMessage.Reason reason = PeerMessage.Reason.DISK;
          reply(to, new PeerMessage.Refused(hint.id(), reason, "full"));
          return true;
        }
        kept.computeIfAbsent(to, node -> new HashMap<>()).put(hint.key(), hint.siblings());
      }
      reply(to, new PeerMessage.HintStored(hint.id(), hint.targets()));
      return true;
    }
    PeerMessage.Store store = (PeerMessage.Store) envelope.message();
    PeerMessage.Reply reply = received(new Sent(to, store));
    if (reply != null) {
      reply(to, reply);
    }
    return true;
  }

  /** Answers a question for versions alone. */
  synchronized PeerMessage.Reply digest(NodeId node, PeerMessage.Fetch fetch) {
    return new PeerMessage.DigestReply(fetch.id(), siblings(node, fetch.key()).digest(), caughtUp);
  }

  private synchronized PeerMessage.Reply received(Sent message) {
    sent.add(message);
    long id = message.store().id();
    if (manner == Manner.REFUSE) {
      return new PeerMessage.Refused(id, PeerMessage.Reason.STARTING, "not yet");
    }
    replicas
        .computeIfAbsent(message.to(), node -> new HashMap<>())
        .merge(message.store().key(), message.store().siblings(), Siblings::join);
    if (manner == Manner.STORE_AND_WAIT) {
      unanswered.add(message);
      return null;
    }
    return new PeerMessage.Stored(id, 0);
  }

  /** Acknowledges all siblings that have had no reply. */
  void acknowledge() {
    List<Sent> open;
    synchronized (this) {
      open = List.copyOf(unanswered);
      unanswered.clear();
    }
    open.forEach(message -> reply(message.to(), new PeerMessage.Stored(message.store().id(), 0)));
  }

  private void reply(NodeId from, PeerMessage.Reply reply) {
    peers.received(new Envelope(from, 0, System.currentTimeMillis(), 0, reply));
  }

  synchronized int unanswered() {
    return unanswered.size();
  }

  /** Returns the number of sent hints, repeated ones included. */
  synchronized int sent() {
    return sent.size();
  }

  /** Returns the siblings that a node has of a key. */
  synchronized Siblings siblings(NodeId node, Key key) {
    return replicas.getOrDefault(node, Map.of()).getOrDefault(key, Siblings.EMPTY);
  }
}
