package aitta.server.cluster.membership;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which cluster members this node can reach directly. Not thread-safe.
 *
 * <p>Pekko considers a member unreachable as long as any other member reports it as unreachable.
 * Such a report says little about this node's own link: if the link between A and C fails, A
 * reports C and C reports A, although B reaches both. The reporting member may also be overloaded
 * or dead. A member that responds to this node's heartbeats therefore counts as reachable,
 * regardless of gossip. Any other member counts as unreachable if gossip reports it so.
 *
 * @param <A> identifies a member's actor system; a restarted node has a new identifier
 */
public final class Heartbeats<A> {
  /**
   * How long the failure detector must monitor a member before its verdict is trusted. Pekko's
   * detector starts by assuming that a heartbeat has arrived, so even a dead member appears alive
   * for up to four seconds.
   */
  private static final Duration TRUSTED_AFTER = Duration.ofSeconds(5);

  private final Map<A, Long> monitoredSinceNanos = new HashMap<>();

  /**
   * Returns the members that are reachable now.
   *
   * @param isMonitored whether this node's failure detector monitors a member
   * @param isAnswering whether that detector considers a member alive
   * @param reported members that any observer has reported as unreachable
   * @param nowNanos monotonic clock
   */
  public Set<A> reachable(
      Set<A> members,
      Predicate<A> isMonitored,
      Predicate<A> isAnswering,
      Set<A> reported,
      long nowNanos) {
    Set<A> monitored = members.stream().filter(isMonitored).collect(Collectors.toSet());
    monitoredSinceNanos.keySet().retainAll(monitored);
    monitored.forEach(member -> monitoredSinceNanos.putIfAbsent(member, nowNanos));
    return members.stream()
        .filter(member ->
            !reported.contains(member) || isTrusted(member, nowNanos) && isAnswering.test(member))
        .collect(Collectors.toSet());
  }

  private boolean isTrusted(A member, long nowNanos) {
    Long since = monitoredSinceNanos.get(member);
    return since != null && nowNanos - since >= TRUSTED_AFTER.toNanos();
  }
}
