package aitta.simulation.client;

import aitta.api.BackupSchedule;
import aitta.core.codec.FeatureLevel;
import aitta.core.model.Key;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.continuous.ContinuousBackup;
import aitta.server.backup.format.BackupHistory;
import aitta.server.backup.format.ClusterSecrets;
import aitta.server.backup.format.NodeIdentity;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.Directories;
import aitta.server.backup.storage.DirectoryStorage;
import aitta.server.cluster.engine.ReplicaView;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.support.io.Folders;
import aitta.simulation.check.Check;
import aitta.simulation.check.Exemption;
import aitta.simulation.check.WriteLedger;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.cluster.SimulatedProcess;
import aitta.simulation.disk.OpenDisk;
import aitta.simulation.disk.SimulatedDisk;
import aitta.simulation.scenario.Plan;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Runs the production code for continuous backups on all nodes, writing real files. Each node saves
 * at random intervals and is sometimes unable to save for a long time. At the end of a run, a
 * restore must match the owners' data, even though one node has not saved its latest changes.
 */
public final class SimulatedBackup implements AutoCloseable {
  private static final long SECOND = 1_000_000_000;

  /**
   * How long backups can still start failing after all other faults have healed. Most tombstones
   * are garbage-collected in this period. The period is limited because continual failures would
   * keep the run from finishing.
   */
  private static final long FAILURE_PERIOD_NANOS = 100 * SECOND;

  private static final BackupSchedule SCHEDULE = BackupSchedule.parse("always every 1s keep 7d");

  /** A process and its continuous backup. */
  private record Saving(SimulatedProcess process, ContinuousBackup backup) {}

  /** A version that was on a disk when that disk's node saved its backup. */
  private record Saved(SimulatedDisk disk, Key key, Dot dot) {}

  private final SimulatedCluster cluster;
  private final List<Key> keys;
  private final SplittableRandom random;
  private final Path folder;
  private int starts;
  private final long lastFailureNanos;
  // The continuous backup of each node's latest process.
  private final Map<SimulatedNode, Saving> savings = new HashMap<>();
  // The simulated time until which each node's backups fail, in ns.
  private final Map<SimulatedNode, Long> failingUntil = new HashMap<>();
  private final Set<Saved> saved = new HashSet<>();
  // The last round of tombstone collection in each node's files, by range. It outlasts a restart.
  private final Map<SimulatedNode, long[]> savedRounds = new HashMap<>();
  private boolean isAtRest;

  public SimulatedBackup(SimulatedCluster cluster, Plan plan) {
    this.cluster = cluster;
    this.keys = plan.keys();
    this.lastFailureNanos = plan.endMillis() * 1_000_000 + FAILURE_PERIOD_NANOS;
    this.random = new SplittableRandom(~plan.seed());
    try {
      this.folder = Files.createTempDirectory("aitta-simulated-backup");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    cluster.nodes().forEach(this::saveLater);
  }

  private void saveLater(SimulatedNode node) {
    cluster
        .timeline()
        .after(
            random.nextLong(SECOND, 8 * SECOND),
            () -> {
              if (isAtRest) {
                return;
              }
              boolean mayFail = cluster.timeline().now() < lastFailureNanos;
              if (random.nextInt(8) == 0 && !isFailing(node) && mayFail) {
                failingUntil.put(node, cluster.timeline().now() + random.nextLong(90 * SECOND));
                long until = failingUntil.get(node);
                cluster.log(
                    () -> node.id + " cannot save its backup until " + until / SECOND + " s");
              }
              if (!node.isFrozen()) {
                save(node);
              }
              saveLater(node);
            });
  }

  private Duration age(SimulatedNode node) {
    Duration age = of(node).age();
    return age == null ? Duration.ZERO : age;
  }

  private boolean isFailing(SimulatedNode node) {
    return failingUntil.getOrDefault(node, 0L) > cluster.timeline().now();
  }

  private void save(SimulatedNode node) {
    if (node.isUp()) {
      of(node).saveIfDue();
      for (int range = 0; range < SimulatedCluster.RANGES; range++) {
        long round = backedUpRound(node, range);
        if (0 < round && round < Long.MAX_VALUE) {
          savedRounds(node)[range] = round;
        }
      }
      for (Key key : keys) {
        node.process()
            .state()
            .held(key)
            .versions()
            .forEach(version -> saved.add(new Saved(node.disk(), key, version.dot())));
      }
    }
  }

  private ContinuousBackup of(SimulatedNode node) {
    Saving last = savings.get(node);
    if (last == null || last.process() != node.process()) {
      if (last != null) {
        last.backup().close();
      }
      last = new Saving(node.process(), begin(node));
      savings.put(node, last);
    }
    return last.backup();
  }

  private ContinuousBackup begin(SimulatedNode node) {
    Clock clock =
        ((InstantSource) () -> Instant.ofEpochMilli(node.clock.millis())).withZone(ZoneOffset.UTC);
    NodeIdentity identity =
        new NodeIdentity("barn", "ring", node.id.value(), SimulatedCluster.RANGES, 3);
    return new ContinuousBackup(
        new DirectoryStorage(folder), identity, () -> SCHEDULE, new Data(node), clock);
  }

  /**
   * Whether the node refuses to garbage-collect tombstones because its backup has not saved them
   * yet.
   */
  public boolean needs(SimulatedNode node, RangeMessage.ApproveCollection approve) {
    return !of(node).mayCollect(approve.range(), approve.number());
  }

  public long backedUpRound(SimulatedNode node, int range) {
    return of(node).backedUpRound(range);
  }

  /**
   * Saves the remaining changes on all nodes but one, restores the backup, and compares the result
   * with the owners' data.
   */
  public void checkAtRest(StrongClients strong) {
    isAtRest = true;
    cluster.timeline().runUntil(cluster.timeline().now() + 2 * SECOND); // until every backup is due
    List<SimulatedNode> present = cluster.nodes().stream().filter(SimulatedNode::isUp).toList();
    SimulatedNode late = // the node with the oldest backup
        present.size() < 2 ? null : Collections.max(present, Comparator.comparing(this::age));
    try {
      for (SimulatedNode node : present) {
        if (node != late) {
          failingUntil.remove(node);
          save(node);
          if (of(node).report(SCHEDULE.name()).detail()
              != null) { // Retry a second later, because the node's clock may have been set back.
            cluster.timeline().runUntil(cluster.timeline().now() + SECOND);
            save(node);
          }
          String failure = of(node).report(SCHEDULE.name()).detail();
          cluster
              .audit()
              .require(
                  Check.BACKUP_SAVES,
                  failure == null,
                  () -> node.id + " cannot save its backup: " + failure);
        }
      }
      Map<Key, Siblings> restored = restore();
      if (cluster.ownersOf(keys.get(0)).stream().anyMatch(owner -> owner != late)) {
        strong.checkRestored(restored);
      }
      for (Key key : keys) {
        if (cluster.ownersOf(key).stream().anyMatch(owner -> owner != late)) {
          check(key, restored.getOrDefault(key, Siblings.EMPTY));
        }
      }
    } catch (IOException e) {
      cluster.audit().fail(Check.BACKUP_SAVES, "a restore fails: " + e);
    }
  }

  private Map<Key, Siblings> restore() throws IOException {
    Map<Key, Siblings> restored = new TreeMap<>();
    try (SavedCluster backup =
        SavedCluster.open(Directories.of(folder.resolve(SCHEDULE.name())), null)) {
      for (int range = 0; range < SimulatedCluster.RANGES; range++) {
        int each = range;
        backup.visit(
            range,
            warning -> checkWarning(each, warning),
            entry -> restored.put(entry.key(), entry.siblings()));
      }
    }
    return restored;
  }

  /**
   * Checks a warning of a restore. The only valid warning about a current owner is that its backup
   * is skipped because merging it could resurrect keys. {@link #check} verifies that nothing is
   * lost.
   */
  private void checkWarning(int range, String warning) {
    for (SimulatedNode owner : cluster.ownersOf(range)) {
      cluster
          .audit()
          .require(
              Check.BACKUP_RESTORES,
              !warning.contains("/" + owner.id + ":")
                  || warning.contains(" is skipped:") && lacksUnsavableRound(owner, range),
              () -> "a restore cannot rely on the backup of a current owner: " + warning);
    }
  }

  /**
   * Whether an owner's backup is several rounds of tombstone collection behind another owner's, and
   * no other owner could save one of those rounds. For example, A collects twice as the sole owner
   * while its backup fails. B then copies the range and saves it, without ever seeing those
   * deletes.
   */
  private boolean lacksUnsavableRound(SimulatedNode owner, int range) {
    List<SimulatedNode> owners = cluster.ownersOf(range);
    long own = savedRounds(owner)[range];
    long newest = owners.stream().mapToLong(one -> savedRounds(one)[range]).max().orElseThrow();
    return newest - own > 1
        && LongStream.rangeClosed(own + 1, newest)
            .mapToObj(round -> owners.stream().filter(one -> one.hasApplied(range, round)).toList())
            .anyMatch(List.of(owner)::equals);
  }

  private long[] savedRounds(SimulatedNode node) {
    return savedRounds.computeIfAbsent(node, any -> new long[SimulatedCluster.RANGES]);
  }

  private void check(Key key, Siblings restored) {
    Siblings held = cluster.ownersOf(key).get(0).process().state().held(key);
    // A restore need not have a version that another of the owners' versions has replaced. The
    // ledger checks whether the owners may still have it.
    Set<Dot> dots = held.versions().stream().map(Version::dot).collect(Collectors.toSet());
    Set<Dot> replaced = cluster.ledger().historyOf(key, dots);
    List<Version> expected =
        held.versions().stream()
            .filter(one -> restored.has(one.dot()) || !replaced.contains(one.dot()))
            .toList();
    cluster
        .audit()
        .require(
            Check.BACKUP_RESTORES,
            live(key, restored.versions()).equals(live(key, expected))
                || cluster
                    .audit()
                    .exempts(
                        Exemption.BACKUP_OF_FORMER_OWNER,
                        hasMoreFromFormerOwners(key, restored, held)),
            () ->
                "a restore has %s of %s, but the owners have %s"
                    .formatted(WriteLedger.describe(restored), key, WriteLedger.describe(held)));
  }

  /**
   * Whether the restored siblings include all versions that the owners have, and every extra
   * version was saved from a disk that no current owner uses.
   */
  private boolean hasMoreFromFormerOwners(Key key, Siblings restored, Siblings held) {
    List<SimulatedDisk> current = cluster.ownersOf(key).stream().map(SimulatedNode::disk).toList();
    List<Dot> additional =
        restored.versions().stream()
            .map(Version::dot)
            .filter(dot -> !held.has(dot) && !cluster.ledger().wasCollected(key, dot))
            .toList();
    return !additional.isEmpty()
        && held.versions().stream().allMatch(one -> restored.context().covers(one.dot()))
        && additional.stream()
            .allMatch(dot ->
                saved.stream()
                    .anyMatch(one ->
                        one.key().equals(key)
                            && one.dot().equals(dot)
                            && !current.contains(one.disk())));
  }

  /**
   * Returns the versions to compare between the backup and the owners. Tombstones that were
   * approved for garbage collection are omitted, because an owner keeps such a tombstone if a
   * concurrent write arrived first.
   */
  private List<Version> live(Key key, List<Version> versions) {
    boolean hasLive = versions.stream().anyMatch(one -> one.isLive(0));
    return versions.stream()
        .filter(one -> hasLive)
        .filter(one -> !one.deleted() || !cluster.ledger().wasCollected(key, one.dot()))
        .toList();
  }

  @Override
  public void close() {
    savings.values().forEach(saving -> saving.backup().close());
    try {
      Folders.delete(folder);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Gives the continuous backup access to a simulated node's data. */
  private final class Data implements ContinuousBackup.Source {
    private final SimulatedNode node;
    private final OpenDisk disk;
    private final BackupHistory history = new BackupHistory(folder.resolve("history-" + ++starts));

    Data(SimulatedNode node) {
      this.node = node;
      this.disk = node.process().state().disk();
    }

    @Override
    public BackupHistory history() {
      return history;
    }

    @Override
    public boolean isDiskFull() {
      return isFailing(node);
    }

    @Override
    public SortedMap<TableId, TableMark> marks() {
      SortedMap<TableId, TableMark> marks = new TreeMap<>();
      disk.tables().forEach(table -> disk.mark(table).ifPresent(mark -> marks.put(table, mark)));
      return marks;
    }

    @Override
    public int raftEpoch(int range) {
      ReplicaSet set = node.view().knownRing().replicaSetOf(range);
      return set.isOwner(node.id) ? set.epoch() : ReplicaView.NO_EPOCH;
    }

    @Override
    public RowStore rows() {
      return disk;
    }

    @Override
    public Set<TableId> tables() {
      return disk.tables();
    }

    @Override
    public List<String> members() {
      return cluster.nodes().stream().map(one -> one.id.value()).toList();
    }

    @Override
    public ClusterSecrets secrets() {
      return new ClusterSecrets(List.of(new byte[16]), new byte[0]);
    }

    @Override
    public FeatureLevel level() {
      return FeatureLevel.NEWEST;
    }
  }
}
