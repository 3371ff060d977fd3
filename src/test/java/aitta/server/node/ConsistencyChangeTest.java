package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.NodeId;
import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListOutcome;
import aitta.core.quorum.ListRequest;
import aitta.core.ring.Owners;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.clock.NodeClock;
import aitta.server.http.backend.NodeReply;
import aitta.server.node.ConsistencyChange.Keys;
import aitta.server.peer.ControlMessage;
import aitta.server.peer.Peers;
import aitta.server.peer.SharedContext;
import aitta.server.settings.BucketNotEmptyException;
import aitta.server.settings.BucketProperties;
import aitta.server.settings.BucketRegistry;
import aitta.server.settings.BucketSnapshot;
import aitta.server.settings.BucketUpdate;
import aitta.server.settings.SettingsKeeper;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class ConsistencyChangeTest {
  private static final ListOutcome ONLY_TOMBSTONES = new ListOutcome.Page(List.of(), "next");
  private static final ListEntry KEY = new ListEntry("b\0k", List.of(), List.of(), null, 0);
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");
  private static final Ring RING =
      Ring.create("ring", Stream.of(A, B, C).map(id -> new RingMember(id, "z", 1)).toList(), 16, 3);

  /** Node whose messages arrive at once. */
  private final class Member {
    final BucketSnapshot snapshot = new BucketSnapshot();
    final Peers peers;
    final ControlPlane control;
    final ConsistencyChange change;
    CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);
    volatile String hinted; // bucket; null for none

    Member(NodeId id) {
      NodeClock clock = new NodeClock(() -> 1, () -> 1, Duration.ofDays(1));
      peers =
          new Peers(
              id,
              clock,
              (from, ask, deadline, reply) ->
                  nodes.get(id).control.answer((ControlMessage.Ask) ask, reply),
              (to, envelope) -> {
                nodes.get(to).peers.received(envelope);
                return true;
              });
      Owners owners = new Owners(id, () -> RING, node -> true);
      control = new ControlPlane(new SharedContext(clock, null, peers, owners));
      change =
          new ConsistencyChange(
              new BucketRegistry(
                  KIT.system(), KIT.spawn(Behaviors.receiveMessage(this::keep)), snapshot),
              control,
              () -> settled,
              find -> find.mayHave().accept(find.bucket().equals(hinted)),
              ConsistencyChangeTest.this::list);
    }

    private Behavior<SettingsKeeper.Command> keep(SettingsKeeper.Command command) {
      SettingsKeeper.Change asked = (SettingsKeeper.Change) command;
      snapshot.publish(asked.scope(), asked.changes());
      asked.replyTo().tell(StatusReply.success(asked.changes()));
      return Behaviors.same();
    }
  }

  private final Map<NodeId, Member> nodes =
      Map.of(A, new Member(A), B, new Member(B), C, new Member(C));
  private boolean lastOwnerHasKey;

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private CompletionStage<ListOutcome> list(ListRequest request) {
    boolean isFound = lastOwnerHasKey && request.r().of(nodes.size()) == nodes.size();
    return CompletableFuture.completedStage(
        new ListOutcome.Page(isFound ? List.of(KEY) : List.of(), null));
  }

  private CompletableFuture<NodeReply<BucketProperties>> makeStrong() {
    BucketUpdate strong = new BucketUpdate(Map.of("consistency", "strong"));
    return nodes.get(A).change.run("b", strong).toCompletableFuture();
  }

  private void assertOpenAndUnchanged() {
    assertThat(nodes.values())
        .allMatch(node -> !node.change.isClosed("b") && node.snapshot.properties().isEmpty());
  }

  @Test
  void keyAtOneOwnerAloneForbidsTheChange() {
    lastOwnerHasKey = true;
    assertThatThrownBy(makeStrong()::join).hasCauseInstanceOf(BucketNotEmptyException.class);
    assertOpenAndUnchanged();
  }

  @Test
  void hintsOfTheBucketPutTheChangeOff() {
    nodes.get(C).hinted = "b";
    assertThat(makeStrong().join())
        .isInstanceOfSatisfying(
            NodeReply.NotReady.class,
            reply -> assertThat(reply.detail()).contains("[c]", "hints", "try again later"));
    assertOpenAndUnchanged();
  }

  @Test
  void hintThatComesAfterItsHolderHasClosedCounts() {
    CompletableFuture<Void> write = new CompletableFuture<>();
    nodes.get(C).settled = write;
    CompletableFuture<NodeReply<BucketProperties>> reply = makeStrong();
    assertThat(nodes.get(B).change.isClosed("b")).isTrue();
    nodes.get(B).hinted = "b";
    write.complete(null);
    assertThat(reply.join()).isInstanceOf(NodeReply.NotReady.class);
    assertOpenAndUnchanged();
  }

  @Test
  void hintsOfOtherBucketsDoNotMatter() {
    nodes.get(C).hinted = "other";
    assertThat(makeStrong().join()).isInstanceOf(NodeReply.Given.class);
    assertThat(nodes.values()).allMatch(node -> node.snapshot.properties().get("b").strong());
  }

  private static Keys keysOf(Function<String, ListOutcome> pages) {
    return ConsistencyChange.keys(
            from -> CompletableFuture.completedStage(pages.apply(from)), "", 5)
        .toCompletableFuture()
        .join();
  }

  @Test
  void keyBehindAnEmptyPageIsFound() {
    ListOutcome key = new ListOutcome.Page(List.of(KEY), null);
    assertThat(keysOf(from -> from.isEmpty() ? ONLY_TOMBSTONES : key)).isEqualTo(Keys.SOME);
  }

  @Test
  void bucketIsEmptyOnceItsLastPageIs() {
    ListOutcome last = new ListOutcome.Page(List.of(), null);
    assertThat(keysOf(from -> from.isEmpty() ? ONLY_TOMBSTONES : last)).isEqualTo(Keys.NONE);
  }

  @Test
  void listingThatFailsOrDoesNotEndProvesNothing() {
    assertThat(keysOf(from -> new ListOutcome.Incomplete("down"))).isEqualTo(Keys.UNKNOWN);
    assertThat(keysOf(from -> ONLY_TOMBSTONES)).isEqualTo(Keys.UNKNOWN);
  }
}
