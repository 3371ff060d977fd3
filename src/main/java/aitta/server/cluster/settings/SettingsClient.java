package aitta.server.cluster.settings;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/** Reads and changes the runtime settings of the cluster from outside an actor. Thread-safe. */
public record SettingsClient(
    RuntimeSettings current, ActorRef<SettingsKeeper.Command> keeper, Scheduler scheduler) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * Changes settings on all nodes, durably.
   *
   * @param changes validated values; an empty value removes a setting
   * @return the settings then in force; fails with {@link TooManySettingsException} at the limit
   */
  public CompletionStage<Map<String, String>> change(Map<String, String> changes) {
    return AskPattern.<SettingsKeeper.Command, Map<String, String>>askWithStatus(
            keeper,
            replyTo -> new SettingsKeeper.Change(SettingsTable.NODES, changes, replyTo),
            TIMEOUT,
            scheduler)
        .thenApply(changed -> current.values());
  }
}
