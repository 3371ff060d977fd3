package aitta.server.eventual.coordinator;

import static aitta.server.eventual.coordinator.FakeReplicas.KEY;
import static aitta.server.eventual.coordinator.FakeReplicas.put;
import static aitta.server.eventual.coordinator.FakeReplicas.valuesOf;
import static aitta.server.eventual.coordinator.FakeReplicas.within;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.ClientContext;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests writes with a short timeout while owners are down but not yet detected as unreachable. The
 * coordinator must leave enough time for other owners and fallback nodes.
 */
class ShortTimeoutTest {
  private static final Duration FALLBACK_AFTER = Duration.ofSeconds(2);

  /**
   * This timeout is too short to wait {@link #FALLBACK_AFTER} for each of two unresponsive owners.
   */
  private static final Duration TIMEOUT = Duration.ofMillis(3800);

  private FakeReplicas cluster = new FakeReplicas(5, 3, 1, 1000, FALLBACK_AFTER);

  @AfterEach
  void assertOneOutcomePerRequestAndNoLeaks() {
    cluster.settle();
    cluster.assertEveryRequestWasAnsweredOnce();
    cluster.close();
  }

  /** Each case names two unresponsive owners, followed by the node that receives the write. */
  static Stream<List<String>> silentOwners() {
    return Stream.of(
        List.of("b", "c", "d"),
        List.of("a", "c", "d"),
        List.of("a", "b", "d"),
        List.of("b", "c", "a"),
        List.of("a", "b", "e"));
  }

  @ParameterizedTest
  @MethodSource("silentOwners")
  void sloppyQuorumWriteSucceedsWhenTwoOfThreeOwnersAreUnresponsive(List<String> names) {
    Outcome.WriteDone first = (Outcome.WriteDone) cluster.node("e").ask(put("first"));
    cluster.network.silence(cluster.node(names.get(0)).id);
    cluster.network.silence(cluster.node(names.get(1)).id);
    FakeReplicas.Node through = cluster.node(names.get(2));
    through.forgetHealth();
    Outcome outcome = through.ask(within(after("second", first.seen()), TIMEOUT));
    assertThat(outcome).isInstanceOf(Outcome.WriteDone.class);
    assertThat(((Outcome.WriteDone) outcome).answered()).isEqualTo(2);
    assertThat(cluster.readAt(names.get(2))).containsExactly("second");
  }

  private static Request.Write after(String value, ClientContext seen) {
    return FakeReplicas.after(value, seen);
  }

  /** The write is repeated so that the owners are tried in different orders. */
  @Test
  void forwardedWriteSkipsUnresponsiveOwners() {
    cluster.node("e").ask(put("first"));
    cluster.network.silence(cluster.node("a").id);
    cluster.network.silence(cluster.node("b").id);
    for (int i = 0; i < 3; i++) {
      cluster.node("d").forgetHealth();
      cluster.node("c").forgetHealth();
      Outcome outcome = cluster.node("d").ask(within(put("v" + i), TIMEOUT));
      assertThat(outcome).as("write " + i).isInstanceOf(Outcome.WriteDone.class);
    }
  }

  /** The owner reports progress to the forwarding node, and then pauses. */
  @Test
  void forwardedWriteFailsOverInTimeWhenItsCoordinatorPauses() {
    cluster.network.holdWhere((to, envelope) -> FakeNetwork.isStore(envelope));
    cluster.network.silence(cluster.node("b").id);
    cluster.network.silence(cluster.node("c").id);
    var written = cluster.node("d").submit(within(put("v"), Duration.ofSeconds(8)));
    cluster.passUntil(() -> valuesOf(cluster.node("a").replica.stored(KEY)).contains("v"));
    cluster.network.silence(cluster.node("a").id);
    assertThat(cluster.get(written)).isInstanceOf(Outcome.WriteDone.class);
    cluster.network.lose();
  }

  /**
   * The leader may already have popped a list element for the blocked client. The coordinator
   * cannot know whether the request or only the response was lost.
   */
  @Test
  void blockingRedisCommandThatTimesOutReportsThatItMayHaveTakenEffect() {
    cluster.owners.forEach(cluster.network::silence);
    Request.Waiter client = new Request.Waiter(5, 1, 1_000);
    Request take =
        new Request.RunCommands(Key.of("redis-0", "jobs"), new byte[1], false, TIMEOUT, client);
    assertThat(((Outcome.QuorumNotMet) cluster.node("e").ask(take)).detail())
        .endsWith("it may have been done");
  }
}
