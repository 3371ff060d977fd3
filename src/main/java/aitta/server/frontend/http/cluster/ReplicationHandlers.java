package aitta.server.frontend.http.cluster;

import aitta.api.ProblemType;
import aitta.api.ReplicationReport;
import aitta.core.ring.ReplicationPlan;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.request.JsonBodies;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.store.admin.Administration;
import aitta.server.store.admin.PlanOutcome;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Handles {@code /v1/cluster/replicas}, which shows and sets the replication plan. */
public record ReplicationHandlers(Administration admin, BodyReader bodies, StoreCall storeCall) {
  private static final int MAX_BODY = 4 * 1024;

  public CompletionStage<HttpResponse> read(ApiCall call) throws Refusal {
    call.query(List.of());
    return storeCall.run(
        MemberHandlers.TIMEOUT, admin::replication, reply -> Responses.of(reply, Responses::ok));
  }

  public CompletionStage<HttpResponse> update(ApiCall call) throws Refusal {
    boolean dryRun = call.query(List.of("dry-run")).flag("dry-run", false);
    JsonBodies.checkType(call);
    return bodies.readThen(
        call,
        MAX_BODY,
        bytes -> {
          ReplicationPlan plan = planIn(JsonBodies.object(bytes));
          return storeCall.run(
              MemberHandlers.TIMEOUT,
              () -> admin.setPlan(plan, dryRun),
              reply -> Responses.of(reply, outcome -> response(outcome, dryRun)));
        });
  }

  private static ReplicationPlan planIn(JsonNode body) throws Refusal {
    if (body.size() != 1 || !body.path("plan").isTextual()) {
      throw Refusal.invalid(
          "the body must have only the string 'plan', as in {\"plan\":\"5\"} or {\"plan\":\"eu=3,us=3\"}");
    }
    try {
      return ReplicationPlan.parse(body.path("plan").textValue());
    } catch (IllegalArgumentException e) {
      throw Refusal.invalid(e.getMessage());
    }
  }

  private static HttpResponse response(PlanOutcome outcome, boolean dryRun) {
    if (outcome instanceof PlanOutcome.Refused refused) {
      return Problems.response(ProblemType.MEMBERSHIP_CONFLICT, refused.detail());
    }
    ReplicationReport report = ((PlanOutcome.Accepted) outcome).report();
    return dryRun
        ? Responses.ok(report)
        : Responses.json(202, Responses.headersWith("Location", "/v1/cluster/replicas"), report);
  }
}
