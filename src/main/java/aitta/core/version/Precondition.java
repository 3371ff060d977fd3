package aitta.core.version;

import java.util.Set;

/**
 * Precondition of a write on the present state of its key. RFC 9110, section 13, with strong
 * comparison.
 */
public sealed interface Precondition {
  /** {@code If-None-Match: *}. */
  enum NothingLive implements Precondition {
    INSTANCE
  }

  /** {@code If-Match: *}. */
  enum SomethingLive implements Precondition {
    INSTANCE
  }

  /**
   * {@code If-Match} with entity tags, without quotes, of single versions or of all siblings
   * together.
   */
  record Matches(Set<String> etags) implements Precondition {
    public Matches {
      etags = Set.copyOf(etags);
    }
  }

  /** {@code If-None-Match} with entity tags: none of them matches. */
  record MatchesNone(Set<String> etags) implements Precondition {
    public MatchesNone {
      etags = Set.copyOf(etags);
    }
  }

  default boolean holds(ClientView present) {
    String etag = present.currentEtag();
    if (this instanceof Matches matches) {
      return etag != null && matches.etags().contains(etag);
    }
    if (this instanceof MatchesNone none) {
      return etag == null || !none.etags().contains(etag);
    }
    return (this == NothingLive.INSTANCE) == (present == ClientView.Nothing.INSTANCE);
  }
}
