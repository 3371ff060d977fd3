package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;

/**
 * Anti-entropy status of each range: {@code GET /v1/cluster/repair}.
 *
 * @param heldUpBy nodes without which ranges can't be compared, as one owner is left alone
 */
public record RepairReport(List<Range> ranges, List<HeldUpBy> heldUpBy) {

  public RepairReport {
    ranges = List.copyOf(ranges);
    heldUpBy = List.copyOf(heldUpBy);
  }

  /**
   * Status of one range. Counters are sums over all nodes that answered, each since its start.
   *
   * @param lastRun last completed exchange between two owners; null if there was none
   * @param keysCompared keys that were compared one by one; none if the owners were in sync
   * @param keysRepaired keys for which an owner received missing versions
   * @param inSync whether the last exchange ended without differences, and nobody is waited for
   * @param waitingFor owners that may lack versions: they cannot be reached, or hints wait for them
   */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Range(
      int range,
      String lastRun,
      long keysCompared,
      long keysRepaired,
      boolean inSync,
      List<String> waitingFor) {

    public Range {
      waitingFor = List.copyOf(waitingFor);
    }
  }
}
