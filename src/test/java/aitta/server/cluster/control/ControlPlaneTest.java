package aitta.server.cluster.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.text.Json;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.peer.message.ControlMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.store.backup.Backups;
import aitta.server.store.backup.restore.RestoreIntake;
import aitta.server.support.config.TimeFactor;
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

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void slowHandlerDoesNotDelayRequestsOnOtherTopics() {
    TestProbe<RingKeeper.Command> keeper = KIT.createTestProbe();
    ControlPlane control = new ControlPlane(null, TimeFactor.ONE);
    control.on(
        RestoreIntake.SECRETS,
        document -> Backups.storeSecrets(KIT.system(), keeper.ref(), document, TestLimits.FACTOR));
    control.on("echo", CompletableFuture::completedStage);
    List<PeerMessage.PeerResponse> replies = new CopyOnWriteArrayList<>();
    String secrets = Json.text(new RestoreIntake.Secrets(List.of(new byte[16])));
    control.answer(
        new ControlMessage.ControlRequest(1, RestoreIntake.SECRETS, secrets),
        DirectRef.of(replies::add));
    control.answer(
        new ControlMessage.ControlRequest(2, "echo", "well"), DirectRef.of(replies::add));
    assertThat(replies).containsExactly(new ControlMessage.ControlResponse(2, "well"));
    keeper.expectMessageClass(RingKeeper.AddSecrets.class).replyTo().tell("");
    await().until(() -> replies.contains(new ControlMessage.ControlResponse(1, "{}")));
  }

  @Test
  void requestWithAnUnknownTopicIsRefused() {
    List<PeerMessage.PeerResponse> replies = new CopyOnWriteArrayList<>();
    new ControlPlane(null, TimeFactor.ONE)
        .answer(new ControlMessage.ControlRequest(3, "songs", "{}"), DirectRef.of(replies::add));
    assertThat(replies)
        .singleElement()
        .isInstanceOfSatisfying(
            PeerMessage.Refused.class,
            one -> assertThat(one.reason()).isEqualTo(PeerMessage.Reason.NOT_UNDERSTOOD));
  }
}
