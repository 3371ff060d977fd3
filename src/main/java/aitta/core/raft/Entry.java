package aitta.core.raft;

/**
 * An entry of a range's Raft log. Two entries with the same epoch, term and index always have the
 * same content.
 */
public record Entry(Position at, Content content) {
  /**
   * The state machine command in an entry, which is opaque to the protocol. Implementations must be
   * immutable.
   */
  public interface Content {
    /** The no-op that each leader appends at the start of its term. */
    Content NONE =
        new Content() {
          @Override
          public int sizeBytes() {
            return 0;
          }

          @Override
          public String toString() {
            return "-";
          }
        };

    /** Returns the size of the encoded content, which is 0 only for {@link #NONE}. */
    int sizeBytes();
  }

  @Override
  public String toString() {
    return at + "=" + content;
  }
}
