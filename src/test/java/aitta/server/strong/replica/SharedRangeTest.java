package aitta.server.strong.replica;

import static aitta.server.strong.replica.RaftReplicaUnderTest.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.fairness.Tenant;
import aitta.core.request.Outcome;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a Raft leader with two tenants. On its clock, each long request runs for 5 s. */
class SharedRangeTest extends WithSoleReplica {
  private static final Tenant GREEDY = new Tenant("greedy");
  private static final Tenant QUIET = new Tenant("quiet");
  private static final String[] LONG_INCR = {
    "EVAL", "for i = 1, 5e6 do end return redis.call('INCR', 'n')", "0"
  };

  @BeforeEach
  void awaitLeadership() {
    replica.run(command("SET", "n", "0")); // waits until the replica is the leader
    replica.stopClock();
    replica.beforeLongRun = () -> pass(5);
  }

  private void pass(long seconds) {
    replica.aheadNanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
  }

  private CompletableFuture<Outcome> send(Tenant tenant, String... words) {
    return send(tenant, TestLimits.REQUEST, words);
  }

  private CompletableFuture<Outcome> send(Tenant tenant, Duration timeout, String... words) {
    return replica
        .send(tenant, command(words), timeout)
        .thenApply(response -> ((PeerMessage.Forwarded) response).outcome());
  }

  private static String reply(CompletableFuture<Outcome> outcome) {
    byte[] reply = ((Outcome.CommandsDone) outcome.join()).reply();
    return new String(reply, StandardCharsets.UTF_8).trim();
  }

  /** Uses up the greedy tenant's share, and returns its next long request once that is deferred. */
  private CompletableFuture<Outcome> deferred(Duration timeout) {
    assertThat(reply(send(QUIET, "EXISTS", "n"))).isEqualTo(":1");
    assertThat(reply(send(GREEDY, LONG_INCR))).isEqualTo(":1");
    CompletableFuture<Outcome> next = send(GREEDY, timeout, LONG_INCR);
    await().until(() -> replica.statistics.deferredTenants() == 1);
    return next;
  }

  @Test
  void longRequestsOfATenantThatIsAloneFollowEachOther() {
    assertThat(reply(send(GREEDY, LONG_INCR))).isEqualTo(":1");
    assertThat(reply(send(GREEDY, LONG_INCR))).isEqualTo(":2");
  }

  @Test
  void rangeServesAllOtherRequestsWhileALongRequestIsDeferred() {
    CompletableFuture<Outcome> next = deferred(TestLimits.REQUEST);
    assertThat(reply(send(GREEDY, "INCR", "n"))).isEqualTo(":2");
    assertThat(reply(send(QUIET, LONG_INCR))).isEqualTo(":3");
    pass(9);
    assertThat(reply(next)).isEqualTo(":4");
  }

  @Test
  void requestThatTimesOutWhileDeferredIsRefusedWithTheCauseAndNeverRuns() {
    CompletableFuture<Outcome> next = deferred(Duration.ofMillis(1_100));
    pass(1);
    assertThat(next.join())
        .isInstanceOfSatisfying(
            Outcome.Overloaded.class, refusal -> assertThat(refusal.detail()).contains("share"));
    assertThat(replica.statistics.overShareCount()).isOne();
    pass(15);
    assertThat(reply(send(QUIET, "INCR", "n"))).isEqualTo(":2");
  }

  @Test
  void longRequestsOfTenantsThatAreNotDeferredTakeTurns() {
    Tenant oldRelease = Tenant.SYSTEM;
    send(oldRelease, "EVAL", "while true do end", "0");
    await().until(() -> replica.workers.used() == 1);
    send(oldRelease, LONG_INCR);
    CompletableFuture<Outcome> second = send(oldRelease, LONG_INCR);
    CompletableFuture<Outcome> quiet = send(QUIET, LONG_INCR);
    assertThat(reply(send(oldRelease, "SCRIPT", "KILL"))).isEqualTo("+OK");
    assertThat(reply(quiet)).isIn(":1", ":2");
    assertThat(reply(second)).isEqualTo(":3");
  }

  @Test
  void quietTenantOvertakesTheQueueOfAGreedyOne() {
    send(GREEDY, "EVAL", "while true do end", "0");
    await().until(() -> replica.workers.used() == 1);
    List<CompletableFuture<Outcome>> queued =
        Stream.generate(() -> send(GREEDY, "INCR", "n")).limit(300).toList();
    CompletableFuture<Outcome> quiet = send(QUIET, "INCR", "n");
    assertThat(reply(send(GREEDY, "SCRIPT", "KILL"))).isEqualTo("+OK");
    assertThat(reply(quiet)).isIn(":1", ":2");
    assertThat(reply(queued.get(299))).isEqualTo(":301");
  }
}
