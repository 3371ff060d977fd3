package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.Alert;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicationPlan;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import java.util.List;
import org.junit.jupiter.api.Test;

class ZoneAlertTest {
  @Test
  void onlyAZoneOutsideTheRegionOfANodeRaisesAnAlert() {
    NodeId id = new NodeId("n1");
    Ring ring =
        Ring.create("r", List.of(new RingMember(id, "eu-1", 1)), 16, 1)
            .withPlan(ReplicationPlan.parse("eu=1"));

    assertThat(DataPlane.zoneAlert(ring, new RingMember(id, "eu-2", 1))).isEmpty();
    Alert alert = DataPlane.zoneAlert(ring, new RingMember(id, "us-1", 1)).orElseThrow();
    assertThat(alert.kind()).isEqualTo("zone-ignored");
    assertThat(alert.message()).contains("n1", "us-1");
  }
}
