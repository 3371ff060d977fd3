package aitta.server.eventual.coordinator;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.replica.SiblingLimits;
import aitta.server.eventual.replica.VersionAssignment;
import aitta.server.eventual.replica.VersionRequester;
import aitta.server.support.clock.NodeClock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;

/** An in-memory hint store for one node, whose writes complete immediately. */
final class FakeHints {
  private final NodeClock clock;
  private final RandomGenerator random;
  private final Map<NodeId, Map<Key, Siblings>> hints = new HashMap<>();
  private final Map<Key, Long> writers = new HashMap<>();
  private boolean full;

  FakeHints(NodeClock clock, RandomGenerator random) {
    this.clock = clock;
    this.random = random;
  }

  synchronized void setFull(boolean isFull) {
    full = isFull;
  }

  synchronized Siblings heldFor(NodeId target, Key key) {
    return hints.getOrDefault(target, Map.of()).getOrDefault(key, Siblings.EMPTY);
  }

  synchronized void answer(
      EventualMessage.HintRequest request, ActorRef<PeerMessage.PeerResponse> reply) {
    if (request instanceof EventualMessage.FetchHint fetch) {
      Siblings known = known(fetch.key(), fetch.owners());
      reply.tell(
          fetch.full()
              ? new EventualMessage.DataReply(fetch.id(), known, true)
              : new EventualMessage.DigestReply(fetch.id(), known.digest(), true));
      return;
    }
    EventualMessage.StoreHint storeHint = (EventualMessage.StoreHint) request;
    if (full) {
      reply.tell(new PeerMessage.Refused(storeHint.id(), Reason.OVERLOADED, "full"));
    } else {
      storeHint.targets().forEach(target -> store(target, storeHint.key(), storeHint.siblings()));
      reply.tell(new EventualMessage.HintStored(storeHint.id(), storeHint.targets()));
    }
  }

  private void store(NodeId target, Key key, Siblings siblings) {
    hints.computeIfAbsent(target, t -> new HashMap<>()).merge(key, siblings, Siblings::join);
  }

  private Siblings known(Key key, List<NodeId> owners) {
    return owners.stream().map(owner -> heldFor(owner, key)).reduce(Siblings.EMPTY, Siblings::join);
  }

  synchronized void assign(HintStore.AssignVersion message) {
    Request.Write write = message.write();
    List<NodeId> owners = message.owners();
    VersionRequester waiting = message.requester();
    if (full) {
      waiting.refuse(Reason.OVERLOADED, "full");
      return;
    }
    long writer = writers.computeIfAbsent(write.key(), key -> Dot.drawWriter(random));
    NextVersion outcome =
        VersionAssignment.onFallback(
            writer,
            known(write.key(), owners),
            write,
            message.replaced(),
            Math.max(message.replaced().timestamp(), clock.hybrid()),
            clock.millis(),
            new SiblingLimits(100, 16L << 20));
    waiting.assigned(outcome);
    if (outcome instanceof AssignedVersion version) {
      owners.forEach(owner -> store(owner, write.key(), version.siblings()));
      waiting.stored(new EventualMessage.HintStored(0, Set.copyOf(owners)));
    }
  }
}
