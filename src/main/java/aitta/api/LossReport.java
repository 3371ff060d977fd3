package aitta.api;

import java.util.List;

/**
 * The result of accepting data loss, returned by {@code POST /v1/cluster/repair?accept-loss=true}.
 *
 * @param accepted the number of ranges that resume service with their remaining data
 * @param silent the reachable nodes that did not respond in time; no loss was accepted for their
 *     replicas
 */
public record LossReport(int accepted, List<String> silent) {
  public LossReport {
    silent = List.copyOf(silent);
  }
}
