package aitta.server.support.config;

/**
 * Size limits for client requests. They do not apply to merges and repair, so replicas converge
 * even if the merged state exceeds them.
 *
 * @param maxValueBytes the maximum size of one value, at most 16 MiB
 * @param maxSiblings the maximum number of concurrent versions of one key
 * @param maxSiblingsBytes the maximum total size of all versions of one key that any node of the
 *     cluster may accept from a client. It does not depend on the heap, unlike this node's own
 *     limit, {@link MemoryBudget#siblingsBytes}
 * @param maxContextBytes the maximum size of a causal context token
 */
public record LimitSettings(
    int maxValueBytes, int maxSiblings, int maxSiblingsBytes, int maxContextBytes) {
  static final String SIBLINGS_SIZE = "aitta.limits.max-siblings-size";

  private static final int AUTO_SIBLINGS_BYTES = 16 << 20;

  static LimitSettings read(SettingReader reader) {
    int maxValueBytes = reader.smallSize("aitta.limits.max-value-size", "1KiB", "16MiB");
    return new LimitSettings(
        maxValueBytes,
        reader.integer("aitta.limits.max-siblings", 2, 1000),
        reader.isAuto(SIBLINGS_SIZE)
            ? AUTO_SIBLINGS_BYTES
            : reader.smallSize(SIBLINGS_SIZE, Sizes.format(maxValueBytes), "64MiB"),
        reader.smallSize("aitta.limits.max-context", "1KiB", "64KiB"));
  }
}
