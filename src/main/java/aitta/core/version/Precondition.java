package aitta.core.version;

import java.util.Set;

/**
 * An HTTP precondition that the current state of a key must meet for a write to proceed. Entity
 * tags use strong comparison. RFC 9110, section 13.
 */
public sealed interface Precondition {
  /** {@code If-None-Match: *}, which requires that the key has no live version. */
  enum NothingLive implements Precondition {
    INSTANCE;

    @Override
    public boolean holds(ClientView present) {
      return present == ClientView.Nothing.INSTANCE;
    }
  }

  /** {@code If-Match: *}, which requires that the key has a live version. */
  enum SomethingLive implements Precondition {
    INSTANCE;

    @Override
    public boolean holds(ClientView present) {
      return present != ClientView.Nothing.INSTANCE;
    }
  }

  /**
   * {@code If-Match}, which requires that the key's current entity tag is one of {@code etags}. The
   * tags are unquoted, and each identifies a single version or a whole set of siblings.
   */
  record Matches(Set<String> etags) implements Precondition {
    public Matches {
      etags = Set.copyOf(etags);
    }

    @Override
    public boolean holds(ClientView present) {
      String etag = present.currentEtag();
      return etag != null && etags.contains(etag);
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

    @Override
    public boolean holds(ClientView present) {
      String etag = present.currentEtag();
      return etag == null || !etags.contains(etag);
    }
  }

  boolean holds(ClientView present);
}
