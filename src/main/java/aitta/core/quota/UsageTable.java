package aitta.core.quota;

import aitta.core.model.BucketScope;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * Remembers, for each quota, the last known size of each range in each engine.
 *
 * <p>If several owners report a range, the largest size counts, because a replica that has missed
 * writes must not lower the usage. If none does, the range keeps its size. For example, if a
 * partition cuts node A off from all owners of range 7, A continues to count the last size of that
 * range, and still follows the writes and deletes in its other ranges. Not thread-safe.
 */
public final class UsageTable {
  private final int ranges;
  private final Map<BucketScope, long[]> sizes = new HashMap<>(); // indexed by part

  public UsageTable(int ranges) {
    this.ranges = ranges;
  }

  /** Returns the number of the part of the data that one engine stores in one range. */
  public static int part(int range, boolean isStrong) {
    return 2 * range + (isStrong ? 1 : 0);
  }

  /**
   * Takes over the latest reports, and forgets the quotas that no longer exist.
   *
   * @param reports one report from each node that responds at present
   */
  public Map<BucketScope, Usage> update(Set<BucketScope> quotas, Collection<ReplicaUsage> reports) {
    sizes.keySet().retainAll(quotas);
    Map<BucketScope, Usage> usage = new HashMap<>();
    quotas.forEach(quota -> usage.put(quota, update(quota, reports)));
    return usage;
  }

  private Usage update(BucketScope quota, Collection<ReplicaUsage> reports) {
    long[] known = sizes.computeIfAbsent(quota, any -> new long[2 * ranges]);
    BitSet reported = new BitSet();
    for (ReplicaUsage report : reports) {
      int column = report.quotas().indexOf(quota.toString());
      if (column < 0) {
        continue; // That node has not learned of the quota yet.
      }
      report
          .parts()
          .forEach((part, row) -> {
            long bytes = column < row.length ? row[column] : 0;
            known[part] = reported.get(part) ? Math.max(known[part], bytes) : bytes;
            reported.set(part);
          });
    }
    long stale =
        IntStream.range(0, ranges)
            .filter(range -> !reported.get(part(range, false)) || !reported.get(part(range, true)))
            .count();
    return new Usage(Arrays.stream(known).sum(), (int) stale);
  }
}
