package aitta.server.backup.full;

import aitta.api.BackupReport;
import aitta.api.BackupReport.State;
import aitta.core.model.NodeId;
import aitta.server.backup.full.BackupSteps.Action;
import aitta.server.backup.full.BackupSteps.Step;
import aitta.server.backup.full.BackupSteps.StepResponse;
import aitta.server.cluster.control.ControlOutcome;
import aitta.server.cluster.control.ControlRequests;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.config.TimeLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Coordinates the steps of a one-time backup across all nodes. Its methods never block. It keeps no
 * state: progress is read from the nodes, so any node can report it, even after the coordinating
 * node has stopped.
 *
 * @param later schedules a task to run after a delay
 */
public record BackupCoordinator(ControlRequests nodes, BiConsumer<Duration, Runnable> later) {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCoordinator.class);
  static final int PREPARE_MILLIS = (int) TimeLimits.DEFAULT.backupPrepare().toMillis();
  static final int REPORT_MILLIS = (int) TimeLimits.DEFAULT.backupReport().toMillis();

  /**
   * The checkpoint steps have no timeout, because writing all data can take hours. Periodic
   * progress checks detect the nodes that have failed.
   */
  private static final int CHECKPOINT_MILLIS = Integer.MAX_VALUE;

  /**
   * Interval between progress checks, which also serve as keep-alives. It is far shorter than the
   * time after which a node gives up on a silent coordinator.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(30);

  /**
   * The result of starting a backup.
   *
   * @param report the backup's initial state, or null if it did not start
   */
  public record Started(@Nullable BackupReport report, @Nullable String conflict) {}

  /**
   * Starts a backup on all reachable nodes. The backup contains every write acknowledged before
   * this call, and continues in the background after the returned stage completes.
   */
  public CompletionStage<Started> begin(String name) {
    Set<NodeId> members = new TreeSet<>(nodes.members());
    return askAll(reachable(members), Action.PREPARE, new Step(name, null, null), PREPARE_MILLIS)
        .thenCompose(result -> {
          List<NodeId> ready = nodesWhere(result, StepResponse.DONE::equals);
          String conflict =
              result.values().stream()
                  .map(StepResponse::conflict)
                  .filter(Objects::nonNull)
                  .findFirst()
                  .orElse(null);
          if (conflict != null) {
            abort(name, ready);
            return CompletableFuture.completedFuture(new Started(null, conflict));
          }
          run(name, members, ready);
          return report(name, members).thenApply(report -> started(name, report));
        });
  }

  /**
   * Builds the response to a start request from the backup's first progress report. A null report
   * means that no node could start the backup.
   */
  public static Started started(String name, @Nullable BackupReport report) {
    return new Started(
        report == null ? new BackupReport(name, State.FAILED, null, 0, List.of()) : report, null);
  }

  private void run(String name, Set<NodeId> members, List<NodeId> ready) {
    checkpoint(ready, Action.FIRST_CHECKPOINT, new Step(name, null, null))
        .thenCompose(result -> {
          List<NodeId> done = nodesWhere(result, StepResponse.DONE::equals);
          abort(name, ready.stream().filter(node -> !done.contains(node)).toList());
          Set<NodeId> missing = new TreeSet<>(members);
          missing.removeAll(done);
          Step second = new Step(name, names(members), names(missing));
          return checkpoint(done, Action.SECOND_CHECKPOINT, second);
        })
        .whenComplete((result, failure) -> {
          boolean complete =
              failure == null
                  && nodesWhere(result, StepResponse.DONE::equals).size() == members.size();
          LOG.info("backup '{}' is {}", name, complete ? "complete" : "not complete: " + result);
        });
  }

  private void abort(String name, Collection<NodeId> some) {
    askAll(some, Action.ABORT, new Step(name, null, null), REPORT_MILLIS);
  }

  /**
   * Collects the progress of a backup from all reachable nodes. The result is null if no node knows
   * the backup.
   */
  public CompletionStage<BackupReport> report(String name) {
    return report(name, new TreeSet<>(nodes.members()));
  }

  private CompletionStage<BackupReport> report(String name, Set<NodeId> members) {
    return askAll(reachable(members), Action.REPORT, new Step(name, null, null), REPORT_MILLIS)
        .thenApply(result -> merge(name, members, result));
  }

  static @Nullable BackupReport merge(
      String name, Set<NodeId> members, Map<NodeId, StepResponse> result) {
    List<BackupReport.Node> shares = new ArrayList<>();
    boolean known = false;
    // A restore needs the members at the time of the backup, even if some have left since.
    Set<NodeId> recorded = new TreeSet<>();
    result.values().stream()
        .map(StepResponse::members)
        .filter(Objects::nonNull)
        .flatMap(List::stream)
        .forEach(node -> recorded.add(new NodeId(node)));
    for (NodeId node : recorded.isEmpty() ? members : recorded) {
      StepResponse answer = result.get(node);
      if (answer == null) {
        shares.add(withoutFiles(node.value(), State.UNREACHABLE, null));
      } else if (answer.failure() != null) {
        shares.add(withoutFiles(node.value(), State.FAILED, answer.failure()));
        known = true;
      } else if (answer.report() == null) {
        shares.add(withoutFiles(node.value(), State.MISSING, null));
      } else {
        shares.add(answer.report());
        known = true;
      }
    }
    return known ? summarize(name, shares) : null;
  }

  /** Combines the nodes' entries into the report of the whole backup. */
  public static BackupReport summarize(String name, List<BackupReport.Node> shares) {
    String started =
        shares.stream()
            .map(BackupReport.Node::started)
            .filter(Objects::nonNull)
            .min(String::compareTo)
            .orElse(null);
    long bytes = shares.stream().mapToLong(BackupReport.Node::bytes).sum();
    return new BackupReport(name, overall(shares), started, bytes, shares);
  }

  /** Describes a node that has no files in a backup, or whose files are unknown. */
  public static BackupReport.Node withoutFiles(String node, State state, @Nullable String detail) {
    return new BackupReport.Node(node, state, null, 0, null, detail);
  }

  private static State overall(List<BackupReport.Node> shares) {
    List<State> states = shares.stream().map(BackupReport.Node::state).toList();
    if (states.contains(State.RUNNING)) {
      return State.RUNNING;
    }
    if (states.stream().allMatch(State.DONE::equals)) {
      return State.DONE;
    }
    return states.contains(State.DONE) ? State.PARTIAL : State.FAILED;
  }

  private List<NodeId> reachable(Set<NodeId> members) {
    return members.stream().filter(nodes::isReachable).toList();
  }

  private static List<NodeId> nodesWhere(
      Map<NodeId, StepResponse> result, Predicate<StepResponse> which) {
    return result.entrySet().stream()
        .filter(one -> which.test(one.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private static List<String> names(Collection<NodeId> some) {
    return some.stream().map(NodeId::value).toList();
  }

  /** Runs a step that may take hours, without waiting for nodes that fail during it. */
  private CompletionStage<Map<NodeId, StepResponse>> checkpoint(
      Collection<NodeId> some, Action action, Step step) {
    Map<NodeId, CompletableFuture<StepResponse>> answers =
        ask(some, action, step, CHECKPOINT_MILLIS);
    checkLater(step.name(), answers, Set.of());
    return Stages.nonNullResults(answers);
  }

  /**
   * Schedules the next progress check, unless all nodes have responded.
   *
   * @param unreachable the nodes that were unreachable at the last check. A node is dropped from
   *     the backup after two such checks in a row
   */
  private void checkLater(
      String name, Map<NodeId, CompletableFuture<StepResponse>> answers, Set<NodeId> unreachable) {
    if (!answers.values().stream().allMatch(CompletableFuture::isDone)) {
      later.accept(CHECK_INTERVAL, () -> check(name, answers, unreachable));
    }
  }

  private void check(
      String name, Map<NodeId, CompletableFuture<StepResponse>> answers, Set<NodeId> unreachable) {
    Set<NodeId> unreachableNow = new TreeSet<>(answers.keySet());
    unreachableNow.removeIf(nodes::isReachable);
    unreachableNow.stream()
        .filter(unreachable::contains)
        .forEach(node -> Objects.requireNonNull(answers.get(node)).complete(null));
    Set<NodeId> atWork = new TreeSet<>(answers.keySet());
    atWork.removeIf(node -> Objects.requireNonNull(answers.get(node)).isDone());
    Set<NodeId> waiting = new TreeSet<>(answers.keySet());
    waiting.removeAll(atWork);
    Step step = new Step(name, null, null);
    askAll(reachable(waiting), Action.STILL_RUNNING, step, REPORT_MILLIS);
    // Nodes that are still working on the step get no keep-alive. If the step's request or response
    // was lost, the backup must time out on that node.
    ask(reachable(atWork), Action.REPORT, step, REPORT_MILLIS)
        .forEach((node, report) ->
            report.thenAccept(result -> {
              if (result != null && hasEnded(result)) {
                Objects.requireNonNull(answers.get(node)).complete(outcome(result.report()));
              }
            }));
    checkLater(name, answers, unreachableNow);
  }

  /** Returns whether a node's report shows that the node is no longer running the backup. */
  private static boolean hasEnded(StepResponse answer) {
    return answer.failure() == null
        && (answer.report() == null || answer.report().state() != State.RUNNING);
  }

  private static StepResponse outcome(BackupReport.@Nullable Node share) {
    if (share == null) {
      return BackupSteps.failed("the node no longer has a record of the backup; start it again");
    }
    return share.state() == State.DONE ? StepResponse.DONE : BackupSteps.failed(share.detail());
  }

  /** Sends a step to the nodes, and collects the responses that arrive within the timeout. */
  private CompletionStage<Map<NodeId, StepResponse>> askAll(
      Collection<NodeId> some, Action action, Step step, int millis) {
    return Stages.nonNullResults(ask(some, action, step, millis));
  }

  private Map<NodeId, CompletableFuture<StepResponse>> ask(
      Collection<NodeId> some, Action action, Step step, int millis) {
    Map<NodeId, CompletableFuture<StepResponse>> answers = new TreeMap<>();
    for (NodeId node : some) {
      answers.put(
          node,
          nodes
              .ask(node, action.topic(), step, millis)
              .thenApply(BackupCoordinator::responseOf)
              .toCompletableFuture());
    }
    return answers;
  }

  private static @Nullable StepResponse responseOf(ControlOutcome<StepResponse> outcome) {
    if (outcome instanceof ControlOutcome.Failed<StepResponse> failed) {
      return BackupSteps.failed(failed.detail());
    }
    return outcome instanceof ControlOutcome.Responded<StepResponse> sent ? sent.value() : null;
  }
}
