package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The anti-entropy status of each range, returned by {@code GET /v1/cluster/repair}.
 *
 * @param heldUpBy the absent nodes that block a repair, because they leave a range with only one
 *     available replica
 */
public record RepairReport(List<Range> ranges, List<HeldUpBy> heldUpBy) {

  public RepairReport {
    ranges = List.copyOf(ranges);
    heldUpBy = List.copyOf(heldUpBy);
  }

  /**
   * The anti-entropy status of one range. The counters are sums over the nodes that responded, and
   * each node counts since it last started.
   *
   * @param lastRun the time of the last completed exchange between two owners, or null if there was
   *     none
   * @param keysCompared the number of keys that were compared individually; zero if the owners were
   *     always in sync
   * @param keysRepaired the number of keys for which an owner received missing versions
   * @param inSync whether the last exchange ended without differences and {@code waitingFor} is
   *     empty
   * @param waitingFor the owners that may lack versions, because they are unreachable or hints for
   *     them are still undelivered
   */
  @JsonInclude(JsonInclude.Include.ALWAYS)
  public record Range(
      int range,
      @Nullable String lastRun,
      long keysCompared,
      long keysRepaired,
      boolean inSync,
      List<String> waitingFor) {

    public Range {
      waitingFor = List.copyOf(waitingFor);
    }
  }
}
