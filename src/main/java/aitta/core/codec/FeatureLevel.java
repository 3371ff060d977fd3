package aitta.core.codec;

import java.util.List;

/**
 * A numbered set of data formats that every node of a cluster can read.
 *
 * <p>Each build supports all levels up to its newest one. A new cluster starts at the newest level.
 * The level of an existing cluster rises only when an operator finalizes an upgrade, and it never
 * falls. After the level has risen, nodes write data that older builds cannot read, so the cluster
 * refuses nodes that run those builds.
 *
 * @param number the level, starting at 1
 * @param build the first version of Aitta that supports the level
 * @param what a human-readable description of the formats that earlier versions cannot read
 */
public record FeatureLevel(int number, String build, String what) {
  /**
   * The levels that this build supports. Append a level for each format change that older builds
   * cannot read.
   */
  public static final List<FeatureLevel> KNOWN =
      List.of(
          new FeatureLevel(1, "1.0.0", "the formats of the first release"),
          new FeatureLevel(
              2, "1.1.0", "the formats for large data, diagnosis and replication plans"),
          new FeatureLevel(3, "2.0.0", "the formats of release 2.0.0"));

  public static final FeatureLevel FIRST = KNOWN.get(0);

  /** The level of all formats that release 1.1.0 added. */
  public static final FeatureLevel SECOND = KNOWN.get(1);

  /** The newest feature level that this build supports. */
  public static final FeatureLevel NEWEST = KNOWN.get(KNOWN.size() - 1);

  /** Returns the higher of the two levels. */
  public FeatureLevel join(FeatureLevel other) {
    return other.number > number ? other : this;
  }

  /** Returns whether this build supports the level. */
  public boolean isKnown() {
    return number <= NEWEST.number;
  }

  /**
   * Returns the part of an error message that names this unsupported level and the version of Aitta
   * that it requires.
   */
  public String describeRequirement() {
    return "feature level "
        + number
        + " ("
        + what
        + "), which this version does not know; start version "
        + build
        + " or a newer one";
  }
}
