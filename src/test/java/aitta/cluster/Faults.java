package aitta.cluster;

import static org.awaitility.Awaitility.await;

import aitta.cluster.FaultSchedule.Fault;
import aitta.cluster.FaultSchedule.Killed;
import aitta.cluster.FaultSchedule.OneWay;
import aitta.cluster.FaultSchedule.Partition;
import aitta.cluster.FaultSchedule.Paused;
import aitta.cluster.FaultSchedule.Step;
import aitta.testing.TestLimits;
import java.time.Duration;
import java.util.Objects;
import java.util.Random;

/**
 * A cluster of real nodes together with the means to inject faults into it. A test annotated with
 * {@link FaultyCluster} receives an instance, and the cluster is cleaned up whether the test passes
 * or fails.
 *
 * <p>Use {@link TestNode} to kill, pause or wipe a node, {@link DataDirectoryCopy} to change its
 * data directory, and {@link TestNetwork} for partitions and packet loss.
 */
public final class Faults {
  /**
   * The query parameter for a request that a fault may leave unanswered, and that would otherwise
   * wait for {@link TestLimits#REQUEST}. Use it only where the test expects, tolerates or polls
   * past a timeout.
   */
  public static final String SHORT_TIMEOUT = "timeout=2s";

  private final TestCluster cluster;
  private final StallableDisk disk;
  private Random random;

  /**
   * Wraps a cluster for fault injection.
   *
   * @param disk the dedicated disk of the last node, or null if it has none
   */
  public Faults(TestCluster cluster, StallableDisk disk) {
    this.cluster = cluster;
    this.disk = disk;
  }

  /** Sets the random generator for the next test. */
  public void begin(Random own) {
    random = own;
  }

  public TestCluster cluster() {
    return cluster;
  }

  public TestNetwork network() {
    return cluster.network();
  }

  public TestNode node(int index) {
    return cluster.node(index);
  }

  /**
   * Returns the last node's dedicated disk. Only a cluster with {@link FaultyCluster#separate()}
   * has such a disk.
   */
  public StallableDisk disk() {
    return Objects.requireNonNull(
        disk, "the cluster has no dedicated disk; use @FaultyCluster(separate = true)");
  }

  /**
   * Returns the test's seeded random generator. Only one thread may use it; other threads should
   * derive their own seeds from it.
   */
  public Random random() {
    return random;
  }

  /** Injects each fault of the schedule at its time, and returns when all faults have ended. */
  public void play(FaultSchedule schedule) {
    long start = System.nanoTime();
    for (Step step : schedule.steps()) {
      // Faults follow the clock; they do not wait for the nodes to react.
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

  /**
   * Sleeps for a duration that is part of the scenario. Do not use this to wait for a condition.
   */
  public static void sleep(Duration time) {
    long start = System.nanoTime();
    await("time to pass")
        .atMost(time.plus(TestLimits.WAIT))
        .pollInterval(Duration.ofMillis(5))
        .until(() -> System.nanoTime() - start >= time.toNanos());
  }

  /**
   * Heals the network, resumes or restarts all nodes, and waits until the cluster has fully
   * recovered.
   */
  public void repair() {
    if (network() != null) {
      network().heal();
    }
    cluster.thaw();
    cluster.nodes().stream().filter(node -> !node.isRunning()).forEach(TestNode::start);
    TestNode.awaitAllReady(cluster.nodes());
    cluster.awaitHealthy();
  }

  private void begin(Fault fault) {
    if (fault instanceof Killed killed) {
      node(killed.node()).kill();
    } else if (fault instanceof Paused paused) {
      node(paused.node()).pause();
    } else if (fault instanceof Partition split) {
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
      network().heal(); // At most one network fault is active, so healing all links is safe.
    }
  }

  /**
   * Stops the cluster and releases its disk. This class is deliberately not {@code AutoCloseable},
   * so that JUnit does not close a cluster that later tests reuse.
   */
  public void close() {
    cluster.close();
    if (disk != null) {
      disk.close();
    }
  }
}
