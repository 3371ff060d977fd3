package aitta.server.support.config;

/**
 * Limits for client requests. They don't apply to merges and repair, so that larger states still
 * heal.
 *
 * @param maxValueBytes of one value, at most 16 MiB
 * @param maxSiblings concurrent versions of one key
 * @param maxSiblingsBytes all versions of one key together
 * @param maxContextBytes of a context token
 */
public record LimitSettings(
    int maxValueBytes, int maxSiblings, int maxSiblingsBytes, int maxContextBytes) {

  static LimitSettings read(SettingReader reader) {
    int maxValueBytes = reader.smallSize("aitta.limits.max-value-size", "1KiB", "16MiB");
    return new LimitSettings(
        maxValueBytes,
        reader.integer("aitta.limits.max-siblings", 2, 1000),
        reader.smallSize("aitta.limits.max-siblings-size", Sizes.format(maxValueBytes), "64MiB"),
        reader.smallSize("aitta.limits.max-context", "1KiB", "64KiB"));
  }
}
