package aitta.cluster;

import aitta.testing.TestLimits;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.slf4j.LoggerFactory;

/**
 * A JUnit extension that injects one three-node cluster, shared by all test classes that use it.
 * Those tests must not disturb the nodes, and must use unique keys ({@link Paths#fresh}). The nodes
 * run in the test JVM, unless the test method is annotated with {@link InSeparateProcesses}.
 */
public final class SharedCluster implements ParameterResolver {
  /**
   * Relaxes the failure detector, so that a stalled test machine does not mark nodes unreachable.
   */
  public static final String LENIENT_FAILURE_DETECTOR =
      "pekko.cluster.failure-detector.acceptable-heartbeat-pause = 10s";

  /** {@code HostileInputIT} waits for this timeout. */
  private static final String SHORT_BODY_TIMEOUT = "aitta.http.body-timeout = 10s";

  /** {@code DiagnosisIT} needs requests that count as slow. */
  private static final String LOWEST_SLOW_THRESHOLD = "aitta.log.slow-request = 1ms";

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestCluster.class;
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    boolean separate =
        context
            .getTestMethod()
            .filter(test -> test.isAnnotationPresent(InSeparateProcesses.class))
            .isPresent();
    Object kind = separate ? InSeparateProcesses.class : SharedCluster.class;
    return ClusterPool.acquire(kind, () -> start(separate)).cluster();
  }

  private static Faults start(boolean separate) {
    TestCluster cluster =
        TestCluster.of((separate ? "shared-" : "embedded-") + FreeTestPorts.FORK, 3)
            .config(
                TestLimits.FAULTLESS_CLUSTER_CONFIG,
                // LargeValueIT must be able to see a node whose heartbeats have starved.
                separate ? LENIENT_FAILURE_DETECTOR : "",
                separate ? SHORT_BODY_TIMEOUT : LOWEST_SLOW_THRESHOLD);
    // With that threshold, these lines would crowd out the useful ones in the log of a failed test.
    ((Logger) LoggerFactory.getLogger("aitta.slow-request")).setLevel(Level.OFF);
    (separate ? cluster : cluster.embedded()).start();
    // A node can be ready before it sees all other nodes up and its replicas have caught up.
    cluster.awaitHealthy();
    return new Faults(cluster, null);
  }
}
