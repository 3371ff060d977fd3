package aitta.server.cluster.membership.view;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.cluster.membership.view.ExitReason.Port;
import aitta.server.cluster.membership.view.ExitReason.Restart;
import org.junit.jupiter.api.Test;

class RestartHistoryTest {
  @Test
  void attemptsToMergeSplitClustersBackOffExponentially() {
    assertThat(new RestartHistory(0, 0, 0).mayMerge(1)).isTrue();
    assertThat(new RestartHistory(0, 1, 0).mayMerge(14_999)).isFalse();
    assertThat(new RestartHistory(0, 1, 0).mayMerge(15_000)).isTrue();
    assertThat(new RestartHistory(0, 2, 0).mayMerge(15_000)).isFalse();
    assertThat(new RestartHistory(0, 2, 0).mayMerge(30_000)).isTrue();
    assertThat(new RestartHistory(0, 60, 0).mayMerge(300_000)).isTrue();
  }

  @Test
  void recordedOutageStartTimeIsKeptWhenTheNodeRestartsOnAnotherPort() {
    RestartHistory before = new RestartHistory(-5, 0, 0);
    assertThat(before.after(new Restart(Port.OTHER, false, ""), 7).unservingSinceMillis())
        .isEqualTo(-5);
    RestartHistory merging = before.after(new Restart(Port.SAME, true, ""), 7);
    assertThat(merging.unservingSinceMillis()).isEqualTo(7);
    assertThat(merging.merges()).isOne();
    assertThat(merging.after(new Restart(Port.SAME, false, ""), 7).merges()).isOne();
  }
}
