package aitta.server.cluster.settings;

import aitta.server.support.config.TimeFactor;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** Reads and changes the runtime settings of the cluster from outside an actor. Thread-safe. */
public record SettingsClient(
    RuntimeSettings current,
    ActorRef<SettingsKeeper.Command> keeper,
    Scheduler scheduler,
    TimeFactor timeFactor) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Changes settings durably on all nodes.
   *
   * @param changes validated values; an empty value removes an override
   * @return the settings in effect after the change; the stage fails with {@link
   *     TooManySettingsException} if too many settings have been changed
   */
  public CompletionStage<Map<String, String>> change(Map<String, String> changes) {
    return AskPattern.<SettingsKeeper.Command, Map<String, String>>askWithStatus(
            keeper,
            replyTo -> new SettingsKeeper.Change(SettingsTable.NODES, changes, replyTo),
            timeFactor.dilate(TIMEOUT),
            scheduler)
        .thenApply(changed -> current.values());
  }
}
