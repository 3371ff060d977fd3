package aitta.core.request;

import java.util.Optional;

/**
 * The number of replicas that must respond to a request, either fixed or derived from the number of
 * owners. These are R and W in Dynamo, SOSP 2007, section 4.5.
 *
 * @param number 1 to 16, or a negative sentinel for {@link #QUORUM} and {@link #ALL}
 */
public record ConsistencyLevel(int number) {
  public static final int MAX_REPLICAS = 16;
  public static final ConsistencyLevel ONE = new ConsistencyLevel(1);
  public static final ConsistencyLevel QUORUM = new ConsistencyLevel(-1);
  public static final ConsistencyLevel ALL = new ConsistencyLevel(-2);

  public ConsistencyLevel {
    if (number < -2 || number == 0 || number > MAX_REPLICAS) {
      throw new IllegalArgumentException(
          "invalid consistency level " + number + ": expected 1 to 16, QUORUM or ALL");
    }
  }

  /**
   * Parses {@code one}, {@code quorum}, {@code all}, or a number from 1 to {@code replicas}.
   *
   * @return empty for any other text
   */
  public static Optional<ConsistencyLevel> parse(String text, int replicas) {
    return switch (text) {
      case "one" -> Optional.of(ONE);
      case "quorum" -> Optional.of(QUORUM);
      case "all" -> Optional.of(ALL);
      default ->
          text.matches("[1-9][0-9]?") && Integer.parseInt(text) <= Math.min(replicas, MAX_REPLICAS)
              ? Optional.of(new ConsistencyLevel(Integer.parseInt(text)))
              : Optional.empty();
    };
  }

  /**
   * Returns the number of responses, 1 to n, that this level requires of a range with {@code n}
   * owners.
   */
  public int of(int n) {
    return of(n, n / 2 + 1);
  }

  /**
   * Like {@link #of(int)}, for a request whose {@code quorum} need not be a majority of the owners.
   */
  public int of(int n, int quorum) {
    if (number == QUORUM.number) {
      return quorum;
    }
    return number == ALL.number ? n : Math.min(number, n);
  }

  /** Returns the level in the format that {@link #parse} accepts. */
  @Override
  public String toString() {
    if (number < 0) {
      return number == ALL.number ? "all" : "quorum";
    }
    return number == 1 ? "one" : Integer.toString(number);
  }
}
