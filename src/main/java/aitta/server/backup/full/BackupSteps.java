package aitta.server.backup.full;

import aitta.api.BackupReport;
import aitta.api.text.BackupName;
import aitta.core.model.ExplainedFailure;
import aitta.server.cluster.control.Topic;
import aitta.server.support.config.TimeLimits;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.time.Duration;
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
  /** What a step does. Each action has its own topic. */
  public enum Action {
    PREPARE("backup-prepare"),
    FIRST_CHECKPOINT("backup-first"),
    SECOND_CHECKPOINT("backup-second"),
    STILL_RUNNING("backup-goes-on"),
    ABORT("backup-abort"),
    REPORT("backup-report");

    private final String topicName;

    Action(String topicName) {
      this.topicName = topicName;
    }

    public Topic<Step, StepResponse> topic() {
      return Topic.json(topicName, Step.class, StepResponse.class);
    }
  }

  /**
   * A request to run one step of a backup.
   *
   * @param members the members of the ring; set only for the second checkpoint
   * @param missing the members whose data is missing from the backup; set only for the second
   *     checkpoint
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  public record Step(String name, @Nullable List<String> members, @Nullable List<String> missing) {}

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
  public record StepResponse(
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

  /** Runs a backup step on this node and blocks until the step has finished. */
  public static StepResponse execute(NodeBackup backup, Reports reports, Action action, Step step) {
    try {
      return BackupName.isLegal(step.name())
          ? run(backup, reports, action, step)
          : failed("the backup name is invalid");
    } catch (IOException e) {
      return failed(ExplainedFailure.explain(e));
    }
  }

  private static StepResponse run(NodeBackup backup, Reports reports, Action action, Step step)
      throws IOException {
    switch (action) {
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
      case REPORT -> {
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
  public static CompletionStage<StepResponse> inTime(
      CompletionStage<StepResponse> response,
      NodeBackup backup,
      Action action,
      Step step,
      TimeLimits limits) {
    CompletableFuture<StepResponse> result = response.toCompletableFuture();
    if (action == Action.PREPARE) {
      return orElse(result, limits.backupPrepare(), StepResponse.DONE);
    }
    return action != Action.REPORT || !BackupName.isLegal(step.name())
        ? result
        : orElse(result, limits.backupReport(), respond(backup.rememberedStatus(step.name())));
  }

  private static CompletionStage<StepResponse> orElse(
      CompletableFuture<StepResponse> response, Duration timeout, StepResponse fallback) {
    return response.completeOnTimeout(fallback, timeout.toMillis() * 3 / 4, TimeUnit.MILLISECONDS);
  }

  public static StepResponse failed(@Nullable String why) {
    return new StepResponse(null, String.valueOf(why), null, null);
  }
}
