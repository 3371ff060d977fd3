package aitta.server.frontend.http.request;

import aitta.api.ProblemType;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.settings.ServerNames;
import aitta.server.frontend.http.syntax.PercentText;
import aitta.server.support.security.Access;
import aitta.server.support.security.AuditEvent;
import aitta.server.support.security.AuditSink;
import aitta.server.support.security.Principal;
import aitta.server.support.security.Protection;
import aitta.server.support.security.RequiredAccess;
import aitta.server.support.security.Role;
import aitta.server.support.security.TokenTable;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/**
 * Checks access before anything of a request's body is read, by the rules of {@link
 * aitta.server.support.security}. While access control is off everybody is {@link
 * Principal#ANYONE}, but for web pages of other servers.
 */
public final class AccessGuard {
  private static final String SCHEME = "bearer ";
  private static final HttpHeader ASK =
      RawHeader.create("WWW-Authenticate", "Bearer realm=\"aitta\"");
  private static final HttpHeader ASK_AGAIN =
      RawHeader.create("WWW-Authenticate", "Bearer realm=\"aitta\", error=\"invalid_token\"");

  private final Supplier<TokenTable> tokens; // null while access control is off
  private final AuditSink audit;
  private final ServerNames names;
  private volatile String knownHost; // last one that was admitted; nearly all requests have it

  public AccessGuard(Protection protection, ServerNames names) {
    this.tokens = protection.tokens();
    this.audit = protection.audit();
    this.names = names;
  }

  /** Admits any client with a valid token. */
  public void admitAnybody(ApiCall call) throws Refusal {
    admit(call, RequiredAccess.Plain.ANY_TOKEN, null);
  }

  /**
   * Admits a client whose token allows the request.
   *
   * @param encodedBucket of the path; null where it names none
   */
  public void admit(ApiCall call, RequiredAccess need, String encodedBucket) throws Refusal {
    call.isAdministration(need.isAdministration());
    if (tokens == null) {
      call.by(Principal.ANYONE);
    }
    if (need == RequiredAccess.Plain.OPEN) {
      return;
    }
    if (tokens == null) {
      checkNames(call.host(), call.origin());
      return;
    }
    Principal principal = principal(call);
    call.by(principal);
    if (principal == null) {
      throw unauthenticated(call);
    }
    // An illegal bucket name is reported only to clients with a valid token.
    String bucket = encodedBucket == null ? null : PercentText.bucket(encodedBucket);
    if (Access.decide(principal, need, bucket) != Access.ALLOWED) {
      throw forbidden(principal, need, bucket);
    }
  }

  /** Tokens that are valid now: the same object as long as they do not change. */
  public TokenTable tokens() {
    return tokens == null ? null : tokens.get();
  }

  /** Whether a client that was admitted may still read a bucket. */
  public boolean mayStillRead(ApiCall call, String bucket) {
    Principal principal = tokens == null ? Principal.ANYONE : principal(call);
    return principal != null && principal.may(Role.READER, bucket);
  }

  private void checkNames(String host, String origin) throws Refusal {
    if (origin != null || host == null || !host.equals(knownHost)) {
      names.check(host, origin);
      knownHost = host;
    }
  }

  private Principal principal(ApiCall call) {
    String sent = call.authorization();
    return sent != null && sent.regionMatches(true, 0, SCHEME, 0, SCHEME.length())
        ? tokens.get().authenticate(sent.substring(SCHEME.length()).strip())
        : null;
  }

  private static Refusal unauthenticated(ApiCall call) {
    return call.authorization() == null
        ? new Refusal(
            ProblemType.UNAUTHENTICATED,
            "access control is on: send a token as Authorization: Bearer <token>; nothing was"
                + " done",
            ASK)
        : new Refusal(
            ProblemType.UNAUTHENTICATED,
            "the header Authorization has no valid token; nothing was done",
            ASK_AGAIN);
  }

  private static Refusal forbidden(Principal principal, RequiredAccess need, String bucket) {
    return need instanceof RequiredAccess.OnBucket onBucket
        ? forbidden(principal, onBucket.role(), bucket)
        : new Refusal(
            ProblemType.FORBIDDEN,
            "token '" + principal.id() + "' lacks the role admin on all buckets; nothing was done");
  }

  private static Refusal forbidden(Principal principal, Role role, String bucket) {
    return new Refusal(
        ProblemType.FORBIDDEN,
        String.format(
            "token '%s' lacks the role %s on bucket '%s'; nothing was done",
            principal.id(), role.word(), bucket));
  }

  /**
   * Judges one operation of a batch whose request was admitted.
   *
   * @throws Refusal for this operation alone; the others go on
   */
  public static void admitOperation(ApiCall call, Role role, String bucket) throws Refusal {

    if (!call.principal().may(role, bucket)) {
      call.refusedIn(bucket);
      throw forbidden(call.principal(), role, bucket);
    }
  }

  /** Writes an answered request to the audit log where it belongs there. */
  public void answered(ApiCall call, int status) {
    List<String> refused = call.refusedBuckets();
    boolean isRefused = status == 401 || status == 403 || !refused.isEmpty();
    if (!isRefused && (!call.isAdministration() || call.isRead())) {
      return;
    }
    audit.keep(
        new AuditEvent(
            Instant.now(),
            call.principal() == null ? null : call.principal().id(),
            remote(call),
            call.method(),
            call.target().path(),
            !isRefused && status < 400 ? call.target().query() : null,
            refused.isEmpty() ? status : 403,
            call.id().id(),
            refused));
  }

  private static String remote(ApiCall call) {
    return call.address().getAddress().getHostAddress() + ":" + call.address().getPort();
  }
}
