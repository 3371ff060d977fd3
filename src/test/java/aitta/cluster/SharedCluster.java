package aitta.cluster;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit extension that injects one three-node cluster, shared by all test classes that use it.
 * Those tests must not disturb the nodes, and must use unique keys ({@link Paths#fresh}). The nodes
 * run in the test JVM, unless the test method is annotated with {@link InSeparateProcesses}.
 */
final class SharedCluster implements ParameterResolver {
  /**
   * Relaxes the failure detector, so that a stalled test machine does not mark nodes unreachable.
   */
  static final String LENIENT_FAILURE_DETECTOR =
      "pekko.cluster.failure-detector.acceptable-heartbeat-pause = 10s";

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
                LENIENT_FAILURE_DETECTOR,
                "aitta.cluster.join-timeout = 60s",
                "aitta.request.timeout = 30s",
                "aitta.http.body-timeout = 10s");
    (separate ? cluster : cluster.embedded()).start();
    // A node can be ready before it sees all other nodes up and its replicas have caught up.
    cluster.awaitHealthy();
    return new Faults(cluster, null);
  }
}
