package aitta.server.cluster.membership.directory;

import static aitta.server.cluster.membership.MembershipSamples.roles;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.server.support.config.HostPort;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberRolesTest {
  @Test
  void nodeMetadataSurvivesARoundTripThroughPekkoClusterRoles() {
    MemberRoles roles =
        new MemberRoles(
            new NodeId("a.b_c-1"),
            "rack-1",
            2.5,
            HostPort.parse("[::1]:8080"),
            7,
            "0af3",
            "d1",
            2,
            7600,
            true,
            1234,
            "a:6379",
            "a:7000");
    assertThat(roles.toRoles())
        .containsExactlyInAnyOrder(
            "node=a.b_c-1",
            "zone=rack-1",
            "weight=2.5",
            "http=[::1]:8080",
            "start=7",
            "ring=0af3",
            "dir=d1",
            "level=2",
            "port=7600",
            "founds-alone=true",
            "started-at=1234",
            "redis=a:6379",
            "redis-cluster=a:7000");
    assertThat(MemberRoles.of(roles.toRoles())).contains(roles);
  }

  @Test
  void nodeWithoutARingAdvertisesItsRingIdAsNone() {
    assertThat(roles(1, 1, "").toRoles()).contains("ring=none");
    assertThat(MemberRoles.of(roles(1, 1, "").toRoles())).contains(roles(1, 1, ""));
  }

  @Test
  void rolesOfTheFirstReleaseAreReadSoThatItCanBeRefused() {
    List<String> roles = new ArrayList<>(roles(1, 1, "").toRoles());
    roles.removeIf(role -> role.startsWith("port=") || role.startsWith("founds-alone="));
    assertThat(MemberRoles.of(roles).orElseThrow().isSupported()).isFalse();
  }

  @Test
  void missingOrInvalidRolesAreRejected() {
    assertThat(MemberRoles.of(List.of("dc-default", "node=n1"))).isEmpty();
    for (String invalid : List.of("node=n 1", "weight=x")) {
      List<String> roles = new ArrayList<>(roles(1, 1, "").toRoles());
      roles.add(invalid); // replaces the valid role of the same name
      assertThat(MemberRoles.of(roles)).as(invalid).isEmpty();
    }
  }
}
