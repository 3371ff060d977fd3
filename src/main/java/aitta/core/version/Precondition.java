package aitta.core.version;

import java.util.Set;

/**
 * An HTTP precondition that the current state of a key must meet for a write to proceed. Entity
 * tags use strong comparison. RFC 9110, section 13.
 */
public sealed interface Precondition {
  /** {@code If-None-Match: *}, which requires that the key has no live version. */
  enum NothingLive implements Precondition {
    INSTANCE
  }

  /** {@code If-Match: *}, which requires that the key has a live version. */
  enum SomethingLive implements Precondition {
    INSTANCE
  }

  /**
   * {@code If-Match}, which requires that the key's current entity tag is one of {@code etags}. The
   * tags are unquoted, and each identifies a single version or a whole set of siblings.
   */
  record Matches(Set<String> etags) implements Precondition {
    public Matches {
      etags = Set.copyOf(etags);
    }
  }

  /**
   * {@code If-None-Match}, which requires that the key's current entity tag is not one of {@code
   * etags}.
   */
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
