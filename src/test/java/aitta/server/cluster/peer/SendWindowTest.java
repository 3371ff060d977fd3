package aitta.server.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.support.memory.Account;
import aitta.server.support.memory.Accounts;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class SendWindowTest {
  private final List<CompletableFuture<Void>> probes = new ArrayList<>();
  private final List<Long> usedAtRoom = new ArrayList<>();
  private long nanos;
  private final Account account = new Account("sending", 800);
  private final SendWindow window =
      new SendWindow(account, this::probe, () -> nanos, () -> usedAtRoom.add(account.used()));

  private CompletionStage<?> probe() {
    CompletableFuture<Void> response = new CompletableFuture<>();
    probes.add(response);
    return response;
  }

  private boolean send(int bytes) {
    return window.send(bytes, false, () -> true);
  }

  @Test
  void deadPeersBlockNeitherAnEmptyWindowNorTheClients() {
    Accounts node = Accounts.of(new Accounts.Shares(100, 100, 100, 100, 100, 100, 100));
    for (int peer = 0; peer < 5; peer++) {
      SendWindow channel = new SendWindow(node.sending(), this::probe, () -> nanos, () -> {});
      assertThat(channel.send(200, false, () -> true)).isTrue();
    }
    assertThat(node.requests().newPermit().tryGrow(100)).isTrue();
  }

  @Test
  void responseToAProbeFreesOnlyTheBytesThatWereSentBeforeIt() {
    assertThat(send(500)).isTrue();
    assertThat(send(500)).isTrue();
    assertThat(send(1)).isFalse();
    probes.get(0).complete(null);
    assertThat(usedAtRoom).containsExactly(500L);
    assertThat(send(300)).isTrue();
    assertThat(send(1)).isFalse();
  }

  @Test
  void backlogIsClearedByAProbeHoweverFewBytesAreInFlight() {
    send(1);
    Backlog backlog = window.backlog();
    nanos += 1_000_000_000;
    assertThat(backlog.isCleared()).isFalse();
    send(1);
    probes.get(probes.size() - 1).complete(null);
    assertThat(backlog.isCleared()).isTrue();
  }

  @Test
  void lateResponseToAnEarlierProbeDoesNotShrinkTheWindow() {
    send(100);
    assertThat(send(5000)).isTrue();
    probes.get(1).complete(null);
    probes.get(0).complete(null);
    assertThat(send(1)).isTrue();
  }

  @Test
  void lostProbeKeepsTheWindowFullUntilARepeatedProbeGetsAResponse() {
    send(800);
    probes.get(0).completeExceptionally(new TimeoutException());
    assertThat(send(1)).isFalse();
    assertThat(probes).hasSize(1);
    nanos += TimeUnit.SECONDS.toNanos(1);
    window.probeIfDue();
    probes.get(1).complete(null);
    assertThat(send(1)).isTrue();
  }

  @Test
  void windowIsProbedUntilItIsEmpty() {
    send(9);
    assertThat(probes).isEmpty();

    nanos += TimeUnit.HOURS.toNanos(1);
    window.probeIfDue();
    probes.get(0).complete(null);
    nanos += TimeUnit.HOURS.toNanos(1);
    window.probeIfDue();

    assertThat(probes).hasSize(1);
    assertThat(account.used()).isZero();
  }

  @Test
  void frozenPeerLeavesRoomForAnotherPeer() {
    SendWindow other =
        new SendWindow(account, this::probe, () -> nanos, () -> usedAtRoom.add(account.used()));
    assertThat(send(5000)).isTrue();

    assertThat(other.send(100, false, () -> true)).isTrue();
    window.close();
    assertThat(account.used()).isEqualTo(100);
  }

  @Test
  void peerThatLagsGetsOnlyAwaitedMessagesBeyondItsShare() {
    send(600);
    nanos += TimeUnit.SECONDS.toNanos(1);

    assertThat(send(1)).isFalse();
    assertThat(window.send(200, true, () -> true)).isTrue();
    assertThat(window.send(800, true, () -> true)).isTrue();
    assertThat(window.send(1, true, () -> true)).isFalse();
  }

  @Test
  void messageThatCouldNotBeQueuedTakesNoRoom() {
    assertThat(window.send(800, false, () -> false)).isFalse();
    assertThat(send(1)).isTrue();
  }
}
