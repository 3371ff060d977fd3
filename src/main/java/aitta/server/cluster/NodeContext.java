package aitta.server.cluster;

import aitta.server.cluster.membership.Membership;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.Readiness;
import aitta.server.cluster.settings.BucketRegistry;
import aitta.server.cluster.settings.RuntimeSettings;
import aitta.server.cluster.settings.SettingsKeeper;
import aitta.server.cluster.settings.SettingsTable;
import aitta.server.cluster.settings.TooManySettingsException;
import aitta.server.support.config.Settings;
import aitta.server.support.config.TimeLimits;
import aitta.server.support.memory.Accounts;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/**
 * Gives the components of a running node access to its configuration and cluster state. This class
 * is thread-safe.
 *
 * @param accounts the memory from which all work on this node draws
 * @param view supplies the latest view of the cluster; cheap to call
 * @param readiness supplies whether the node serves requests and, if not, why
 * @param runtimeSettings the settings that may change while the node runs
 * @param settingsKeeper the actor that changes bucket properties and runtime settings
 * @param membership the actor that accepts {@link Membership.Watch} to subscribe to views, and
 *     {@link Membership.Terminate} if the node cannot continue
 * @param keeper the actor that changes the ring
 */
public record NodeContext(
    Settings settings,
    Accounts accounts,
    DataDirectory directory,
    Supplier<ClusterView> view,
    Supplier<Readiness> readiness,
    BucketRegistry buckets,
    RuntimeSettings runtimeSettings,
    ActorRef<SettingsKeeper.Command> settingsKeeper,
    ActorRef<Membership.Command> membership,
    ActorRef<RingKeeper.Command> keeper) {

  public TimeLimits timeLimits() {
    return settings.request().timeLimits();
  }

  /**
   * Changes runtime settings durably on all nodes.
   *
   * @param changes validated values; an empty value removes an override
   * @return the settings in effect after the change; the stage fails with {@link
   *     TooManySettingsException} if too many settings have been changed
   */
  public CompletionStage<Map<String, String>> changeSettings(
      Map<String, String> changes, Scheduler scheduler) {
    return AskPattern.<SettingsKeeper.Command, Map<String, String>>askWithStatus(
            settingsKeeper,
            replyTo -> new SettingsKeeper.Change(SettingsTable.NODES, changes, replyTo),
            timeLimits().settingsChange(),
            scheduler)
        .thenApply(changed -> runtimeSettings.values());
  }
}
