package aitta.server.frontend.http.cluster;

import aitta.api.ProblemType;
import aitta.core.model.BucketScope;
import aitta.core.model.RedisBuckets;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.syntax.PercentText;
import aitta.server.store.admin.Administration;
import aitta.server.store.admin.QuotaOutcome;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Handles {@code /v1/cluster/quotas}, which lists, sets and removes quotas. */
public record QuotaHandlers(Administration admin, BodyReader bodies, StoreCall storeCall) {
  private static final int MAX_BODY = 1024;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  public CompletionStage<HttpResponse> list(ApiCall call) throws Refusal {
    call.query(List.of());
    return CompletableFuture.completedFuture(
        Responses.ok(admin.quotas(Objects.requireNonNull(call.principal()))));
  }

  public CompletionStage<HttpResponse> set(ApiCall call, String encodedScope) throws Refusal {
    call.query(List.of());
    BucketScope scope = scope(encodedScope);
    if (scope.kind() == BucketScope.Kind.PREFIX && RedisBuckets.isDatabase(scope.name())) {
      throw Refusal.invalid("a Redis database cannot be a prefix; write bucket=" + scope.name());
    }
    return bodies.readJson(call, MAX_BODY, body -> change(scope, OptionalLong.of(limit(body))));
  }

  public CompletionStage<HttpResponse> remove(ApiCall call, String encodedScope) throws Refusal {
    call.query(List.of());
    return change(scope(encodedScope), OptionalLong.empty());
  }

  private CompletionStage<HttpResponse> change(BucketScope scope, OptionalLong limitBytes) {
    return storeCall.run(
        TIMEOUT, () -> admin.changeQuota(scope, limitBytes), QuotaHandlers::response);
  }

  private static HttpResponse response(QuotaOutcome outcome) {
    return switch (outcome) {
      case CHANGED -> Responses.empty(204);
      case NEEDS_UPGRADE ->
          Problems.response(
              ProblemType.MEMBERSHIP_CONFLICT,
              "quotas need feature level 5, because older nodes would ignore them; upgrade all"
                  + " nodes and run `aitta finalize` first");
    };
  }

  private static BucketScope scope(String encoded) throws Refusal {
    String text = new String(PercentText.decodePath(encoded), StandardCharsets.UTF_8);
    try {
      return BucketScope.parse(text);
    } catch (IllegalArgumentException e) {
      throw Refusal.invalid(
          "quota '%s' is invalid: %s".formatted(Refusal.truncate(text), e.getMessage()));
    }
  }

  private static long limit(JsonNode body) throws Refusal {
    JsonNode limit = body.path("limitBytes");
    boolean isNumber = limit.isIntegralNumber() && limit.canConvertToLong();
    if (body.size() != 1 || !isNumber || limit.longValue() < 0) {
      throw Refusal.invalid(
          "the body must have only the field limitBytes, with an integer of at least 0");
    }
    return limit.longValue();
  }
}
