package aitta.server.eventual.hint;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HintStatisticsTest {
  @Test
  void removedNodeIsNoLongerReported() {
    NodeId member = new NodeId("a");
    HintStatistics statistics = new HintStatistics();
    statistics.delivered(member);
    statistics.delivered(new NodeId("removed"));
    assertThat(statistics.deliveredCounts(Set.of(member))).isEqualTo(Map.of(member, 1L));
  }
}
