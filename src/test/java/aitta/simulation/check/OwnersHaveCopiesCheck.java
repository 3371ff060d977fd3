package aitta.simulation.check;

import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Version;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import java.util.List;

/** Verifies {@link Check#OWNERS_HAVE_COPIES} at each decision, and frequently in between. */
public final class OwnersHaveCopiesCheck {
  private static final long INTERVAL_NANOS = 50_000_000;

  private final SimulatedCluster cluster;
  private final Key key;
  private final int range;
  private final long applied;
  private final List<Dot> versions;

  /** Records what all owners of the key's range have now, and starts to watch them. */
  public OwnersHaveCopiesCheck(SimulatedCluster cluster, Key key) {
    this.cluster = cluster;
    this.key = key;
    range = key.range(SimulatedCluster.RANGES);
    List<SimulatedNode> owners = cluster.ownersOf(key);
    applied =
        owners.stream().mapToLong(owner -> owner.isUp() ? appliedOn(owner) : 0).min().orElseThrow();
    versions =
        owners.stream()
            .filter(SimulatedNode::isUp)
            .flatMap(owner -> owner.process().state().held(key).versions().stream())
            .map(Version::dot)
            .distinct()
            .filter(dot -> owners.stream().allMatch(owner -> owner.disk().holds(key, dot, false)))
            .toList();
    watch();
  }

  private void watch() {
    check();
    cluster.timeline().after(INTERVAL_NANOS, this::watch);
  }

  /** An owner that is down is checked when it returns. */
  public void check() {
    for (SimulatedNode owner : cluster.ownersOf(key)) {
      if (owner.isUp() && owner.process().hasStarted() && owner.process().state().isReady()) {
        require(owner, appliedOn(owner) >= applied, "the Raft entries up to " + applied);
        for (Dot dot : versions) {
          require(
              owner,
              owner.process().state().held(key).context().covers(dot)
                  || cluster
                      .audit()
                      .exempts(Exemption.COLLECTED_VERSION, cluster.ledger().isCollected(key, dot)),
              dot);
        }
      }
    }
  }

  private long appliedOn(SimulatedNode node) {
    RaftRows rows = new RaftRows(node.process().state().disk(), range);
    return rows.isEmpty() ? 0 : rows.applied();
  }

  private void require(SimulatedNode owner, boolean holds, Object what) {
    cluster
        .audit()
        .require(
            Check.OWNERS_HAVE_COPIES,
            holds,
            () -> owner.id + " owns range " + range + " without " + what);
  }
}
