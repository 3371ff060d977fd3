package aitta.server.store.backup.full;

import aitta.api.BackupReport;
import aitta.api.text.BackupName;
import aitta.api.text.Json;
import aitta.core.model.ExplainedFailure;
import aitta.server.support.config.TimeFactor;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Defines the requests that the coordinating node sends for each step of a backup, and executes
 * them on the receiving node.
 */
public final class BackupSteps {
  /** The control-plane topics of the requests, one per step. */
  public static final String PREPARE = "backup-prepare";

  public static final String FIRST_CHECKPOINT = "backup-first";
  public static final String SECOND_CHECKPOINT = "backup-second";
  public static final String STILL_RUNNING = "backup-goes-on";
  public static final String ABORT = "backup-abort";
  public static final String REPORT = "backup-report";
  public static final List<String> TOPICS =
      List.of(PREPARE, FIRST_CHECKPOINT, SECOND_CHECKPOINT, STILL_RUNNING, ABORT, REPORT);

  /**
   * A request to run one step of a backup.
   *
   * @param members the members of the ring; set only for the second checkpoint
   * @param missing the members whose data is missing from the backup; set only for the second
   *     checkpoint
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Step(String name, @Nullable List<String> members, @Nullable List<String> missing) {}

  /**
   * A node's response to a backup step. All fields are null if the step succeeded.
   *
   * @param conflict the reason why another backup prevents this backup
   * @param report the node's progress, in response to a report request; null if the node does not
   *     know the backup
   * @param members the members of the ring at the time of the backup; set only with the report of a
   *     finished one-time backup
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record StepResponse(
      @Nullable String conflict,
      @Nullable String failure,
      BackupReport.@Nullable Node report,
      @Nullable List<String> members) {
    static final StepResponse DONE = new StepResponse(null, null, null, null);
  }

  private BackupSteps() {}

  /** Looks up this node's progress in a backup. */
  public interface Reports {
    /**
     * Returns this node's progress in the named backup, or null if this node does not know the
     * backup.
     */
    NodeBackup.@Nullable Status of(String backup) throws IOException;
  }

  /**
   * Runs a backup step on this node and blocks until the step has finished.
   *
   * @return the response as JSON
   */
  public static String execute(NodeBackup backup, Reports reports, String topic, String document) {
    StepResponse answer;
    try {
      Step step = read(document, Step.class);
      answer =
          BackupName.isLegal(step.name())
              ? run(backup, reports, topic, step)
              : failed("the backup name is invalid");
    } catch (IOException e) {
      answer = failed(ExplainedFailure.explain(e));
    }
    return Json.text(answer);
  }

  private static StepResponse run(NodeBackup backup, Reports reports, String topic, Step step)
      throws IOException {
    switch (topic) {
      case PREPARE -> {
        return new StepResponse(backup.prepare(step.name()), null, null, null);
      }
      case FIRST_CHECKPOINT -> backup.firstCheckpoint(step.name());
      case SECOND_CHECKPOINT ->
          backup.secondCheckpoint(
              step.name(),
              Objects.requireNonNull(step.members()),
              Objects.requireNonNull(step.missing()));
      case STILL_RUNNING -> backup.keepWaiting(step.name());
      case ABORT -> backup.abort(step.name(), "the coordinating node aborted the backup");
      default -> {
        return respond(reports.of(step.name()));
      }
    }
    return StepResponse.DONE;
  }

  private static StepResponse respond(NodeBackup.@Nullable Status status) {
    return status == null
        ? StepResponse.DONE
        : new StepResponse(
            null, null, status.report(), status.members().isEmpty() ? null : status.members());
  }

  /**
   * Makes sure that a slow storage does not make this node look unreachable. If a step that the
   * coordinating node waits for only briefly takes too long, the node responds from memory.
   *
   * @param response the pending result of {@link #execute}
   */
  public static CompletionStage<String> inTime(
      CompletionStage<String> response,
      NodeBackup backup,
      String topic,
      String document,
      TimeFactor factor) {
    CompletableFuture<String> result = response.toCompletableFuture();
    if (topic.equals(PREPARE)) {
      return orElse(result, BackupCoordinator.PREPARE_MILLIS * factor.value(), StepResponse.DONE);
    }
    Step step = topic.equals(REPORT) ? Json.parse(document, Step.class) : null;
    return step == null || !BackupName.isLegal(step.name())
        ? result
        : orElse(
            result,
            BackupCoordinator.REPORT_MILLIS * factor.value(),
            respond(backup.rememberedStatus(step.name())));
  }

  private static CompletionStage<String> orElse(
      CompletableFuture<String> response, int requestMillis, StepResponse fallback) {
    return response.completeOnTimeout(
        Json.text(fallback), requestMillis * 3L / 4, TimeUnit.MILLISECONDS);
  }

  /** Returns the failure response of a node that has not finished loading its data. */
  public static String starting() {
    return Json.text(failed("the node is still starting; try again in a moment"));
  }

  static StepResponse failed(@Nullable String why) {
    return new StepResponse(null, String.valueOf(why), null, null);
  }

  public static <T> T read(String document, Class<T> type) throws IOException {
    try {
      return Json.MAPPER.readValue(document, type);
    } catch (JsonProcessingException e) {
      throw new IOException(
          "the backup request or response is not valid JSON: " + e.getMessage(), e);
    }
  }
}
