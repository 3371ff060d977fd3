package aitta.server.frontend.http.object;

import aitta.core.model.Key;
import aitta.core.quorum.Request.Supersedes;
import aitta.core.version.ContextTokens;
import aitta.core.version.ContextTokens.InvalidContextException;
import aitta.core.version.Precondition;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.syntax.EntityTags;

/**
 * Versions that a write supersedes, and its precondition.
 *
 * @param precondition null for none
 */
record WriteConditions(Supersedes supersedes, Precondition precondition) {
  /** Conditions of an increment, which takes neither a context nor a precondition. */
  static final WriteConditions ADDITION = new WriteConditions(Supersedes.Increment.INSTANCE, null);

  /** Conditions of a touch: the object must exist. */
  static final WriteConditions TOUCH =
      new WriteConditions(Supersedes.AllKnown.INSTANCE, Precondition.SomethingLive.INSTANCE);

  private static final WriteConditions NONE =
      new WriteConditions(Supersedes.AllKnown.INSTANCE, null);

  static WriteConditions of(ApiCall call, Key key, ContextTokens tokens) throws Refusal {
    if (call.ifUnmodifiedSince() != null) {
      throw Refusal.invalid(
          "header If-Unmodified-Since is not supported on writes, since clocks don't order them;"
              + " use If-Match with the ETag");
    }
    return of(call.context(), call.ifMatch(), call.ifNoneMatch(), key, tokens);
  }

  /**
   * Reads the conditions of a write.
   *
   * @param context value of {@code Aitta-Context}; null where not given, as are the others
   */
  static WriteConditions of(
      String context, String ifMatch, String ifNoneMatch, Key key, ContextTokens tokens)
      throws Refusal {
    Precondition precondition = precondition(ifMatch, ifNoneMatch);
    if (context == null) {
      return precondition == null
          ? NONE
          : new WriteConditions(Supersedes.AllKnown.INSTANCE, precondition);
    }
    if (precondition != null) {
      throw Refusal.invalid(
          "header Aitta-Context doesn't go together with If-Match or If-None-Match: send one of"
              + " them");
    }
    return new WriteConditions(supersedes(context, key, tokens), null);
  }

  private static Supersedes supersedes(String context, Key key, ContextTokens tokens)
      throws Refusal {
    if (context.isEmpty() || context.equals("none")) {
      return Supersedes.Nothing.INSTANCE;
    }
    try {
      return new Supersedes.Exactly(tokens.decode(key, context));
    } catch (InvalidContextException e) {
      throw invalidContext(e.getMessage());
    }
  }

  /**
   * Refusal of a context token.
   *
   * @param what completes "the context …"
   */
  static Refusal invalidContext(String what) {
    return Refusal.invalid(
        "header Aitta-Context: the context "
            + what
            + "; send the context of an answer about this key, or none");
  }

  private static Precondition precondition(String ifMatch, String ifNoneMatch) throws Refusal {
    if (ifMatch != null && ifNoneMatch != null) {
      throw Refusal.invalid(
          "headers If-Match and If-None-Match don't go together: send one of them");
    }
    if (ifMatch != null) {
      EntityTags tags = EntityTags.parse("If-Match", ifMatch);
      return tags.any()
          ? Precondition.SomethingLive.INSTANCE
          : new Precondition.Matches(tags.strong());
    }
    if (ifNoneMatch != null) {
      EntityTags tags = EntityTags.parse("If-None-Match", ifNoneMatch);
      return tags.any()
          ? Precondition.NothingLive.INSTANCE
          : new Precondition.MatchesNone(tags.all());
    }
    return null;
  }
}
