package aitta.cluster;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a test method a cluster to be harmed, as a parameter of type {@link Faults}: all nodes run,
 * see each other and have all that they should. The next test with the same annotation gets the
 * same cluster, mended; so keys have to be a test's own, and members have to be at the end what
 * they were at the beginning. Its seed is printed with the failure, and {@code -Daitta.seed=}
 * repeats it.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(FaultInjection.class)
@interface FaultyCluster {
  /** A line of {@link #config()} that keeps a busy machine from causing timeouts. */
  String LONG_TIMEOUT = "aitta.request.timeout = 30s";

  int nodes();

  /**
   * Whether each node has its own network namespace, so that links can be cut and slowed down, and
   * the last node has its own disk. This needs root, so the test must have the tag {@code
   * external}.
   */
  boolean separate() default false;

  /** Whether the cluster ends with the test, as others could not go on with what is left of it. */
  boolean spoilt() default false;

  /** Environment variables of all nodes, {@code NAME=value}. */
  String[] settings() default {};

  /** Lines of a configuration file that all nodes read. */
  String[] config() default {};
}
