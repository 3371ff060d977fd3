package aitta.server.eventual.coordinator;

import aitta.core.model.Key;
import aitta.core.request.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.eventual.replica.RangeReplica;
import aitta.server.eventual.replica.ReplicaWriter;
import aitta.server.eventual.replica.SiblingLimits;
import aitta.server.eventual.replica.VersionRequester;
import aitta.server.support.clock.NodeClock;
import aitta.testing.DirectRef;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A fake replica of one owner. It assigns versions with the production code, and stores them in a
 * map that simulates a disk with configurable latency.
 */
final class FakeReplica {
  static final int MAX_SIBLINGS = 100;

  private record Acknowledgement(Runnable stored, Runnable failed) {}

  private final NodeClock clock;
  private final Consumer<Runnable> disk; // Runs a callback when a simulated disk write completes.
  private final RandomGenerator random;
  private final Map<Key, Siblings> stored = new HashMap<>();
  private ReplicaWriter writer;
  private Map<Key, Siblings> nextBatch;
  private Map<Key, Siblings> batch; // The batch that is being written; empty if the disk is idle.
  private List<Acknowledgement> waiting = new ArrayList<>();
  private List<Acknowledgement> writing = new ArrayList<>();
  private int starts;
  private Reason refusal; // The reason with which all requests are refused, or null.
  private boolean caughtUp = true;

  FakeReplica(NodeClock clock, Consumer<Runnable> disk, RandomGenerator random) {
    this.clock = clock;
    this.disk = disk;
    this.random = random;
    restart();
  }

  /** Simulates a crash and restart, which loses unwritten data and pending acknowledgements. */
  synchronized void restart() {
    starts++;
    waiting = new ArrayList<>();
    writing = new ArrayList<>();
    SiblingLimits limits = new SiblingLimits(MAX_SIBLINGS, 16L << 20);
    writer = new ReplicaWriter(limits, () -> Dot.drawWriter(random));
    nextBatch = new HashMap<>();
    batch = Map.of();
  }

  synchronized void refuse(Reason reason) {
    refusal = reason;
  }

  synchronized void setCaughtUp(boolean isCaughtUp) {
    caughtUp = isCaughtUp;
  }

  synchronized boolean isCaughtUp() {
    return caughtUp;
  }

  /** Restarts the replica with an empty disk, so that it has to catch up. */
  synchronized void wipe() {
    stored.clear();
    caughtUp = false;
    restart();
  }

  synchronized Siblings stored(Key key) {
    return stored.getOrDefault(key, Siblings.EMPTY);
  }

  synchronized void answer(
      EventualMessage.ReplicaRequest request,
      long deadlineNanos,
      ActorRef<PeerMessage.PeerResponse> reply) {
    Reason reason = deadlineNanos - clock.nanos() < 0 ? Reason.LATE : refusal;
    if (reason != null) {
      reply.tell(new PeerMessage.Refused(request.id(), reason, "fake"));
    } else if (request instanceof EventualMessage.Fetch fetch) {
      Siblings found = stored(fetch.key());
      reply.tell(fetch.toResponse(found, caughtUp));
    } else if (request instanceof EventualMessage.FetchContext fetch) {
      reply.tell(fetch.toResponse(stored(fetch.key()), caughtUp));
    } else {
      EventualMessage.Store store = (EventualMessage.Store) request;
      join(store.key(), store.siblings(), store.id(), reply);
    }
  }

  private static void failed(long id, ActorRef<PeerMessage.PeerResponse> reply) {
    reply.tell(new PeerMessage.Refused(id, Reason.DISK, "fake"));
  }

  synchronized void assign(RangeReplica.AssignVersion message) {
    Request.Write write = message.write();
    ClientContext context = message.replaced();
    VersionRequester waiting = message.requester();
    if (refusal != null) {
      waiting.refuse(refusal, "fake");
      return;
    }
    long floor = Math.max(message.replaced().timestamp(), clock.hybrid());
    Siblings current = newest(write.key());
    NextVersion outcome;
    boolean stores;
    if (message.mode() instanceof RangeReplica.Mode.StorePrepared again
        && writer.isStorable(current, again.version())) {
      outcome = writer.prepareAgain(current, write, again.version());
      stores = true;
    } else {
      outcome = writer.prepare(current, current, write, context, floor, clock.millis());
      stores = message.mode() == RangeReplica.Mode.Store.INSTANCE;
    }
    waiting.assigned(outcome);
    if (stores && outcome instanceof AssignedVersion version) {
      nextBatch.put(write.key(), current.join(version.siblings()));
      clock.observe(version.timestamp());
      EventualMessage.Stored stored =
          new EventualMessage.Stored(0, version.timestamp(), caughtUp, false, 0, 0);
      await(() -> waiting.stored(stored), () -> failed(0, DirectRef.of(waiting::stored)));
    }
  }

  private void join(Key key, Siblings incoming, long id, ActorRef<PeerMessage.PeerResponse> reply) {
    clock.observe(incoming.highestTimestamp());
    if (!newest(key).includes(incoming)) {
      nextBatch.put(key, newest(key).join(incoming));
    }
    Siblings joined = newest(key);
    EventualMessage.Stored stored =
        new EventualMessage.Stored(
            id, joined.timestampToExceed(incoming), caughtUp, joined.versions().size() > 1, 0, 0);
    await(() -> reply.tell(stored), () -> failed(id, reply));
  }

  private Siblings newest(Key key) {
    return nextBatch.getOrDefault(key, batch.getOrDefault(key, stored(key)));
  }

  /** Runs {@code stored} once the replica's current state is on the simulated disk. */
  private void await(Runnable stored, Runnable failed) {
    waiting.add(new Acknowledgement(stored, failed));
    writeNext();
  }

  private void writeNext() {
    if (!batch.isEmpty()) {
      return;
    }
    batch = nextBatch;
    nextBatch = new HashMap<>();
    List<Acknowledgement> pending = waiting;
    waiting = new ArrayList<>();
    if (batch.isEmpty()) {
      pending.forEach(waiter -> waiter.stored().run());
      return;
    }
    writing = pending;
    int start = starts;
    disk.accept(() -> written(start));
  }

  private synchronized void written(int start) {
    if (start != starts) {
      return;
    }
    stored.putAll(batch);
    batch = Map.of();
    List<Acknowledgement> done = writing;
    writing = new ArrayList<>();
    done.forEach(waiter -> waiter.stored().run());
    writeNext();
  }
}
