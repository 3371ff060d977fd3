package aitta.server.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.feed.Place;
import aitta.core.model.NodeId;
import aitta.server.peer.PeerMessage;
import aitta.server.peer.PeerMessage.Reason;
import aitta.server.peer.RangeMessage;
import aitta.server.replica.TestSystem;
import aitta.server.storage.TableId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One owner's Raft log as the feeds of strong buckets see it. */
class FollowedLogTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final TableId TABLE = TableId.log(LogUnderTest.RANGE);
  private static final NodeId OTHER = new NodeId("other");

  @TempDir Path dir;
  private TestSystem system;
  private LogUnderTest log;

  @BeforeEach
  void open() {
    system = TestSystem.real(dir);
  }

  @AfterEach
  void close() {
    system.close();
  }

  private void start(NodeId... others) {
    LostLogs none = new LostLogs(List.of(), 1, (ranges, loss) -> {}, TableId::next);
    log = new LogUnderTest(system, TABLE, none, others);
  }

  private CompletableFuture<PeerMessage.Reply> fetch(Place after, int max) {
    RangeMessage.FetchChanges fetch =
        new RangeMessage.FetchChanges(
            1, LogUnderTest.RANGE, 1, true, "barn", new byte[0], after, max, false, false);
    CompletableFuture<PeerMessage.Reply> reply = new CompletableFuture<>();
    log.actor.tell(
        new LogReplica.Follow(
            fetch, System.nanoTime() + TIMEOUT.toNanos(), reply::complete, false));
    return reply.orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }

  private static Reason reason(PeerMessage.Reply reply) {
    return ((PeerMessage.Refused) reply).reason();
  }

  /** The first requests may arrive while the log is still replaying its events. */
  @Test
  void ownerWithoutALeaderRefusesInsteadOfWaiting() {
    start(OTHER);
    assertThat(reason(fetch(Place.NOW, 9).join())).isEqualTo(Reason.NOT_CAUGHT_UP);
    await().atMost(TIMEOUT).until(() -> log.states.hasReplayed(LogUnderTest.RANGE));
    assertThat(reason(fetch(Place.NOW, 9).join())).isEqualTo(Reason.NOT_CAUGHT_UP);
  }
}
