package aitta.server.frontend.http.settings;

import java.time.Duration;

/**
 * Settings of the HTTP edge, already checked.
 *
 * @param host address to listen on
 * @param port 0 for any free one
 * @param replicas N, 1 to 16: the largest {@code r} and {@code w} that a client may ask for
 * @param maxValueBytes longest value, 1 B to 16 MiB
 * @param defaultTimeout of a request that names none, 1 ms to 60 s
 * @param maxRequests requests that the store works on at the same time. Too small: 429 before the
 *     node is busy; too large: answers come late instead of never.
 * @param maxBodyBytes bytes of request bodies in memory at the same time, at least one largest
 *     value
 * @param headTimeout time for the head of a request, from its first byte
 * @param bodyStall longest time without a byte of a body
 * @param minBodyRate bytes a second that a body brings over longer times; 0 for any
 * @param maxConnections a further one takes the place of the one that has been idle longest
 * @param idleTimeout of a connection without a byte either way; must exceed {@code bodyStall} and
 *     60 s, the longest request timeout
 * @param maxUriLength in bytes, as sent
 * @param maxContextLength of a context token, in characters
 * @param streamStall longest time without a line of a streamed listing
 * @param names under which the node is reached while it asks for no tokens
 */
public record HttpServerSettings(
    String host,
    int port,
    int replicas,
    int maxValueBytes,
    Duration defaultTimeout,
    int maxRequests,
    long maxBodyBytes,
    Duration headTimeout,
    Duration bodyStall,
    int minBodyRate,
    int maxConnections,
    Duration idleTimeout,
    int maxUriLength,
    int maxContextLength,
    Duration streamStall,
    ServerNames names) {
  public static final Duration MIN_TIMEOUT = Duration.ofMillis(1);
  public static final Duration MAX_TIMEOUT = Duration.ofSeconds(60);
}
