package aitta.testing;

import aitta.server.support.config.TimeLimits;
import java.time.Duration;

/**
 * The time limits of every test that is not about a time limit. A passing test never reaches them,
 * even on a slow machine that stalls for seconds, so they delay only a test that fails anyway.
 *
 * <p>A test that is about a limit overrides that one limit, and then moves a clock or holds a
 * latch. The script {@code .ci/hostile} finds tests that depend on the speed of the machine.
 */
public final class TestLimits {
  /**
   * How long a test waits for a condition, a message, a future, a socket or a process. Awaitility
   * and Pekko's probes use it by default.
   */
  public static final Duration WAIT = Duration.ofMinutes(3);

  /** {@link #WAIT} for APIs that take milliseconds. */
  public static final int WAIT_MILLIS = (int) WAIT.toMillis();

  /** How long a test waits for a node to start, while several JVMs may share part of one core. */
  public static final Duration NODE_START = Duration.ofMinutes(10);

  /** How long a test waits for a command that builds Aitta or its class archive. */
  public static final Duration BUILD = Duration.ofMinutes(25);

  /** The timeout of a request, which is the largest that the API allows. */
  public static final Duration REQUEST = Duration.ofSeconds(60);

  /** The limits of a node that have no setting of their own. */
  public static final TimeLimits NODE = new TimeLimits(30);

  /** The limits of a test node, as the start of its configuration file. */
  public static final String NODE_CONFIG =
      """
      aitta.request { timeout = %ss, time-factor = %s }
      aitta.http { body-timeout = 10m, stream-timeout = 10m, idle-timeout = 1h }
      """
          .formatted(REQUEST.toSeconds(), NODE.factor());

  /**
   * Further limits for a cluster in which no node fails. Its nodes never give up on a slow peer:
   * they do not suspect it, disconnect from it, or replace it with a fallback node.
   */
  public static final String FAULTLESS_CLUSTER_CONFIG =
      """
      aitta.request.fallback-after = %ss
      pekko.remote.artery.advanced.stop-idle-outbound-after = 1h
      pekko.cluster.failure-detector.acceptable-heartbeat-pause = %ss
      """
          .formatted(REQUEST.toSeconds() - 1, WAIT.toSeconds());

  /** The maximum length of a causal context token, in characters. */
  public static final int CONTEXT_CHARACTERS = 8192;

  private TestLimits() {}
}
