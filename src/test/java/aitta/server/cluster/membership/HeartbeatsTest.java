package aitta.server.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HeartbeatsTest {
  private static final Set<String> ALL = Set.of("a", "b", "c");

  private final Heartbeats<String> heartbeats = new Heartbeats<>();

  private Set<String> reachableAt(
      int second, Set<String> monitored, Set<String> answering, Set<String> reported) {
    return heartbeats.reachable(
        ALL, monitored::contains, answering::contains, reported, TimeUnit.SECONDS.toNanos(second));
  }

  @Test
  void respondingMembersStayReachableEvenIfGossipReportsThemUnreachable() {
    reachableAt(0, ALL, ALL, Set.of());

    assertThat(reachableAt(10, ALL, ALL, Set.of("a", "c"))).isEqualTo(ALL);
  }

  @Test
  void unresponsiveMemberBecomesUnreachableOnceGossipReportsIt() {
    assertThat(reachableAt(0, ALL, Set.of("a", "b"), Set.of())).isEqualTo(ALL);
    assertThat(reachableAt(10, ALL, Set.of("a", "b"), Set.of("a", "c"))).containsOnly("a", "b");
  }

  @Test
  void gossipDecidesReachabilityOfAMemberThatThisNodeDoesNotMonitor() {
    reachableAt(0, Set.of("c"), ALL, Set.of());

    assertThat(reachableAt(10, Set.of("c"), ALL, Set.of("a", "c"))).containsOnly("b", "c");
  }

  @Test
  void gossipDecidesReachabilityUntilAMemberHasBeenMonitoredForFiveSeconds() {
    assertThat(reachableAt(0, ALL, ALL, Set.of("c"))).containsOnly("a", "b");
    assertThat(reachableAt(4, ALL, ALL, Set.of("c"))).containsOnly("a", "b");
    assertThat(reachableAt(5, ALL, ALL, Set.of("c"))).isEqualTo(ALL);

    reachableAt(6, Set.of("a", "b"), ALL, Set.of("c"));
    assertThat(reachableAt(7, ALL, ALL, Set.of("c"))).containsOnly("a", "b");
  }
}
