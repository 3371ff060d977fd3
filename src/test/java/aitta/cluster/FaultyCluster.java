package aitta.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a test method a cluster for fault injection, as a parameter of type {@link Faults}. At the
 * start of the test, all nodes are running, reachable and caught up.
 *
 * <p>The cluster is repaired afterwards and reused by the next test with an equal annotation. A
 * test must therefore use unique keys, and any other test may have left data in the cluster. A
 * cluster whose number of nodes has changed is discarded. A failing test prints its random seed,
 * which {@code -Daitta.seed=} reproduces.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(FaultInjection.class)
public @interface FaultyCluster {

  /** A line of {@link #config()} for a test that is about the default limits of requests. */
  String PRODUCTION_LIMITS = "aitta.request { timeout = 2s, time-factor = 1 }";

  int nodes();

  /**
   * Whether each node has its own network namespace, so that links can be cut and slowed down, and
   * the last node has its own disk. This needs root, so the test must have the tag {@code
   * external}.
   */
  boolean separate() default false;

  /**
   * Whether the test gets a new cluster that is discarded afterwards. Use this if the test needs an
   * empty cluster, or leaves the cluster unfit for reuse.
   */
  boolean discardAfterTest() default false;

  /** Environment variables for all nodes, each as {@code NAME=value}. */
  String[] settings() default {};

  /** Lines of a configuration file that all nodes read. */
  String[] config() default {};
}
