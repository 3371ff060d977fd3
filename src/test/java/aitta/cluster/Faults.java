package aitta.cluster;

import static org.awaitility.Awaitility.await;

import aitta.cluster.FaultSchedule.Fault;
import aitta.cluster.FaultSchedule.Killed;
import aitta.cluster.FaultSchedule.OneWay;
import aitta.cluster.FaultSchedule.Paused;
import aitta.cluster.FaultSchedule.Split;
import aitta.cluster.FaultSchedule.Step;
import java.time.Duration;
import java.util.Objects;
import java.util.Random;

/**
 * A cluster of real nodes and what can be done to it; a test that is annotated with {@link
 * FaultyCluster} is given one. What it started it ends, however the test ends.
 *
 * <p>Nodes are ended, frozen and wiped through {@link TestNode}, their directories changed through
 * {@link DataCopy}, their links cut and made lossy through {@link TestNetwork}.
 */
final class Faults {
  private final TestCluster cluster;
  private final StallableDisk disk;
  private Random random;

  /**
   * @param disk of the last node; null where it has none of its own
   */
  Faults(TestCluster cluster, StallableDisk disk) {
    this.cluster = cluster;
    this.disk = disk;
  }

  /** Gives the next test chance of its own. */
  void begin(Random own) {
    random = own;
  }

  TestCluster cluster() {
    return cluster;
  }

  TestNetwork network() {
    return cluster.network();
  }

  TestNode node(int index) {
    return cluster.node(index);
  }

  /** Returns the disk of the last node of a cluster with {@link FaultyCluster#separate()}. */
  StallableDisk disk() {
    return Objects.requireNonNull(disk, "the cluster needs separate = true");
  }

  /** Chance that the seed repeats. Used by one thread; others take a seed of their own from it. */
  Random random() {
    return random;
  }

  /** Lets the faults take place, each at its time. Returns when all have ended. */
  void play(FaultSchedule schedule) {
    long start = System.nanoTime();
    for (Step step : schedule.steps()) {
      // Times make the story here: the faults do not wait for what the nodes make of them.
      await("the next fault")
          .atMost(Duration.ofMinutes(10))
          .pollInterval(Duration.ofMillis(5))
          .until(() -> System.nanoTime() - start >= step.atMillis() * 1_000_000);
      System.out.printf(
          "%6.1f s: %s %s%n",
          (System.nanoTime() - start) / 1e9, step.begins() ? "begins" : "ends", step.fault());
      if (step.begins()) {
        begin(step.fault());
      } else {
        end(step.fault());
      }
    }
  }

  /** Lets time pass that belongs to the story, and waits for nothing in particular. */
  static void pass(Duration time) {
    long start = System.nanoTime();
    await("time to pass")
        .atMost(time.plusSeconds(10))
        .pollInterval(Duration.ofMillis(5))
        .until(() -> System.nanoTime() - start >= time.toNanos());
  }

  /** Undoes what a test has done to nodes and links, and waits until nothing is left of it. */
  void undo() {
    if (network() != null) {
      network().heal();
    }
    cluster.thaw();
    cluster.nodes().stream().filter(node -> !node.isRunning()).forEach(TestNode::start);
    cluster.nodes().forEach(node -> node.awaitReady(TestNode.START_LIMIT));
    cluster.awaitWhole();
  }

  private void begin(Fault fault) {
    if (fault instanceof Killed killed) {
      node(killed.node()).kill();
    } else if (fault instanceof Paused paused) {
      node(paused.node()).pause();
    } else if (fault instanceof Split split) {
      network().cut(split.left(), split.right());
    } else if (fault instanceof OneWay oneWay) {
      network().cutOneWay(oneWay.from(), oneWay.to());
    }
  }

  private void end(Fault fault) {
    if (fault instanceof Killed killed) {
      node(killed.node()).start();
    } else if (fault instanceof Paused paused) {
      node(paused.node()).resume();
    } else {
      network().heal(); // at most one fault of links at a time
    }
  }

  /** Ends it all. Not what JUnit would call by itself after a test: others may go on with it. */
  void close() {
    cluster.close();
    if (disk != null) {
      disk.close();
    }
  }
}
