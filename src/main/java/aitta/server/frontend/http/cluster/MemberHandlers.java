package aitta.server.frontend.http.cluster;

import aitta.api.ClusterReport;
import aitta.api.ProblemType;
import aitta.server.cluster.request.NodeReply;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.syntax.PercentText;
import aitta.server.frontend.http.syntax.Query;
import aitta.server.store.admin.Administration;
import aitta.server.store.admin.MemberOutcome;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Handles the membership changes {@code /v1/cluster/nodes/{id}/leave} and {@code
 * /v1/cluster/nodes/{id}/remove}, the end of an upgrade, and the check {@code
 * /v1/cluster/nodes/{id}/ok-to-stop}.
 */
public record MemberHandlers(Administration admin, StoreCall storeCall) {
  private static final List<String> PARAMETERS = List.of("force", "dry-run");

  /**
   * The timeout of a membership request. It is long enough for this node to notify the other nodes
   * before it responds, which includes a short wait for unreachable nodes.
   */
  static final Duration TIMEOUT = Duration.ofSeconds(8);

  /** Makes a node hand off its data and stop. */
  public CompletionStage<HttpResponse> leave(ApiCall call, String encodedId) throws Refusal {
    return change(call, encodedId, admin::leave);
  }

  /** Removes a dead node. */
  public CompletionStage<HttpResponse> remove(ApiCall call, String encodedId) throws Refusal {
    return change(call, encodedId, admin::remove);
  }

  /** Checks whether the cluster can do without a node. */
  public CompletionStage<HttpResponse> okToStop(ApiCall call, String encodedId) throws Refusal {
    call.query(List.of());
    String id = new String(PercentText.decodePath(encodedId), StandardCharsets.UTF_8);
    String unknown = "there is no node '" + Refusal.truncate(id) + "'";
    return storeCall.run(
        TIMEOUT,
        () -> admin.okToStop(id),
        reply ->
            Responses.of(
                reply,
                report ->
                    report == null
                        ? Problems.response(ProblemType.NOT_FOUND, unknown)
                        : Responses.ok(report)));
  }

  /** Raises the feature level, if every member supports the newest one. */
  public CompletionStage<HttpResponse> finalizeUpgrade(ApiCall call) throws Refusal {
    call.query(List.of());
    return storeCall.run(
        TIMEOUT, admin::finalizeUpgrade, reply -> Responses.of(reply, MemberHandlers::finalized));
  }

  private static HttpResponse finalized(ClusterReport.Upgrade upgrade) {
    return upgrade.waitingFor().isEmpty()
        ? Responses.ok(upgrade)
        : Problems.response(
            ProblemType.MEMBERSHIP_CONFLICT,
            "every node must be reachable and run the new release; first start or upgrade "
                + String.join(", ", upgrade.waitingFor()));
  }

  private interface Change {
    CompletionStage<NodeReply<MemberOutcome>> begin(String node, boolean force, boolean dryRun);
  }

  private CompletionStage<HttpResponse> change(ApiCall call, String encodedId, Change change)
      throws Refusal {
    Query query = call.query(PARAMETERS);
    boolean force = query.flag("force", false);
    boolean dryRun = query.flag("dry-run", false);
    String id = new String(PercentText.decodePath(encodedId), StandardCharsets.UTF_8);
    return storeCall.run(
        TIMEOUT,
        () -> change.begin(id, force, dryRun),
        reply -> Responses.of(reply, MemberHandlers::answer));
  }

  private static HttpResponse answer(MemberOutcome outcome) {
    if (outcome instanceof MemberOutcome.Planned planned) {
      return Responses.ok(planned.plan());
    } else if (outcome instanceof MemberOutcome.Unknown unknown) {
      return Problems.response(ProblemType.NOT_FOUND, unknown.detail());
    } else if (outcome instanceof MemberOutcome.Conflict conflict) {
      return Problems.response(ProblemType.MEMBERSHIP_CONFLICT, conflict.detail());
    }
    List<HttpHeader> headers = Responses.headersWith("Location", "/v1/cluster");
    return Responses.empty(202, headers);
  }
}
