package aitta.server.store.sharding;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.RangeMessage;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;

/**
 * The sharded entity that schedules the background work of one key range. The entity id is the
 * number of the range.
 *
 * <p>The steward decides when the work happens and which owner does it. For anti-entropy (Dynamo,
 * section 4.7) it asks the owners in rotation, so that each pair of owners is compared once per
 * interval. It asks the first owner to garbage-collect tombstones. It keeps no durable state, so
 * Cluster Sharding may move or restart it at any time.
 *
 * <p>The owners do not depend on the steward. If they receive no request from it for three
 * intervals, {@link aitta.server.eventual.antientropy.RepairScheduler} and {@link
 * aitta.server.eventual.antientropy.TombstoneCollector} start the same work by themselves.
 */
public final class RangeSteward extends AbstractBehavior<RangeSteward.Command> {
  public static final EntityTypeKey<Command> TYPE_KEY =
      EntityTypeKey.create(Command.class, "RangeSteward");

  public sealed interface Command {}

  /** Makes Cluster Sharding start the steward if it is not running. */
  public enum KeepAlive implements Command, ShardingSerializer.Message {
    INSTANCE
  }

  private enum Due implements Command {
    COMPARISON,
    COLLECTION
  }

  /**
   * How often the background work of a range is done.
   *
   * @param comparison the interval within which anti-entropy compares each pair of owners
   * @param collection the interval between rounds of tombstone garbage collection
   */
  public record Intervals(Duration comparison, Duration collection) {}

  private final SharedContext shared;
  private final Intervals intervals;
  private final int range;
  private final TimerScheduler<Command> timers;
  private int nextOwner; // index in the replica set

  public static Behavior<Command> create(SharedContext shared, Intervals intervals, int range) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(
            timers -> new RangeSteward(context, timers, shared, intervals, range)));
  }

  private RangeSteward(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      SharedContext shared,
      Intervals intervals,
      int range) {
    super(context);
    this.timers = timers;
    this.shared = shared;
    this.intervals = intervals;
    this.range = range;
    // Random offsets spread the work of all ranges over the interval.
    timers.startSingleTimer(Due.COMPARISON, randomUpTo(intervals.comparison()));
    timers.startTimerWithFixedDelay(
        Due.COLLECTION, Due.COLLECTION, randomUpTo(intervals.collection()), intervals.collection());
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(KeepAlive.INSTANCE, Behaviors::same)
        .onMessageEquals(Due.COMPARISON, this::onComparisonDue)
        .onMessageEquals(Due.COLLECTION, this::onCollectionDue)
        .build();
  }

  /**
   * Asks the next owner to compare its replica with the owners that follow it in the replica set.
   * The last owner is never asked, because no owner follows it.
   */
  private Behavior<Command> onComparisonDue() {
    List<NodeId> owners = shared.owners().of(range);
    int initiators = owners.size() - 1;
    if (nextOwner < initiators) {
      send(owners.get(nextOwner), new RangeMessage.StartRepair(0, range));
    }
    nextOwner = nextOwner + 1 < initiators ? nextOwner + 1 : 0;
    // The jitter only shortens the wait, so that all owners are asked within one interval.
    Duration slot = intervals.comparison().dividedBy(Math.max(1, initiators));
    timers.startSingleTimer(Due.COMPARISON, slot.minus(randomUpTo(slot.dividedBy(4))));
    return this;
  }

  private Behavior<Command> onCollectionDue() {
    send(shared.owners().of(range).get(0), new RangeMessage.StartCollection(0, range));
    return this;
  }

  private void send(NodeId owner, PeerMessage.PeerRequest request) {
    if (shared.owners().isReachable(owner)) {
      shared.peers().ask(owner, request, 0);
    }
  }

  private Duration randomUpTo(Duration limit) {
    return Duration.ofNanos(1 + Math.floorMod(shared.random().nextLong(), limit.toNanos()));
  }
}
