package aitta.server.strong.execution;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.row.EntryFullException;
import aitta.server.support.clock.NodeClock;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;

/**
 * Clients that wait at the leader of a range until there is something for them. An entry that
 * changes an object also serves those who wait for it, in the order in which they have come.
 *
 * <p>What is taken for a client whose node has died is lost. So a node has to have been heard of
 * just now; if not, it is asked first, and those behind wait for its answer, unless it can't be
 * reached any more. For the log's thread.
 */
final class Waiters {
  /** Most clients that wait for objects of one range. */
  private static final int MAX = 100_000;

  /** Most bytes of their commands. */
  private static final long MAX_BYTES = 64L << 20;

  /** Time since its last message for which a node passes for alive. */
  private static final long ALIVE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Time for a node to answer whether it is alive. */
  private static final long ANSWER_MILLIS = 500;

  /**
   * A client with its request.
   *
   * @param request whose answer reaches the client although it waits
   * @param keys objects of which one has to change before it is tried again
   */
  private record Waiting(
      LeaderRequest request, Request.RunCommands run, long sinceNanos, List<Key> keys) {
    private static final Comparator<Waiting> IN_ORDER =
        (one, other) -> {
          int order = Long.signum(one.sinceNanos - other.sinceNanos);
          return order != 0 ? order : Long.compare(one.run.waiter().id(), other.run.waiter().id());
        };
  }

  private final NodeId self;
  private final BiFunction<Request, ObjectStore, Outcome> judge;
  private final AllOrNothing whole;
  private final NodeClock clock;
  private final LongConsumer alarm;
  private final Map<Long, Waiting> byClient = new HashMap<>();
  private final Map<Key, TreeSet<Waiting>> byKey = new HashMap<>();
  private final Map<NodeId, Long> heardNanos = new HashMap<>();
  private final Set<NodeId> asked = new HashSet<>(); // whether they are alive
  private final Set<NodeId> gone = new HashSet<>(); // that could be reached before
  private final Set<Key> changed = new LinkedHashSet<>(); // since their clients were tried last
  private long bytes;

  /**
   * @param judge runs a request
   * @param alarm sets the time in ms until {@link #silent}
   */
  Waiters(
      NodeId self,
      BiFunction<Request, ObjectStore, Outcome> judge,
      AllOrNothing whole,
      NodeClock clock,
      LongConsumer alarm) {
    this.self = self;
    this.judge = judge;
    this.whole = whole;
    this.clock = clock;
    this.alarm = alarm;
  }

  /** Whether somebody may be served, and no node has to answer first. */
  boolean isReady() {
    return !changed.isEmpty() && asked.isEmpty();
  }

  /** Whether requests of others that may wait have to stay behind those that are here. */
  boolean isHeld() {
    return !asked.isEmpty();
  }

  /** Whether a node has to show that it is alive; null stands for this one. */
  boolean isAsked(NodeId node) {
    return asked.contains(node);
  }

  /** Notes that a node is alive. */
  void heard(NodeId node) {
    heardNanos.put(node, clock.nanos());
    asked.remove(node);
    gone.remove(node);
  }

  /** Learns which nodes can be reached, before and now. */
  void reach(Set<NodeId> before, Set<NodeId> now) {
    gone.addAll(before);
    gone.removeAll(now);
    gone.remove(self);
  }

  /** Gives up the clients of nodes that were asked and are silent. Those that live ask again. */
  void silent() {
    for (Waiting one : List.copyOf(byClient.values())) {
      if (asked.contains(one.request().from())) {
        giveUp(one);
      }
    }
    asked.clear();
  }

  private void giveUp(Waiting one) {
    remove(one);
    one.request().refer(null);
  }

  /**
   * Runs a request whose client may wait. One that comes again is not done again, nor one that
   * comes when the client has gone on to its next.
   *
   * @return {@link Outcome.NothingYet} if the client waits now, or has gone
   */
  Outcome run(LeaderRequest request, Request.RunCommands run, ObjectStore objects) {
    Request.Waiter client = run.waiter();
    Waiting before = byClient.get(client.id());
    if (before != null && before.run().waiter().number() > client.number()
        || objects.answers().lastOf(client.id()) > client.number()) {
      return new Outcome.NothingYet(List.of(), run.commands());
    }
    if (before != null) {
      remove(before);
    }
    if (run.commands().length == 0) {
      return new Outcome.NothingYet(List.of(), run.commands()); // the client has gone
    }
    Outcome outcome = once(run, objects);
    if (!(outcome instanceof Outcome.NothingYet nothing)) {
      return outcome;
    }
    if (byClient.size() >= MAX || bytes >= MAX_BYTES) {
      return new Outcome.Overloaded(byClient.size() + " clients wait for objects of this range");
    }
    long since = clock.nanos() - TimeUnit.MILLISECONDS.toNanos(client.waitedMillis());
    long waited = Math.max(1, client.waitedMillis());
    add(
        new Waiting(
            request.as(client.back()),
            run.with(nothing.commands())
                .with(
                    new Request.Waiter(
                        client.id(), client.number(), client.maxMillis(), waited, client.back())),
            before == null ? since : before.sinceNanos(),
            nothing.keys()));
    return new Outcome.NothingYet(List.of(), nothing.commands());
  }

  private Outcome once(Request.RunCommands run, ObjectStore objects) {
    Request.Waiter client = run.waiter();
    byte[] known = objects.answers().find(client.id(), client.number());
    if (known != null) {
      return new Outcome.CommandsDone(known);
    }
    return whole.run(
        run,
        objects,
        () -> {
          long before = objects.changes();
          Outcome outcome = judge.apply(run, objects);
          // Also "nothing" and errors are kept: an earlier question may still be on its way, and
          // take a job.
          boolean isKept = objects.changes() != before || !run.isRead();
          if (isKept && outcome instanceof Outcome.CommandsDone done) {
            objects.answers().keep(client.id(), client.number(), done.reply());
          }
          return outcome;
        });
  }

  private void add(Waiting one) {
    byClient.put(one.run().waiter().id(), one);
    bytes += one.run().commands().length;
    for (Key key : one.keys()) {
      byKey.computeIfAbsent(key, any -> new TreeSet<>(Waiting.IN_ORDER)).add(one);
    }
  }

  private void remove(Waiting one) {
    byClient.remove(one.run().waiter().id());
    bytes -= one.run().commands().length;
    for (Key key : one.keys()) {
      TreeSet<Waiting> line = byKey.get(key);
      if (line != null && line.remove(one) && line.isEmpty()) {
        byKey.remove(key);
        changed.remove(key);
      }
    }
  }

  /**
   * Serves those who wait for what has changed.
   *
   * @param answer told of each answer
   * @throws EntryFullException if the others have to be served with a later entry
   */
  void serve(ObjectStore objects, BiConsumer<LeaderRequest, Outcome> answer) {
    note(objects);
    while (isReady()) {
      Key key = changed.iterator().next();
      if (serve(key, objects, answer)) {
        changed.remove(key);
      }
      note(objects);
    }
  }

  /** Notes what has changed, for the next {@link #serve}. */
  void note(ObjectStore objects) {
    for (Key key : objects.takeChanged()) {
      if (byKey.containsKey(key)) {
        changed.add(key);
      }
    }
  }

  /** Returns false if a node has to answer first. */
  private boolean serve(Key key, ObjectStore objects, BiConsumer<LeaderRequest, Outcome> answer) {
    TreeSet<Waiting> line = byKey.get(key);
    Waiting one = line == null ? null : line.first();
    while (one != null && objects.mayUnblock(key)) {
      NodeId node = one.request().from();
      if (gone.contains(node) || isOver(one)) {
        giveUp(one);
        one = line.higher(one);
        continue;
      }
      if (!isAlive(node)) {
        asked.add(node);
        one.request().refer(self);
        alarm.accept(ANSWER_MILLIS);
        return false;
      }
      note(objects);
      Outcome outcome = once(one.run(), objects);
      if (outcome instanceof Outcome.NothingYet) {
        objects.takeChanged(); // what was undone again
      } else {
        remove(one);
        answer.accept(one.request(), outcome);
      }
      one = line.higher(one);
    }
    return true;
  }

  /**
   * Whether a client has waited for as long as it wanted to. Then it has asked a last time, perhaps
   * another leader, where there was nothing: this question was late.
   */
  private boolean isOver(Waiting one) {
    long waited = TimeUnit.NANOSECONDS.toMillis(clock.nanos() - one.sinceNanos());
    return waited >= one.run().waiter().maxMillis();
  }

  private boolean isAlive(NodeId node) {
    Long heard = heardNanos.get(node);
    return node.equals(self) || heard != null && clock.nanos() - heard < ALIVE_NANOS;
  }

  /** Sends all to another leader. */
  void refer(NodeId leader) {
    List<Waiting> all = new ArrayList<>(byClient.values());
    byClient.clear();
    byKey.clear();
    changed.clear();
    asked.clear();
    heardNanos.clear();
    bytes = 0;
    all.forEach(one -> one.request().refer(leader));
  }
}
