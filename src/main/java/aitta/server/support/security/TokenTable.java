package aitta.server.support.security;

import java.security.MessageDigest;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tokens that clients may authenticate with. This class is immutable and thread-safe. */
public final class TokenTable {
  /**
   * A token's owner and the hash of the token.
   *
   * @param until the expiry time, or {@link Instant#MAX} if the token does not expire
   */
  record Entry(@Nullable Principal principal, byte[] hash, Instant until) {}

  /**
   * A dummy entry for unknown token ids. Comparing against it takes as long as a real check, so the
   * response time does not reveal which ids exist.
   */
  private static final List<Entry> UNKNOWN = List.of(new Entry(null, new byte[32], Instant.MAX));

  private final Map<String, List<Entry>> byId;
  private final Instant firstExpiry;

  TokenTable(List<Entry> entries) {
    this.byId =
        entries.stream()
            .collect(
                Collectors.groupingBy(entry -> Objects.requireNonNull(entry.principal()).id()));
    this.firstExpiry =
        entries.stream().map(Entry::until).min(Instant::compareTo).orElse(Instant.MAX);
  }

  /** Returns the names of the tokens. */
  public Set<String> ids() {
    return Collections.unmodifiableSet(byId.keySet());
  }

  private Stream<Entry> entries() {
    return byId.values().stream().flatMap(List::stream);
  }

  /**
   * Returns the grants of the longest-lived token with this id, or an empty list if the id is
   * unknown.
   */
  public List<Grant> grants(String id) {
    return byId.getOrDefault(id, List.of()).stream()
        .max(Comparator.comparing(Entry::until))
        .map(entry -> Objects.requireNonNull(entry.principal()).grants())
        .orElse(List.of());
  }

  /** Returns the {@linkplain Grant#warning warnings} about all grants, each with its token's id. */
  List<String> warnings() {
    return entries()
        .map(entry -> Objects.requireNonNull(entry.principal()))
        .flatMap(owner ->
            owner.grants().stream()
                .flatMap(grant -> grant.warning().stream())
                .map(warning -> "Token " + owner.id() + ": " + warning))
        .distinct()
        .sorted()
        .toList();
  }

  /**
   * Returns a copy without the tokens that have expired at {@code now}, or this instance if none
   * has expired.
   */
  TokenTable at(Instant now) {
    return now.isBefore(firstExpiry)
        ? this
        : new TokenTable(entries().filter(entry -> now.isBefore(entry.until())).toList());
  }

  /**
   * Returns the owner of a token, or null if the token is not valid.
   *
   * @param token arbitrary text from a client
   */
  public @Nullable Principal authenticate(String token) {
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
