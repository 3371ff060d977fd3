package aitta.server.node;

import aitta.api.BackupSchedule;
import aitta.core.model.Spread;
import aitta.core.ring.ReplicaSet;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.Membership;
import aitta.server.cluster.membership.RingKeeper;
import aitta.server.cluster.membership.view.ClusterView;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The metadata that a node's membership, ring and settings actors maintain.
 *
 * @param guardian the context of the node's guardian actor, which alone may call {@link #watch}
 * @param hasRaftLogs returns whether any node is known to run a Raft replica
 */
public record MembershipMetadata(
    ActorContext<?> guardian,
    NodeContext node,
    BooleanSupplier hasRaftLogs,
    IntToLongFunction backedUpRounds)
    implements ClusterMetadata {
  @Override
  public ClusterView view() {
    return node.view().get();
  }

  @Override
  public void watch(Consumer<ClusterView> listener) {
    guardian.spawnAnonymous(
        Behaviors.<ClusterView>setup(context -> {
          node.membership().tell(new Membership.Watch(context.getSelf()));
          return Behaviors.receiveMessage(view -> {
            listener.accept(view);
            return Behaviors.same();
          });
        }));
  }

  @Override
  public void decided(ReplicaSet replicaSet) {
    node.keeper().tell(new RingKeeper.Decided(replicaSet));
  }

  @Override
  public void rolledBack(String evidence) {
    node.membership().tell(new Membership.RolledBack(evidence));
  }

  @Override
  public IntStream ranges() {
    return IntStream.range(0, view().knownRing().ranges());
  }

  @Override
  public boolean anyNodeHasRaftLogs() {
    return hasRaftLogs.getAsBoolean();
  }

  @Override
  public boolean isStrong(String bucket) {
    return node.buckets().propertiesOf(bucket).strong();
  }

  @Override
  public boolean isClosed(String bucket) {
    return node.buckets().isClosed(bucket);
  }

  @Override
  public Spread spreadOf(String bucket) {
    return node.buckets().propertiesOf(bucket).spread();
  }

  @Override
  public Optional<Duration> backupInterval() {
    return Optional.ofNullable(node.runtimeSettings().backupSchedule()).map(BackupSchedule::every);
  }

  @Override
  public long backedUpRound(int range) {
    return backedUpRounds.applyAsLong(range);
  }
}
