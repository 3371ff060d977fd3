package aitta.simulation.fault;

import aitta.core.ring.ReplicaSet;
import aitta.core.version.Context;
import aitta.server.cluster.membership.view.ExitReason;
import aitta.server.strong.replica.RaftRouter;
import aitta.simulation.WholeNodeRun;
import aitta.simulation.check.Check;
import aitta.simulation.check.Exemption;
import aitta.simulation.check.RaftRows;
import aitta.simulation.client.SnapshotClients;
import aitta.simulation.client.SnapshotClients.Write;
import aitta.simulation.cluster.WholeNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Restores whole nodes from volume snapshots, whether or not a peer can detect that, and checks the
 * outcome. A write may be missing only if all its copies were rolled back, or because of an {@link
 * UndeclaredRollback} without a witness. Each node is restored at most once.
 */
public final class VolumeSnapshots {
  private static final long SECOND = 1_000_000_000;
  private static final long POLL_NANOS = SECOND / 20;
  private static final long PERSIST_NANOS = 5 * SECOND;

  /** The time in which connected nodes must have found all evidence. */
  private static final long DETECTION_NANOS = 20 * SECOND;

  private static final int MAX_REPAIR_SECONDS = 90;

  private final WholeNodeRun run;
  private final SnapshotClients clients;
  private final Map<WholeNode, WholeNode.Snapshot> snapshots = new HashMap<>();
  private final Set<WholeNode> restored = new HashSet<>();
  private final Map<WholeNode, UndeclaredRollback> rollbacks = new LinkedHashMap<>();
  private final Set<Write> withoutCopy = new HashSet<>();
  private final Set<Write> missed = new LinkedHashSet<>(); // by their latest read
  private final Map<WholeNode, Set<Write>> applied = new HashMap<>(); // since the node's restore
  private final Set<Integer> divergedRanges = new TreeSet<>();

  public VolumeSnapshots(WholeNodeRun run) {
    this.run = run;
    this.clients = new SnapshotClients(run, this::onRead);
  }

  public SnapshotClients clients() {
    return clients;
  }

  public void start() {
    poll();
    persistLostLogs();
  }

  // Faults

  public void take(WholeNode node) {
    if (node.hasRingOnDisk() && restored.isEmpty()) {
      snapshots.put(node, node.snapshot());
    }
  }

  public void restore(WholeNode node, boolean isDeclared, long downNanos) {
    WholeNode.Snapshot snapshot = snapshots.get(node);
    if (snapshot == null || !restored.add(node)) {
      return;
    }
    node.crash();
    Set<Write> forgotten =
        clients.sent().stream()
            .filter(write -> write.isOn(node.disk()) && !write.isOn(snapshot.disk()))
            .collect(Collectors.toSet());
    if (!isDeclared) {
      rollbacks.put(node, new UndeclaredRollback(run, node, snapshot, forgotten));
    }
    node.restore(snapshot, isDeclared);
    applied.remove(node);
    rollbacks.values().forEach(rollback -> rollback.onRestored(node));
    forgotten.stream()
        .filter(write -> run.nodes().stream().noneMatch(any -> write.isOn(any.disk())))
        .forEach(withoutCopy::add);
    node.startAfter(downNanos);
  }

  /** Does what a timer of the production data plane does. */
  private void persistLostLogs() {
    readyNodes().forEach(node -> logsOf(node).setup().lost().persistIfChanged());
    run.timeline().after(PERSIST_NANOS, this::persistLostLogs);
  }

  // Checks

  public void onStarting(WholeNode node) {
    if (rollbacks.containsKey(node)) {
      rollbacks.get(node).onStarting();
    }
  }

  /** Returns whether a node stops in order to report a rollback, and checks that it had one. */
  public boolean isReport(WholeNode node, ExitReason reason) {
    if (!(reason instanceof ExitReason.Restart) || !reason.reason().contains("rolled back")) {
      return false;
    }
    String evidence = node.context().directory().rollback().orElseThrow();
    node.log("reports: " + evidence);
    run.audit()
        .require(
            Check.ROLLBACK_REPORTED,
            rollbacks.containsKey(node),
            () -> node.id + " reports a rollback that was declared or did not happen: " + evidence);
    if (rollbacks.containsKey(node)) {
      rollbacks.get(node).onReported();
    }
    return true;
  }

  private void poll() {
    rollbacks.values().forEach(UndeclaredRollback::update);
    for (WholeNode node : readyNodes()) {
      for (int range : logsOf(node).states().diverged()) {
        if (divergedRanges.add(range)) {
          node.log("has diverged in range " + range);
          run.audit()
              .require(
                  Check.ROLLBACK_REPORTED,
                  rollbacks.values().stream().anyMatch(one -> one.explainsConflictIn(range)),
                  () -> node.id + " has diverged in range " + range + " without a cause");
        }
      }
      if (!rollbacks.isEmpty()) {
        Set<Write> known = applied.computeIfAbsent(node, any -> new HashSet<>());
        clients.acknowledged().stream()
            .filter(write -> !known.contains(write) && write.isAppliedOn(node.data().tables()))
            .forEach(known::add);
      }
    }
    run.timeline().after(POLL_NANOS, this::poll);
  }

  private void onRead(Write write, boolean isFound) {
    if (isFound) {
      missed.remove(write);
      run.audit().pass(Check.NO_LOST_WRITE);
    } else if (missed.add(write)) {
      long acknowledged = clients.acknowledgedNanos(write);
      run.audit()
          .require(
              Check.NO_LOST_WRITE,
              run.audit().exempts(Exemption.LOST_COPY, withoutCopy.contains(write))
                  || rollbacks.values().stream()
                      .anyMatch(one -> one.exemptsLossOf(write, acknowledged)),
              () -> "a read misses " + write.key() + " in range " + write.range());
    }
  }

  /** Lets the connected nodes find all evidence, and then accepts the loss as an operator would. */
  public void rest() {
    runFor(DETECTION_NANOS);
    rollbacks.forEach((node, rollback) ->
        run.audit()
            .require(
                Check.ROLLBACK_DETECTED,
                rollback.isReported() || rollback.peersWithEvidence().isEmpty(),
                () ->
                    "%s does not report the rollback of which %s has evidence"
                        .formatted(node.id, rollback.peersWithEvidence().get(0).id)));
    if (run.audit().isClean() && readyNodes().size() == run.nodes().size()) {
      acceptLoss();
      awaitEqualCopies();
      missed.forEach(this::checkMissingAtRest);
    }
  }

  private void acceptLoss() {
    Map<String, String> reports = new TreeMap<>();
    for (WholeNode node : run.nodes()) {
      node.data().lossCommand().report(report -> reports.put(node.id.value(), report));
    }
    runFor(SECOND);
    List<Integer> lost = run.nodes().get(0).data().lossCommand().accept(reports);
    run.log(() -> "the operator accepts the loss of the ranges " + lost);
  }

  private void awaitEqualCopies() {
    Set<Write> unread = new LinkedHashSet<>(clients.acknowledged());
    String problem = "";
    for (int i = 0; i < MAX_REPAIR_SECONDS && problem != null && run.audit().isClean(); i++) {
      runFor(SECOND);
      problem = difference();
      if (problem == null && !unread.isEmpty()) {
        problem = "a read fails: " + unread.iterator().next().key();
        unread.forEach(
            write -> clients.read(run.nodes().get(0), write, () -> unread.remove(write)));
      }
    }
    String last = problem;
    if (run.audit().isClean()) {
      run.audit().require(Check.EQUAL_AFTER_ROLLBACK, last == null, () -> last);
    }
  }

  /** Describes a replica that is blocked or differs from another one, or returns null. */
  private String difference() {
    for (WholeNode node : run.nodes()) {
      if (!node.isReady()) {
        return node.id + " is not ready";
      } else if (logsOf(node).waiting().length > 0) {
        return node.id + " is blocked in range " + logsOf(node).waiting()[0];
      } else if (node.data().unfinishedTransfer(0) != null) {
        return node.id + " waits for " + node.data().unfinishedTransfer(0);
      }
    }
    for (ReplicaSet set : run.nodes().get(0).ring().replicaSets()) {
      List<WholeNode> owners = run.nodes().stream().filter(node -> set.isOwner(node.id)).toList();
      for (WholeNode other : owners.subList(1, owners.size())) {
        String difference = difference(set.range(), other, owners.get(0));
        if (difference != null) {
          return "in range %d, %s has %s of %s"
              .formatted(set.range(), other.id, difference, owners.get(0).id);
        }
      }
    }
    return null;
  }

  private String difference(int range, WholeNode one, WholeNode other) {
    for (Write write : clients.sent()) {
      if (!write.isStrong()
          && write.range() == range
          && !versionsOn(one, write).equals(versionsOn(other, write))) {
        return "other versions of " + write.key() + " than those";
      }
    }
    return new RaftRows(one.data().tables(), range)
        .storedDifferenceTo(new RaftRows(other.data().tables(), range));
  }

  private static Context versionsOn(WholeNode node, Write write) {
    return node.disk().historyOf(write.key(), false);
  }

  /** Eventual replicas merge, so only a Raft group can give up a write that has survived. */
  private void checkMissingAtRest(Write write) {
    if (!write.isStrong()) {
      run.audit()
          .require(
              Check.NO_LOST_WRITE,
              withoutCopy.contains(write),
              () -> write.key() + " is lost, although a replica had kept it");
    } else if (applied.values().stream().anyMatch(writes -> writes.contains(write))) {
      run.audit()
          .require(
              Check.ROLLBACK_DETECTED,
              divergedRanges.contains(write.range())
                  || rollbacks.values().stream().anyMatch(UndeclaredRollback::isReported),
              () -> write.key() + " is lost without an alert, although a replica had applied it");
    }
  }

  private void runFor(long nanos) {
    run.timeline().runUntil(run.timeline().now() + nanos);
  }

  private List<WholeNode> readyNodes() {
    return run.nodes().stream().filter(WholeNode::isReady).toList();
  }

  private static RaftRouter logsOf(WholeNode node) {
    return node.data().engines().logs();
  }
}
