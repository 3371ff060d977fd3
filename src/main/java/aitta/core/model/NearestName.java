package aitta.core.model;

import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests a correction for a mistyped name. */
public final class NearestName {
  private NearestName() {}

  /**
   * Returns {@code "; did you mean X?"} to append to an error message, or an empty string if no
   * known name is similar.
   */
  public static String hint(String name, Collection<String> known) {
    return nearest(name, known).map(near -> "; did you mean " + near + "?").orElse("");
  }

  /**
   * Returns the known name with the smallest edit distance, if it is close enough. Dotted names
   * with the same last segment count as one edit apart.
   */
  public static Optional<String> nearest(String name, Collection<String> known) {
    return nearest(name, known, Math.max(1, name.length() / 4));
  }

  /**
   * Returns the known name with the smallest edit distance, if that is at most {@code maxEdits}.
   */
  public static Optional<String> nearest(String name, Collection<String> known, int maxEdits) {
    return known.stream()
        .filter(other -> distance(name, other, maxEdits) <= maxEdits)
        .min(
            Comparator.comparingInt((String other) -> distance(name, other, maxEdits))
                .thenComparing(Comparator.naturalOrder()));
  }

  /** Returns the distance, which is exact only up to {@code maxEdits}. */
  private static int distance(String one, String other, int maxEdits) {
    int longer = Math.abs(one.length() - other.length());
    int edits = longer > maxEdits ? longer : edits(one, other);
    return lastPart(one).equals(lastPart(other)) ? Math.min(1, edits) : edits;
  }

  private static String lastPart(String name) {
    return name.substring(name.lastIndexOf('.') + 1);
  }

  /**
   * Returns the edit distance: the number of insertions, deletions, substitutions and swaps of
   * adjacent characters.
   */
  private static int edits(String one, String other) {
    int[][] edits = new int[one.length() + 1][other.length() + 1];
    for (int i = 0; i <= one.length(); i++) {
      for (int j = 0; j <= other.length(); j++) {
        if (i == 0 || j == 0) {
          edits[i][j] = i + j;
          continue;
        }
        int replaced = edits[i - 1][j - 1] + (one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1);
        edits[i][j] = Math.min(replaced, 1 + Math.min(edits[i - 1][j], edits[i][j - 1]));
        boolean isSwapped =
            i > 1
                && j > 1
                && one.charAt(i - 1) == other.charAt(j - 2)
                && one.charAt(i - 2) == other.charAt(j - 1);
        if (isSwapped) {
          edits[i][j] = Math.min(edits[i][j], edits[i - 2][j - 2] + 1);
        }
      }
    }
    return edits[one.length()][other.length()];
  }
}
