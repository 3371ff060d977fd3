package aitta.server.node;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.directory.ConfigCompatibility;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.DataDirectoryException;
import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.join.JoinTimeouts;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.cluster.membership.view.Founders;
import aitta.server.cluster.settings.SettingsFile;
import aitta.server.support.clock.NodeClock;
import aitta.server.support.config.HostPort;
import aitta.server.support.config.Settings;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides what one process does before and after its actor systems. It never waits, so both {@link
 * NodeLoop} and the simulation can drive it. Not thread-safe.
 *
 * @param random draws the id and the signing secret of a new ring, so it must be secure
 */
public record Lifecycle(
    Settings settings,
    DataDirectory directory,
    NodeClock clock,
    RandomGenerator random,
    JoinTimeouts times) {

  private static final Logger LOG = LoggerFactory.getLogger(NodeLoop.class);

  /**
   * Checks the data directory before the first actor system.
   *
   * @return the reason why the node must not start, or empty if it may
   */
  public Optional<ExitReason.Exit> begin() throws IOException {
    NodeId self = settings.node().id();
    if (directory.hasLeft() || directory.ring().filter(ring -> ring.isRemoved(self)).isPresent()) {
      return Optional.of(departed("it has left the cluster or was removed from it"));
    }
    Optional<String> secondCluster = directory.secondCluster();
    if (secondCluster.isPresent()) {
      return Optional.of(inSecondCluster(secondCluster.get()));
    }
    requireReadableMetadata();
    requireMatchingRing();
    return Optional.empty();
  }

  /**
   * Records in the data directory what later processes must know about this exit.
   *
   * @param reason why the last actor system terminated; not a restart
   */
  public ExitReason.Exit end(ExitReason reason) throws IOException {
    if (reason instanceof ExitReason.SecondCluster) {
      directory.markSecondCluster(reason.reason());
      return inSecondCluster(reason.reason());
    }
    if (reason instanceof ExitReason.Departed) {
      return departed(reason.reason());
    }
    return (ExitReason.Exit) reason;
  }

  /** Durably counts the start of an actor system, and returns the roles that it announces. */
  public MemberRoles nextRoles() throws IOException {
    return new MemberRoles(
        settings.node().id(),
        settings.node().zone(),
        settings.node().weight(),
        settings.httpAddress(),
        directory.nextStart(),
        directory.ring().map(Ring::id).orElse(""),
        directory.id(),
        FeatureLevel.NEWEST.number(),
        settings.cluster().port(),
        Founders.of(settings.cluster()).isOnly(settings.cluster().address()),
        clock.ownMillis(),
        redisAddress(settings.redis().port()),
        redisAddress(settings.redis().clusterPort()));
  }

  private String redisAddress(int port) {
    return port == 0 ? "" : new HostPort(settings.cluster().host(), port).toString();
  }

  /**
   * Records that the node is no longer a member, so that it stays out even if it next starts
   * without a reachable peer. Kubernetes restarts every container that exits, and systemd starts an
   * enabled unit at each boot. Neither must undo the operator's decision. The exit code is 0, so
   * that other supervisors do not retry.
   */
  private ExitReason.Exit departed(String how) throws IOException {
    directory.markLeft();
    return new ExitReason.Exit(
        0,
        how
            + ", and does not rejoin by itself. Its data stays in "
            + directory.path()
            + ", where 'aitta export --data-dir' can read it"
            + ". To add this machine again, start it with an empty AITTA_DATA_DIR and"
            + " AITTA_INITIAL_NODES=0");
  }

  /**
   * Returns the result of running a node that another cluster counts as a member. The finding is
   * stored, because a supervisor would otherwise restart the node and let it serve again.
   */
  private ExitReason.Exit inSecondCluster(String explanation) {
    return ExitReason.refusal(
        explanation
            + ". To keep this node's data instead, stop the other cluster for good and delete the file "
            + directory.path().resolve(DataDirectory.SECOND_CLUSTER));
  }

  /**
   * Reads the metadata files that cannot be recreated, so that corruption is reported before
   * anything starts.
   */
  private void requireReadableMetadata() throws IOException {
    directory.claims();
    directory.secrets();
    SettingsFile.read(directory);
  }

  private void requireMatchingRing() throws IOException {
    Optional<Ring> ring = directory.ring();
    if (ring.isPresent()) {
      ConfigCompatibility kept =
          ConfigCompatibility.of(
              settings.cluster().name(), ring.get().ranges(), ring.get().initialReplicas());
      List<String> mismatches = kept.refusals(compatibility(settings));
      if (!mismatches.isEmpty()) {
        throw new DataDirectoryException(
            "the data in "
                + directory.path()
                + " was created with different settings: "
                + String.join("; ", mismatches)
                + ". Restore the original settings, which 'aitta replicas' does not change");
      }
      RingMember was = ring.get().members().get(settings.node().id());
      RingMember now =
          new RingMember(settings.node().id(), settings.node().zone(), settings.node().weight());
      if (was != null && !was.equals(now)) {
        LOG.warn(
            "AITTA_ZONE or AITTA_WEIGHT has changed, which can move data: {} was {}", now, was);
      }
    }
  }

  static ConfigCompatibility compatibility(Settings settings) {
    return ConfigCompatibility.of(
        settings.cluster().name(), settings.ring().ranges(), settings.ring().replicas());
  }
}
