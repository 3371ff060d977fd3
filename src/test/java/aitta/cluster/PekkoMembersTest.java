package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.PekkoMembers.Report;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PekkoMembersTest {
  private static Optional<String> strandedIfSecondNodeIs(
      String system, String stage, String admitter) {
    Report member = new Report("n1", "1", "UP", "dead", List.of("n2"));
    Report outsider = new Report("n2", system, stage, admitter, List.of("n1", "n2"));
    return new PekkoMembers(List.of(member, outsider)).stranded().map(Report::id);
  }

  @Test
  void onlyAnOutsiderWhoseAdmitterHasDiedIsStranded() {
    assertThat(strandedIfSecondNodeIs("2", "JOINING", "dead")).contains("n2");
    assertThat(strandedIfSecondNodeIs("2", "JOINING", "1")).as("its admitter runs").isEmpty();
    assertThat(strandedIfSecondNodeIs("", "", "")).as("it was never admitted").isEmpty();
  }

  @Test
  void secondClusterStrandsNoNode() {
    Report founder = new Report("n1", "1", "UP", "1", List.of("n2"));
    Report member = new Report("n2", "2", "UP", "dead", List.of("n1"));
    assertThat(new PekkoMembers(List.of(founder, member)).stranded()).isEmpty();
  }
}
