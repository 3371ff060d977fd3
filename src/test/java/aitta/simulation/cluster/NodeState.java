package aitta.simulation.cluster;

import aitta.core.codec.Input;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.server.cluster.peer.SharedContext;
import aitta.server.eventual.hint.HintStore;
import aitta.server.eventual.replica.ReplicaGuardian;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.eventual.replica.table.RecoveryState;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.node.EngineWiring;
import aitta.server.node.EventualWiring;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.memory.Account;
import aitta.simulation.disk.OpenDisk;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;

/** A read-only view of a simulated process, for use by the checks. */
public final class NodeState {
  private final SimulatedNode node;
  private final SharedContext shared;
  private final Supplier<EngineWiring> engines; // supplies null until the actors have started
  private final OpenDisk disk;

  NodeState(
      SimulatedNode node, SharedContext shared, Supplier<EngineWiring> engines, OpenDisk disk) {
    this.node = node;
    this.shared = shared;
    this.engines = engines;
    this.disk = disk;
  }

  private Optional<EventualWiring> local() {
    return Optional.ofNullable(engines.get()).map(EngineWiring::local);
  }

  public ReplicaStatistics statistics() {
    return local().map(local -> local.router().statistics()).orElseGet(ReplicaStatistics::new);
  }

  public Map<Integer, ActorRef<ReplicaGuardian.Command>> replicas() {
    return local().map(local -> local.router().replicas()).orElse(Map.of());
  }

  Map<NodeId, Long> hintCounts() {
    return local().map(local -> local.hintStatistics().counts()).orElse(Map.of());
  }

  long unwrittenBytes() {
    return local().map(EventualWiring::unwrittenBytes).orElse(0L);
  }

  public OpenDisk disk() {
    return disk;
  }

  public boolean isReady() {
    return statistics().readyRanges() >= replicas().size();
  }

  boolean areAllCaughtUp() {
    return statistics().caughtUpRanges() == replicas().size();
  }

  public boolean hasReplica(int range) {
    return replicas().containsKey(range);
  }

  public boolean isCaughtUp(int range) {
    return statistics()
        .of(range)
        .filter(replica -> replica.recovery() == RecoveryState.CAUGHT_UP)
        .isPresent();
  }

  /**
   * Returns how many replicas of a range this disk stores. Each replica has its own table of rows.
   */
  public long tables(int range) {
    return disk.tables().stream()
        .filter(table -> table.kind() == TableId.RANGE && table.range() == range)
        .count();
  }

  /** Returns the newest replica set of the range that this node knows. */
  public ReplicaSet replicaSetOf(int range) {
    return shared.owners().replicaSet(range);
  }

  /**
   * Returns the newest replica set that the node's replica actor knows, or null if no replica of
   * the range is running.
   */
  public ReplicaSet replicaSetOfReplica(int range) {
    return statistics().of(range).map(ReplicaStatistics.ReplicaSummary::replicaSet).orElse(null);
  }

  public boolean isSealed(int range) {
    return statistics().of(range).filter(ReplicaStatistics.ReplicaSummary::sealed).isPresent();
  }

  /** Whether the node has no replicas and no hints left. */
  boolean isEmptied() {
    return replicas().isEmpty() && hintCount() == 0;
  }

  public String statuses() {
    StringBuilder text = new StringBuilder();
    for (int range : replicas().keySet()) {
      text.append(range)
          .append(
              statistics()
                  .of(range)
                  .map(replica ->
                      " "
                          + replica.recovery()
                          + (replica.sealed() ? " sealed " : " ")
                          + replica.status()
                          + " of "
                          + replica.replicaSet().owners())
                  .orElse(" starting"))
          .append(", heard ")
          .append(engines.get().local().router().peerPositions().of(range))
          .append("; ");
    }
    return text.toString();
  }

  /**
   * Returns the siblings of a key that this node's replica has stored, even if it is stopped for a
   * repair.
   */
  public Siblings held(Key key) {
    int range = key.range(SimulatedCluster.RANGES);
    return statistics().repairing().contains(range)
        ? heldInAnyTable(key)
        : heldIn(statistics().of(range).map(ReplicaStatistics.ReplicaSummary::table).stream(), key);
  }

  /**
   * Returns the siblings of a key, merged from the replica and the outdated tables of its range.
   */
  Siblings heldInAnyTable(Key key) {
    int range = key.range(SimulatedCluster.RANGES);
    return heldIn(
        disk.tables().stream()
            .filter(table -> table.kind() == TableId.RANGE && table.range() == range),
        key);
  }

  private Siblings heldIn(Stream<TableId> tables, Key key) {
    return tables
        .map(table -> disk.getReadable(table, RowNames.of(key)))
        .filter(Objects::nonNull)
        .map(SiblingsFormat::decode)
        .reduce(Siblings::join)
        .orElse(Siblings.EMPTY);
  }

  /**
   * Returns the siblings of a key that this node has stored, merged from its replica and its hints.
   */
  public Siblings all(Key key) {
    Siblings all = hasReplica(key.range(SimulatedCluster.RANGES)) ? held(key) : Siblings.EMPTY;
    byte[] row = RowNames.of(key);
    try (RowScan hintRows = disk.scan(HintStore.TABLE, new byte[0], null)) {
      while (hintRows.next()) {
        if (endsWith(hintRows.row(), row)) {
          all = all.join(hinted(hintRows.value()));
        }
      }
    }
    return all;
  }

  public static boolean endsWith(byte[] row, byte[] end) {
    int from = row.length - end.length;
    return from > 0 && Arrays.equals(row, from, row.length, end, 0, end.length);
  }

  /**
   * Decodes the siblings in a stored hint. A stored hint consists of a format byte, a timestamp as
   * a varint, and then the siblings.
   */
  public static Siblings hinted(byte[] hint) {
    Input in = new Input(hint);
    in.getByte();
    in.getVarint();
    return SiblingsFormat.read(in);
  }

  long hintCount() {
    return hintCounts().values().stream().mapToLong(Long::longValue).sum();
  }

  private String hints() {
    StringBuilder text = new StringBuilder();
    try (RowScan rows = disk.scan(HintStore.TABLE, new byte[0], null)) {
      while (rows.next()) {
        String row = new String(rows.row(), StandardCharsets.ISO_8859_1);
        text.append(row).append(' ').append(hinted(rows.value()).versions()).append("; ");
      }
    }
    return text.toString();
  }

  /** Describes the node's outstanding work, or returns null if it is idle. */
  public String whatIsUnsettled() {
    if (!areAllCaughtUp()) {
      return "a replica of " + node.id + " is not caught up: " + statuses();
    }
    if (hintCount() > 0) {
      return node.id + " has " + hintCount() + " hints: " + hints();
    }
    int open = shared.peers().openCount() - node.process().awaiting();
    if (open > 0) {
      return node.id + " is waiting for " + open + " responses";
    }
    for (Account account : engines.get().accounts().all()) {
      if (account.used() != 0 || account.waiting() != 0) {
        return node.id + " still uses its account " + account;
      }
    }
    return null;
  }
}
