package aitta.server.frontend.http.cluster;

import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.api.Problem;
import aitta.api.ProblemType;
import aitta.api.RestoreReport;
import aitta.api.text.BackupName;
import aitta.core.codec.MalformedException;
import aitta.server.backup.full.BackupCoordinator.Started;
import aitta.server.backup.restore.RestoreBatch;
import aitta.server.backup.restore.RestoreIntake;
import aitta.server.cluster.settings.RuntimeSetting;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.syntax.PercentText;
import aitta.server.store.admin.Administration;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.jspecify.annotations.Nullable;

/**
 * Handles {@code /v1/cluster/backup} and {@code /v1/cluster/backup/{name}}, which start and list
 * backups and report their progress, and {@code /v1/cluster/restore}, which restores one batch of
 * backup data per request.
 */
public record BackupHandlers(Administration admin, BodyReader bodies, StoreCall storeCall) {
  private static final List<String> FIELDS = List.of("name", "every", "keep", "stop");
  private static final int MAX_BODY = 4 * 1024;
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  public CompletionStage<HttpResponse> start(ApiCall call) throws Refusal {
    call.query(List.of());
    return bodies.readJson(
        call,
        MAX_BODY,
        body -> storeCall.run(TIMEOUT, action(nameIn(body), body), response -> response));
  }

  /** Validates the body of {@code POST /v1/cluster/backup}, and returns what it asks for. */
  private Supplier<CompletionStage<HttpResponse>> action(String name, JsonNode body)
      throws Refusal {
    for (var field : body.properties()) {
      if (!FIELDS.contains(field.getKey())) {
        throw Refusal.invalid(
            "field '%s' is unknown; supported fields: %s"
                .formatted(field.getKey(), String.join(", ", FIELDS)));
      }
    }
    boolean isScheduled = body.has("every") || body.has("keep");
    if (!body.has("stop")) {
      return isScheduled
          ? scheduling(name, body)
          : () -> admin.startBackup(name).thenApply(begun -> started(name, begun));
    }
    if (isScheduled || !body.path("stop").asBoolean()) {
      throw Refusal.invalid(
          "'stop' can only be true, and cannot be combined with 'every' or 'keep'");
    }
    return () -> schedule(name, null);
  }

  /** Starts or changes a continuous backup. An omitted field keeps its value. */
  private Supplier<CompletionStage<HttpResponse>> scheduling(String name, JsonNode body)
      throws Refusal {
    String setting = admin.settings().getOrDefault(RuntimeSetting.BACKUP_SCHEDULE.key(), "");
    BackupSchedule now = BackupSchedule.parse(setting);
    BackupSchedule running = now != null && now.name().equals(name) ? now : null;
    Duration every =
        running != null && !body.has("every")
            ? running.every()
            : BackupSchedule.every(body.path("every").asText());
    Duration kept = running != null ? running.keep() : BackupSchedule.DEFAULT_KEEP;
    Duration keep = body.has("keep") ? BackupSchedule.keep(body.path("keep").asText()) : kept;
    if (every == null || keep == null || keep.compareTo(every) < 0) {
      throw Refusal.invalid(
          "'every' must be a duration from 1s to 1d, and is required to start a continuous backup;"
              + " 'keep' must be at least as long as 'every', and at most 3650d");
    }
    BackupSchedule schedule = new BackupSchedule(name, every, keep);
    if (running != null || body.has("keep")) {
      return () -> schedule(name, schedule);
    }
    // The retention of a stopped backup is not recorded, and the default could delete its history.
    return () ->
        admin
            .backup(name)
            .thenCompose(old ->
                old == null
                    ? schedule(name, schedule)
                    : CompletableFuture.completedStage(refusalWithoutKeep(old)));
  }

  /**
   * Explains why a backup cannot be treated as new: it has files, or a node cannot rule that out.
   */
  private static HttpResponse refusalWithoutKeep(BackupReport old) {
    String advice = "say with 'keep' (--keep) how much history to keep";
    for (BackupReport.Node node : old.nodes()) {
      if (old.state() == BackupReport.State.FAILED && node.state() == BackupReport.State.FAILED) {
        return Problems.response(
            ProblemType.BACKUP_FAILED,
            "node %s reports: %s. To schedule it anyway, %s"
                .formatted(node.node(), node.detail(), advice));
      }
    }
    return Problems.response(
        ProblemType.BACKUP_CONFLICT,
        "backup '%s' may already have files; %s".formatted(old.name(), advice));
  }

  private CompletionStage<HttpResponse> schedule(String name, @Nullable BackupSchedule schedule) {
    return admin.schedule(name, schedule).thenApply(begun -> started(name, begun));
  }

  private static String nameIn(JsonNode body) throws Refusal {
    JsonNode name = body.get("name");
    if (name == null || !name.isTextual() || !BackupName.isLegal(name.textValue())) {
      throw Refusal.invalid("field 'name' is required and must be " + BackupName.RULE);
    }
    return name.textValue();
  }

  private static HttpResponse started(String name, Started begun) {
    if (begun.conflict() != null) {
      return Problems.response(ProblemType.BACKUP_CONFLICT, begun.conflict());
    }
    List<HttpHeader> headers = Responses.headersWith("Location", "/v1/cluster/backup/" + name);
    return Responses.json(202, headers, Objects.requireNonNull(begun.report()));
  }

  /** Lists the most recent backups. */
  public CompletionStage<HttpResponse> list(ApiCall call) throws Refusal {
    call.query(List.of());
    return storeCall.run(TIMEOUT, admin::backups, Responses::ok);
  }

  /** Reports the progress of a backup. */
  public CompletionStage<HttpResponse> report(ApiCall call, String encodedName) throws Refusal {
    call.query(List.of());
    String name = new String(PercentText.decodePath(encodedName), StandardCharsets.ISO_8859_1);
    if (!BackupName.isLegal(name)) {
      throw Refusal.invalid("the name of a backup must be " + BackupName.RULE);
    }
    String unknown = "no reachable node has a backup named '" + name + "'";
    return storeCall.run(
        TIMEOUT, () -> admin.backup(name), report -> Responses.found(report, unknown));
  }

  public CompletionStage<HttpResponse> restore(ApiCall call) throws Refusal {
    boolean merge = call.query(List.of("merge")).flag("merge", false);
    return bodies.readThen(
        call,
        RestoreBatch.MAX_BYTES,
        bytes -> {
          RestoreBatch batch = batchIn(bytes);
          return storeCall.run(
              TIMEOUT, () -> admin.restore(batch, merge), BackupHandlers::restored);
        });
  }

  private static RestoreBatch batchIn(byte[] bytes) throws Refusal {
    try {
      return RestoreBatch.decode(bytes);
    } catch (MalformedException e) {
      throw Refusal.invalid(
          "the body is not a restore batch in this version's format: "
              + e.getMessage()
              + ". To move data from a build with another format, use 'aitta export' there and"
              + " 'aitta import' here");
    }
  }

  private static HttpResponse restored(RestoreIntake.Outcome outcome) {
    if (outcome instanceof RestoreIntake.Outcome.StrongBucketRequired refused) {
      return Problems.response(ProblemType.STRONG_BUCKET_REQUIRED, refused.detail());
    }
    if (outcome instanceof RestoreIntake.Outcome.QuorumNotMet failed) {
      String detail = failed.detail() + "; retry the request";
      return Problems.response(
          new Refusal(Problem.quorumNotMet(failed.required(), failed.received(), detail)));
    }
    return outcome instanceof RestoreIntake.Outcome.Failed failed
        ? Problems.response(Problems.notReady(failed.detail()))
        : Responses.ok(new RestoreReport(((RestoreIntake.Outcome.Done) outcome).covered()));
  }
}
