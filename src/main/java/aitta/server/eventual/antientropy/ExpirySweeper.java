package aitta.server.eventual.antientropy;

import aitta.server.eventual.replica.TombstoneProtocol.DiscardExpired;
import aitta.server.eventual.replica.TombstoneProtocol.ExpiredDiscarded;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;

/**
 * The actor that makes this node's replicas discard the values of expired keys, so that their space
 * comes back before the grace period of tombstones is over. The replicas take turns, one page at a
 * time.
 *
 * <p>Each owner does this by itself. An expired version becomes a tombstone with the same dot, so
 * the key's causal history and its Merkle hash stay the same.
 */
public final class ExpirySweeper extends AbstractBehavior<ExpirySweeper.Command> {
  public sealed interface Command {}

  private enum Sweep implements Command {
    INSTANCE
  }

  private record Swept(ExpiredDiscarded page) implements Command {}

  private static final Duration MAX_INTERVAL = Duration.ofSeconds(10);

  private final LocalReplicas replicas;
  private final Supplier<OptionalLong> expiredBy;
  private final int concurrency;
  private final ActorRef<ExpiredDiscarded> replyTo;
  private final Set<Integer> due = new LinkedHashSet<>();
  private final Set<Integer> asked = new HashSet<>();

  private ExpirySweeper(
      ActorContext<Command> context,
      LocalReplicas replicas,
      Supplier<OptionalLong> expiredBy,
      int concurrency) {
    super(context);
    this.replicas = replicas;
    this.expiredBy = expiredBy;
    this.concurrency = concurrency;
    this.replyTo = context.messageAdapter(ExpiredDiscarded.class, Swept::new);
  }

  /**
   * Creates the behavior.
   *
   * @param grace the grace period of tombstones; a short one makes the sweeps more frequent
   * @param expiredBy supplies a time that has certainly passed, in ms since 1970, or empty while no
   *     value may be discarded
   * @param concurrency the number of replicas that work at once
   */
  public static Behavior<Command> create(
      LocalReplicas replicas, Duration grace, Supplier<OptionalLong> expiredBy, int concurrency) {
    Duration interval = TombstoneCollector.interval(grace);
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> {
          timers.startTimerWithFixedDelay(
              Sweep.INSTANCE, interval.compareTo(MAX_INTERVAL) < 0 ? interval : MAX_INTERVAL);
          return new ExpirySweeper(context, replicas, expiredBy, concurrency);
        }));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Sweep.INSTANCE, this::onSweep)
        .onMessage(Swept.class, this::onSwept)
        .build();
  }

  private Behavior<Command> onSweep() {
    due.addAll(replicas.ranges());
    asked.clear(); // A replica that has stopped never responds.
    return askNext();
  }

  private Behavior<Command> onSwept(Swept swept) {
    asked.remove(swept.page().range());
    if (swept.page().hasMore()) {
      due.add(swept.page().range());
    }
    return askNext();
  }

  private Behavior<Command> askNext() {
    OptionalLong millis = expiredBy.get();
    Iterator<Integer> next = due.iterator();
    while (millis.isPresent() && asked.size() < concurrency && next.hasNext()) {
      int range = next.next();
      next.remove();
      asked.add(range);
      replicas.send(range, new DiscardExpired(range, millis.getAsLong(), replyTo));
    }
    return this;
  }
}
