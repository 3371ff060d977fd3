package aitta.server.cluster;

import aitta.server.cluster.membership.Membership;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.membership.view.Readiness;
import aitta.server.cluster.settings.BucketRegistry;
import aitta.server.cluster.settings.RuntimeSettings;
import aitta.server.cluster.settings.SettingsKeeper;
import aitta.server.support.config.Settings;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Shared context of all parts of a running node. Safe for use by many threads.
 *
 * @param view newest view of the cluster; cheap to read
 * @param readiness whether the node serves requests, and if not, why
 * @param runtimeSettings settings that may change while the node runs
 * @param settingsKeeper accepts changes of bucket properties and runtime settings
 * @param membership accepts {@link Membership.Watch} to get each new view, and {@link
 *     Membership.End} if the node cannot go on
 * @param keeper accepts changes of the ring
 */
public record NodeContext(
    Settings settings,
    DataDirectory directory,
    Supplier<ClusterView> view,
    Supplier<Readiness> readiness,
    BucketRegistry buckets,
    RuntimeSettings runtimeSettings,
    ActorRef<SettingsKeeper.Command> settingsKeeper,
    ActorRef<Membership.Command> membership,
    ActorRef<RingKeeper.Command> keeper) {}
