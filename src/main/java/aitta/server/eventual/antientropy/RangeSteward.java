package aitta.server.eventual.antientropy;

import aitta.core.model.NodeId;
import aitta.core.ring.Owners;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.cluster.peer.message.RangeMessage;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;

/**
 * Asks the owners of a range in turn to compare their replicas, so that each pair is compared once
 * an interval. Lives on any one node of the cluster. Only proposes: two stewards do no harm, and
 * without one the owners go on alone, see {@link RepairScheduler}.
 */
public final class RangeSteward {
  /** Messages to a steward. */
  public enum Command {
    /** Ask the next owner. */
    TURN,
    /** Stop, as another node takes over. */
    STOP
  }

  private static final String NAME = "range-steward";

  /** Most stewards of a cluster; with more ranges each takes care of several. */
  private static final int MAX_STEWARDS = 256;

  private final SharedContext shared;
  private final Duration interval;
  private final TimerScheduler<Command> timers;
  private final int index;
  private final int stewards;
  private int range;
  private int place; // of the owner whose turn is next

  private RangeSteward(
      SharedContext shared,
      Duration interval,
      TimerScheduler<Command> timers,
      int index,
      int stewards) {
    this.shared = shared;
    this.interval = interval;
    this.timers = timers;
    this.index = index;
    this.stewards = stewards;
    this.range = index;
  }

  /**
   * Starts the stewards of all ranges, each on some node, and has the cluster restart them
   * elsewhere when that node goes. May wait for a moment.
   *
   * @param interval within which each pair of owners compares a range
   */
  public static void keepAlive(ActorSystem<?> system, SharedContext shared, Duration interval) {
    int stewards = Math.min(shared.owners().ranges(), MAX_STEWARDS);
    ShardedDaemonProcess.get(system)
        .init(
            Command.class,
            NAME,
            stewards,
            index -> create(shared, interval, index, stewards),
            Command.STOP);
  }

  /**
   * @param index of the first of its ranges; the others follow in steps of {@code stewards}
   */
  public static Behavior<Command> create(
      SharedContext shared, Duration interval, int index, int stewards) {
    return Behaviors.withTimers(
        timers -> {
          RangeSteward steward = new RangeSteward(shared, interval, timers, index, stewards);
          steward.timers.startSingleTimer(
              Command.TURN, steward.share(interval, shared.random().nextLong()));
          return Behaviors.receiveMessage(steward::onCommand);
        });
  }

  /**
   * Has this node's replica of a range compared with that of another owner, if one can be reached.
   */
  public static void compareNow(SharedContext shared, int range) {
    Owners owners = shared.owners();
    boolean mayBegin = owners.partnersIn(range).stream().anyMatch(owners::isReachable);
    Stream<NodeId> others = owners.othersOf(range).stream().filter(owners::isReachable);
    (mayBegin ? Stream.of(shared.self()) : others.limit(1))
        .forEach(owner -> shared.peers().ask(owner, new RangeMessage.StartRepair(0, range), 0));
  }

  /** Random part of {@code time}. */
  private Duration share(Duration time, long random) {
    long nanos = time.toNanos();
    return Duration.ofNanos(Math.max(1, Math.floorMod(random, nanos)));
  }

  private Behavior<Command> onCommand(Command command) {
    if (command == Command.STOP) {
      return Behaviors.stopped();
    }
    takeTurn();
    timers.startSingleTimer(Command.TURN, untilNextTurn());
    return Behaviors.same();
  }

  /**
   * Asks one owner. The last of the replica set is never asked: all others have compared themselves
   * with it.
   */
  private void takeTurn() {
    List<NodeId> owners = shared.owners().of(range);
    if (place < owners.size() - 1) {
      NodeId owner = owners.get(place);
      if (shared.owners().isReachable(owner)) {
        shared.peers().ask(owner, new RangeMessage.StartRepair(0, range), 0);
      }
    }
    place++;
    if (place >= owners.size() - 1) {
      place = 0;
      range += stewards;
      range = range < shared.owners().ranges() ? range : index;
    }
  }

  /** Random wait: 75 to 100 % of what would make it exactly once an interval. */
  private Duration untilNextTurn() {
    int turns = Math.max(1, shared.owners().of(range).size() - 1);
    int ranges = (shared.owners().ranges() - index + stewards - 1) / stewards;
    Duration turn = interval.dividedBy((long) turns * ranges);
    Duration least = turn.multipliedBy(3).dividedBy(4);
    return least.plus(share(turn.dividedBy(4).plusNanos(1), shared.random().nextLong()));
  }
}
