package aitta.server.frontend.http.object;

import aitta.core.version.ClientView;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.HttpDates;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.syntax.EntityTags;
import org.jspecify.annotations.Nullable;

/**
 * The conditional request headers of a read (RFC 9110, sections 13.1 and 13.2.2). A date condition
 * is ignored if it is malformed or if the key has siblings.
 */
record ReadConditions(
    @Nullable EntityTags ifMatch,
    @Nullable EntityTags ifNoneMatch,
    @Nullable Long ifModifiedSince,
    @Nullable Long ifUnmodifiedSince) {

  enum Verdict {
    SEND,
    NOT_MODIFIED,
    FAILED
  }

  static ReadConditions of(ApiCall call) throws Refusal {
    return new ReadConditions(
        tags("If-Match", call.ifMatch()),
        tags("If-None-Match", call.ifNoneMatch()),
        call.ifModifiedSince() == null ? null : HttpDates.parse(call.ifModifiedSince()),
        call.ifUnmodifiedSince() == null ? null : HttpDates.parse(call.ifUnmodifiedSince()));
  }

  private static @Nullable EntityTags tags(String header, @Nullable String value) throws Refusal {
    return value == null ? null : EntityTags.parse(header, value);
  }

  /** Evaluates the preconditions for the versions that the client would see. */
  Verdict evaluate(ClientView view, long nowMillis) {
    long modified = view instanceof ClientView.One one ? lastModified(one, nowMillis) : -1;
    return evaluate(ifMatch == null && ifNoneMatch == null ? null : view.currentEtag(), modified);
  }

  /**
   * Evaluates the preconditions for a map, set, sorted set, list or stream. Such an object has
   * neither an ETag nor a modification time.
   */
  Verdict evaluateForCollection() {
    return evaluate("", -1);
  }

  private Verdict evaluate(@Nullable String etag, long modified) {
    if (ifMatch != null) {
      if (!ifMatch.hasStrongly(etag)) {
        return Verdict.FAILED;
      }
    } else if (ifUnmodifiedSince != null && modified > ifUnmodifiedSince) {
      return Verdict.FAILED;
    }
    if (ifNoneMatch != null) {
      return ifNoneMatch.hasWeakly(etag) ? Verdict.NOT_MODIFIED : Verdict.SEND;
    }
    boolean unchanged = ifModifiedSince != null && modified >= 0 && modified <= ifModifiedSince;
    return unchanged ? Verdict.NOT_MODIFIED : Verdict.SEND;
  }

  /**
   * Returns the modification time as the Last-Modified header reports it: truncated to seconds and
   * never in the future.
   */
  private static long lastModified(ClientView.One one, long nowMillis) {
    return Math.min(one.version().lastModifiedMillis(), nowMillis) / 1000 * 1000;
  }
}
