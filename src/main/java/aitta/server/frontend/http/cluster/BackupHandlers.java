package aitta.server.frontend.http.cluster;

import aitta.api.BackupName;
import aitta.api.BackupReport;
import aitta.api.BackupSchedule;
import aitta.api.Problem;
import aitta.api.ProblemType;
import aitta.api.RestoreReport;
import aitta.core.codec.MalformedException;
import aitta.server.frontend.http.limit.StoreCall;
import aitta.server.frontend.http.request.ApiCall;
import aitta.server.frontend.http.request.BodyReader;
import aitta.server.frontend.http.request.JsonBodies;
import aitta.server.frontend.http.response.Problems;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.syntax.PercentText;
import aitta.server.store.admin.Administration;
import aitta.server.store.backup.full.BackupCoordinator;
import aitta.server.store.backup.restore.RestoreBatch;
import aitta.server.store.backup.restore.RestoreIntake;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpResponse;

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
    JsonBodies.checkType(call);
    return bodies.readThen(
        call,
        MAX_BODY,
        bytes -> {
          BackupRequest wanted = wanted(JsonBodies.object(bytes));
          return storeCall.run(
              TIMEOUT,
              () ->
                  wanted.isContinuous()
                      ? admin.schedule(wanted.name(), wanted.schedule())
                      : admin.startBackup(wanted.name()),
              begun -> started(wanted.name(), begun));
        });
  }

  /**
   * The parsed body of {@code POST /v1/cluster/backup}.
   *
   * @param schedule the schedule of a continuous backup; null if the request stops a continuous
   *     backup or starts a one-time backup
   */
  private record BackupRequest(String name, boolean isContinuous, BackupSchedule schedule) {}

  private static BackupRequest wanted(JsonNode body) throws Refusal {
    for (var field : body.properties()) {
      if (!FIELDS.contains(field.getKey())) {
        throw Refusal.invalid(
            "field '"
                + field.getKey()
                + "' is unknown; supported fields: "
                + String.join(", ", FIELDS));
      }
    }
    String name = nameIn(body);
    boolean stops = body.path("stop").asBoolean();
    if (!body.has("every")) {
      if (body.has("keep") || body.has("stop") && !stops) {
        throw Refusal.invalid("'keep' needs 'every', and 'stop' can only be true");
      }
      return new BackupRequest(name, stops, null);
    }
    Duration every = BackupSchedule.every(body.path("every").asText());
    Duration keep =
        body.has("keep")
            ? BackupSchedule.keep(body.path("keep").asText())
            : BackupSchedule.DEFAULT_KEEP;
    if (body.has("stop") || every == null || keep == null) {
      throw Refusal.invalid(
          "'every' must be a duration from 1s to 1d and cannot be combined with"
              + " 'stop'; 'keep' must be a duration from 1s to 3650d");
    }
    return new BackupRequest(name, true, new BackupSchedule(name, every, keep));
  }

  private static String nameIn(JsonNode body) throws Refusal {
    JsonNode name = body.get("name");
    if (name == null || !name.isTextual() || !BackupName.isLegal(name.textValue())) {
      throw Refusal.invalid("field 'name' is required and must be " + BackupName.RULE);
    }
    return name.textValue();
  }

  private static HttpResponse started(String name, BackupCoordinator.Started begun) {
    if (begun.conflict() != null) {
      return Problems.response(ProblemType.BACKUP_CONFLICT, begun.conflict());
    }
    List<HttpHeader> headers = Responses.headersWith("Location", "/v1/cluster/backup/" + name);
    return Responses.json(202, headers, begun.report());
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
    return storeCall.run(TIMEOUT, () -> admin.backup(name), report -> shown(name, report));
  }

  private static HttpResponse shown(String name, BackupReport report) {
    return report == null
        ? Problems.response(
            ProblemType.NOT_FOUND, "no reachable node has a backup named '" + name + "'")
        : Responses.ok(report);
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
