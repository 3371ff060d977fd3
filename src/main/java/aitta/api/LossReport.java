package aitta.api;

import java.util.List;

/**
 * The result of accepting data loss, returned by {@code POST /v1/cluster/repair?accept-loss=true}.
 *
 * @param accepted the number of ranges that resume service with their remaining data
 * @param silent the reachable nodes that did not respond in time; no loss was accepted for their
 *     replicas
 * @param lost the keys that disk corruption has destroyed in those ranges, such as {@code range 3:
 *     barn/rye}. Each node names up to 100 and counts the rest
 */
public record LossReport(int accepted, List<String> silent, List<String> lost) {
  public LossReport {
    silent = List.copyOf(silent);
    lost = lost == null ? List.of() : List.copyOf(lost); // Release 1.1.0 omits the field.
  }
}
