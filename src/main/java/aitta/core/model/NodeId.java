package aitta.core.model;

import org.jspecify.annotations.Nullable;

/**
 * The stable name of a node. A node that restarts on another address keeps its id and therefore its
 * data.
 *
 * @param value 1 to 64 characters of {@code A-Z a-z 0-9 . _ -}
 */
public record NodeId(String value) implements Comparable<NodeId> {
  private static final int MAX_LENGTH = 64;

  public NodeId {
    if (!isLegal(value)) {
      throw new IllegalArgumentException(
          "node id '" + value + "' must be 1 to 64 characters of A-Z a-z 0-9 . _ -");
    }
  }

  /** Returns whether {@code value} is a valid node id. Zone names follow the same rule. */
  public static boolean isLegal(@Nullable String value) {
    return value != null && LegalNames.areLegal(value, MAX_LENGTH);
  }

  // This is written by hand because a record's generated equals uses slower method handles.
  @Override
  public boolean equals(Object other) {
    return other instanceof NodeId id && value.equals(id.value);
  }

  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @Override
  public int compareTo(NodeId other) {
    return value.compareTo(other.value);
  }

  @Override
  public String toString() {
    return value;
  }
}
