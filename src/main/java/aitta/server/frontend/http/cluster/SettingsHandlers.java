package aitta.server.frontend.http.cluster;

import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.store.admin.Administration;
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * Handles {@code /v1/cluster/settings}, which reads and updates the cluster-wide runtime settings.
 */
public record SettingsHandlers(Administration admin, BodyReader bodies, StoreCall storeCall) {
  private static final int MAX_BODY = 16 * 1024;
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  public CompletionStage<HttpResponse> read(ApiCall call) throws Refusal {
    call.query(List.of());
    return CompletableFuture.completedFuture(shown(admin.settings()));
  }

  public CompletionStage<HttpResponse> update(ApiCall call) throws Refusal {
    call.query(List.of());
    return bodies.readJson(
        call,
        MAX_BODY,
        body -> {
          Map<String, String> changes = changes(body);
          return storeCall.run(
              TIMEOUT, () -> admin.changeSettings(changes), SettingsHandlers::shown);
        });
  }

  private static HttpResponse shown(Map<String, String> values) {
    Map<String, Object> document = new TreeMap<>();
    values.forEach((key, value) ->
        document.put(key, RuntimeSetting.isNumber(key) ? (Object) Integer.valueOf(value) : value));
    return Responses.ok(document);
  }

  /**
   * Parses and validates the requested changes. A JSON null becomes an empty string, which removes
   * the override so that each node uses its own configuration again.
   */
  private static Map<String, String> changes(JsonNode body) throws Refusal {
    Map<String, String> changes = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> field : body.properties()) {
      String key = field.getKey();
      JsonNode value = field.getValue();
      if (!RuntimeSetting.isKnown(key)) {
        throw Refusal.invalid(
            "setting '%s' is unknown; supported settings: %s"
                .formatted(Refusal.truncate(key), String.join(", ", RuntimeSetting.keys())));
      }
      boolean isForm = RuntimeSetting.isNumber(key) ? value.isIntegralNumber() : value.isTextual();
      String wrong = RuntimeSetting.validationError(key, isForm ? value.asText() : "");
      if (!value.isNull() && wrong != null) {
        throw Refusal.invalid("setting '" + key + "' must be null or " + wrong);
      }
      changes.put(key, value.isNull() ? "" : value.asText());
    }
    return changes;
  }
}
