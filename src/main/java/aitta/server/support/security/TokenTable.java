package aitta.server.support.security;

import java.security.MessageDigest;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Valid tokens of the cluster's clients. Immutable and thread-safe. */
public final class TokenTable {
  /**
   * A token's owner and the hash of the token.
   *
   * @param until when it ends; {@link Instant#MAX} if it does not
   */
  record Entry(Principal principal, byte[] hash, Instant until) {}

  /**
   * Compared where the id is unknown, so that the response time does not reveal which ids exist.
   */
  private static final List<Entry> UNKNOWN = List.of(new Entry(null, new byte[32], Instant.MAX));

  private final Map<String, List<Entry>> byId;
  private final Instant firstEnd;

  TokenTable(List<Entry> entries) {
    this.byId = entries.stream().collect(Collectors.groupingBy(entry -> entry.principal().id()));
    this.firstEnd = entries.stream().map(Entry::until).min(Instant::compareTo).orElse(Instant.MAX);
  }

  public int size() {
    return (int) entries().count();
  }

  private Stream<Entry> entries() {
    return byId.values().stream().flatMap(List::stream);
  }

  /** What the token of an id may do now; empty for an unknown one. */
  public List<Grant> grants(String id) {
    return byId.getOrDefault(id, List.of()).stream()
        .max(Comparator.comparing(Entry::until))
        .map(entry -> entry.principal().grants())
        .orElse(List.of());
  }

  /** Table without the tokens that have ended by then; this one if none has. */
  TokenTable at(Instant now) {
    return now.isBefore(firstEnd)
        ? this
        : new TokenTable(entries().filter(entry -> now.isBefore(entry.until())).toList());
  }

  /**
   * Finds the owner of a token.
   *
   * @param token as sent by a client; may be any text
   * @return null where the token is not valid
   */
  public Principal authenticate(String token) {
    String id = TokenText.idOf(token);
    if (id == null) {
      return null;
    }
    byte[] sent = TokenText.hash(token);
    Principal found = null;
    for (Entry entry : byId.getOrDefault(id, UNKNOWN)) {
      if (MessageDigest.isEqual(entry.hash(), sent)) {
        found = entry.principal();
      }
    }
    return found;
  }
}
