package aitta.server.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.MissingNode;
import aitta.api.text.Json;
import aitta.server.backup.Backups;
import aitta.server.backup.restore.RestoreIntake;
import aitta.server.cluster.control.Topic.Codec;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.support.config.TimeLimits;
import aitta.testing.DirectRef;
import aitta.testing.TestLimits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

class ControlPlaneTest {
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Topic<Integer, Integer> DIVIDE =
      Topic.json("divide", Integer.class, Integer.class);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void slowHandlerDoesNotDelayRequestsOnOtherTopics() {
    TestProbe<RingKeeper.Command> keeper = KIT.createTestProbe();
    ControlPlane control = new ControlPlane(null, TimeLimits.DEFAULT);
    control.on(
        RestoreIntake.SECRETS,
        document ->
            Backups.storeSecrets(
                KIT.system(), keeper.ref(), document, TestLimits.NODE.restoreSecrets()));
    control.on(new Topic<>("echo", Codec.TEXT, Codec.TEXT), CompletableFuture::completedStage);
    List<PeerMessage.PeerResponse> replies = new CopyOnWriteArrayList<>();
    String secrets = Json.text(new RestoreIntake.Secrets(List.of(new byte[16])));
    control.answer(
        new ControlMessage.ControlRequest(1, RestoreIntake.SECRETS.name(), secrets),
        DirectRef.of(replies::add));
    control.answer(
        new ControlMessage.ControlRequest(2, "echo", "well"), DirectRef.of(replies::add));
    assertThat(replies).containsExactly(new ControlMessage.ControlResponse(2, "well"));
    keeper.expectMessageClass(RingKeeper.AddSecrets.class).replyTo().tell("");
    await().until(() -> replies.contains(new ControlMessage.ControlResponse(1, "{}")));
  }

  @Test
  void everyFailureOfAHandlerIsRefusedWithAReasonThatOlderNodesKnow() {
    ControlPlane control = new LoopbackNode().control;
    control.on(
        DIVIDE,
        by ->
            by < 0
                ? CompletableFuture.failedStage(new IllegalStateException("secret"))
                : CompletableFuture.completedStage(6 / by));
    for (String document : List.of("0", "-1", "malformed", "null")) {
      List<PeerMessage.PeerResponse> replies = new CopyOnWriteArrayList<>();
      control.answer(
          new ControlMessage.ControlRequest(4, "divide", document), DirectRef.of(replies::add));
      assertThat(replies).as(document).hasSize(1);
      PeerMessage.Refused refused = (PeerMessage.Refused) replies.get(0);
      assertThat(refused.reason()).isEqualTo(PeerMessage.Reason.INTERNAL_ERROR);
      assertThat(refused.detail()).contains("divide").doesNotContain("secret");
    }
  }

  @Test
  void reportDistinguishesAFailureFromSilenceAndFromAnOlderRelease() {
    ControlPlane control = new LoopbackNode().control;
    assertThat(missing(control)).hasToString("a runs an older release");

    control.on(DIVIDE, by -> new CompletableFuture<>());
    assertThat(missing(control)).hasToString("a did not respond in time");

    control.on(new Topic<>("divide", Codec.TEXT, Codec.TEXT), Runnable::run, by -> "many");
    assertThat(missing(control))
        .hasToString("a could not respond: its response to 'divide' is malformed");

    control.on(DIVIDE, Runnable::run, by -> 6 / by);
    MissingNode failed = Json.parse(Json.text(missing(control)), MissingNode.class);
    assertThat(failed.failure()).contains("ArithmeticException");
    assertThat(failed.reason()).isEqualTo(MissingNode.Reason.NO_RESPONSE);
  }

  @Test
  void refusalDiffersFromADroppedMessage() {
    assertThat(
            DIVIDE.outcomeOf(new PeerMessage.Refused(1, PeerMessage.Reason.STARTING, "starting")))
        .isEqualTo(new ControlOutcome.Refused<>("starting"));
    assertThat(DIVIDE.outcomeOf(new PeerMessage.Refused(1, PeerMessage.Reason.OVERLOADED, "full")))
        .isEqualTo(new ControlOutcome.NoResponse<>());
  }

  /** The loopback is synchronous, so the timeout applies only to a handler that never finishes. */
  private static MissingNode missing(ControlPlane control) {
    return control
        .askAll(DIVIDE, 0, 10, Runnable::run)
        .toCompletableFuture()
        .join()
        .missing()
        .get(0);
  }

  @Test
  void requestWithAnUnknownTopicIsRefused() {
    List<PeerMessage.PeerResponse> replies = new CopyOnWriteArrayList<>();
    new ControlPlane(null, TimeLimits.DEFAULT)
        .answer(new ControlMessage.ControlRequest(3, "songs", "{}"), DirectRef.of(replies::add));
    assertThat(replies)
        .singleElement()
        .isInstanceOfSatisfying(
            PeerMessage.Refused.class,
            one -> assertThat(one.reason()).isEqualTo(PeerMessage.Reason.NOT_UNDERSTOOD));
  }
}
