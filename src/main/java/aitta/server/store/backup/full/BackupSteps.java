package aitta.server.store.backup.full;

import aitta.api.BackupName;
import aitta.api.BackupReport;
import aitta.api.Json;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import java.io.IOException;
import java.util.List;

/** Steps of a backup, as messages from the coordinating node to all nodes, and their execution. */
public final class BackupSteps {
  /** Topics of the messages. */
  public static final String PREPARE = "backup-prepare";

  public static final String FIRST_CHECKPOINT = "backup-first";
  public static final String SECOND_CHECKPOINT = "backup-second";
  public static final String STILL_RUNNING = "backup-goes-on";
  public static final String ABORT = "backup-abort";
  public static final String REPORT = "backup-report";
  public static final List<String> TOPICS =
      List.of(PREPARE, FIRST_CHECKPOINT, SECOND_CHECKPOINT, STILL_RUNNING, ABORT, REPORT);

  /**
   * Request for a step.
   *
   * @param members nodes of the ring; null except for the second checkpoint
   * @param missing nodes without a share; null except for the second checkpoint
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Step(String name, List<String> members, List<String> missing) {}

  /**
   * Result of a step; all fields are null on success.
   *
   * @param conflict reason why another backup prevents this one
   * @param report state of the node's share, if asked for; null if there is none
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Answer(String conflict, String failure, BackupReport.Node report) {
    static final Answer DONE = new Answer(null, null, null);
  }

  private BackupSteps() {}

  /** Finds this node's share of a backup. */
  public interface Reports {
    /** Returns null if there is none. */
    BackupReport.Node of(String backup) throws IOException;
  }

  /**
   * Runs a step on this node. Blocks.
   *
   * @return result in JSON
   */
  public static String answer(NodeBackup backup, Reports reports, String topic, String document) {
    Answer answer;
    try {
      Step step = read(document, Step.class);
      answer =
          BackupName.isLegal(step.name())
              ? run(backup, reports, topic, step)
              : failed("illegal name of a backup");
    } catch (IOException e) {
      answer = failed(e.getMessage());
    }
    return Json.text(answer);
  }

  private static Answer run(NodeBackup backup, Reports reports, String topic, Step step)
      throws IOException {
    switch (topic) {
      case PREPARE -> {
        return new Answer(backup.prepare(step.name()), null, null);
      }
      case FIRST_CHECKPOINT -> backup.firstCheckpoint(step.name());
      case SECOND_CHECKPOINT ->
          backup.secondCheckpoint(step.name(), step.members(), step.missing());
      case STILL_RUNNING -> backup.keepWaiting(step.name());
      case ABORT -> backup.abort(step.name(), "the coordinating node gave it up");
      default -> {
        return new Answer(null, null, reports.of(step.name()));
      }
    }
    return Answer.DONE;
  }

  /** Answer of a node that has not read all of its data yet. */
  public static String starting() {
    return Json.text(failed("it is still starting; try again in a moment"));
  }

  static Answer failed(String why) {
    return new Answer(null, String.valueOf(why), null);
  }

  public static <T> T read(String document, Class<T> type) throws IOException {
    try {
      return Json.MAPPER.readValue(document, type);
    } catch (JsonProcessingException e) {
      throw new IOException("unreadable message: " + e.getMessage(), e);
    }
  }
}
