package aitta.core.raft;

/** Entry of a range's log. A position names one entry for ever. */
public record Entry(Position at, Content content) {
  /** What an entry does, known to the shell alone. Immutable. */
  public interface Content {
    /** Content of the entry that each leader begins with. */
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

    /** Size that counts towards the length of the log. */
    int sizeBytes();
  }

  @Override
  public String toString() {
    return at + "=" + content;
  }
}
