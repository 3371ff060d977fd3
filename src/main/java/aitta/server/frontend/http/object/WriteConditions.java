package aitta.server.frontend.http.object;

import aitta.core.model.Key;
import aitta.core.request.Request.Supersedes;
import aitta.core.version.ContextTokens;
import aitta.core.version.ContextTokens.InvalidContextException;
import aitta.core.version.Precondition;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.syntax.EntityTags;
import org.jspecify.annotations.Nullable;

/** Specifies which versions a write supersedes and under which precondition it is applied. */
record WriteConditions(Supersedes supersedes, @Nullable Precondition precondition) {
  /** Conditions of an increment, which takes neither a context nor a precondition. */
  static final WriteConditions INCREMENT = new WriteConditions(Supersedes.Increment.INSTANCE, null);

  /** The conditions of a touch (a TTL update), which requires the object to exist. */
  static final WriteConditions TOUCH =
      new WriteConditions(Supersedes.AllKnown.INSTANCE, Precondition.SomethingLive.INSTANCE);

  static WriteConditions of(ApiCall call, Key key, ContextTokens tokens) throws Refusal {
    if (call.ifUnmodifiedSince() != null) {
      throw Refusal.invalid(
          "header If-Unmodified-Since is not supported on writes, because writes are"
              + " not ordered by wall-clock time; use If-Match with the ETag");
    }
    return of(call.context(), call.ifMatch(), call.ifNoneMatch(), key, tokens);
  }

  /**
   * Parses the conditions of a write from the values of {@code Aitta-Context}, {@code If-Match} and
   * {@code If-None-Match}. Each value is null if the header is absent.
   */
  static WriteConditions of(
      @Nullable String context,
      @Nullable String ifMatch,
      @Nullable String ifNoneMatch,
      Key key,
      ContextTokens tokens)
      throws Refusal {
    Precondition precondition = precondition(ifMatch, ifNoneMatch);
    if (context == null) {
      return new WriteConditions(Supersedes.AllKnown.INSTANCE, precondition);
    }
    if (precondition != null) {
      throw Refusal.invalid(
          "header Aitta-Context cannot be combined with If-Match or If-None-Match;"
              + " send only one of them");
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
      throw invalidContext(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Returns the 400 error for an invalid context token.
   *
   * @param what a description of the problem, such as "the context is truncated"
   */
  static Refusal invalidContext(String what) {
    return Refusal.invalid(
        "header Aitta-Context: "
            + what
            + "; send the Aitta-Context from an earlier response for this key, or omit the"
            + " header");
  }

  private static @Nullable Precondition precondition(
      @Nullable String ifMatch, @Nullable String ifNoneMatch) throws Refusal {
    if (ifMatch != null && ifNoneMatch != null) {
      throw Refusal.invalid(
          "headers If-Match and If-None-Match are mutually exclusive; send only one of" + " them");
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
