package aitta.cli.local;

import aitta.core.model.ExplainedFailure;
import aitta.server.cluster.membership.directory.DataDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Runs a cluster of child processes on this machine. It starts the nodes, waits until all are
 * ready, monitors them, and stops them when this process shuts down.
 */
public final class LocalCluster {
  private static final long POLL_MILLIS = 250;

  /** Time that a node may take to stop on SIGTERM. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  private final ClusterPlan plan;
  private final Function<NodePlan, List<String>> command;
  private final ClusterStatusPrinter status;
  private final Duration stopTimeout;
  private final ReadyProbe probe;

  /**
   * The child processes that have exited but have not been reported yet. The queue holds at most
   * one entry per node.
   */
  private final BlockingQueue<ChildNode> exits = new LinkedBlockingQueue<>();

  private final List<ChildNode> children = new ArrayList<>();
  private boolean stopping;

  /**
   * Creates a cluster that starts when {@link #run} is called.
   *
   * @param command builds the command that starts a node
   * @param out receives status messages
   */
  public LocalCluster(ClusterPlan plan, Function<NodePlan, List<String>> command, PrintWriter out) {
    this(plan, command, out, STOP_TIMEOUT);
  }

  LocalCluster(
      ClusterPlan plan,
      Function<NodePlan, List<String>> command,
      PrintWriter out,
      Duration stopTimeout) {
    this.plan = plan;
    this.stopTimeout = stopTimeout;
    this.command = command;
    this.status = new ClusterStatusPrinter(plan, out);
    this.probe = new ReadyProbe(plan.authorities());
  }

  /**
   * Runs the cluster. Blocks until all nodes have exited, or until one exits during startup.
   *
   * @return the exit code: 0 if this process was asked to shut down, otherwise 1
   * @throws CannotStartException if a port is in use, or a directory or process cannot be created
   */
  public int run() throws InterruptedException {
    FreePorts.check(plan);
    plan.unusedDataDirectories().forEach(status::leftOut);
    // Delete the marker files of restart requests that an earlier, killed cluster process left
    // behind.
    plan.list().forEach(node -> new StartRequest(node).complete());
    Runtime.getRuntime().addShutdownHook(new Thread(this::stopAll, "stop-nodes"));
    try {
      plan.list().forEach(this::start);
      if (!awaitReady()) {
        return exitCode();
      }
      if (plan.regions() != null) {
        status.regions(RegionSetup.run(plan));
      }
      status.allReady(running());
      watch();
      return exitCode();
    } finally {
      stopAll();
    }
  }

  private synchronized void start(NodePlan node) {
    if (stopping) {
      return;
    }
    status.starting(node);
    try {
      List<String> words = new ArrayList<>(command.apply(node));
      ProcessBuilder builder = new ProcessBuilder(words);
      builder.environment().putAll(plan.environment(node));
      if (Files.exists(node.data().resolve(DataDirectory.LEFT))) {
        // The user has asked for this node, so add it again as an operator would.
        Path kept = Files.createTempDirectory(plan.data(), node.id() + "-removed-");
        Files.move(node.data(), kept, StandardCopyOption.REPLACE_EXISTING);
        status.line(node, "joins again with an empty directory; its old data is in " + kept);
        builder.environment().put("AITTA_INITIAL_NODES", "0");
      }
      Files.createDirectories(node.data());
      StartScript.write(node, words, builder.environment());
      words.add("--die-with-parent");
      children.removeIf(child -> child.plan().equals(node)); // Forget the node's previous process.
      children.add(ChildNode.start(node, builder, line -> status.line(node, line), exits::add));
    } catch (IOException e) {
      throw new CannotStartException(
          node.id() + " cannot be started: " + ExplainedFailure.describe(e), e);
    }
  }

  /** Waits until all nodes are ready. Returns false if a node exits first. */
  private boolean awaitReady() throws InterruptedException {
    List<NodePlan> waiting = new ArrayList<>(plan.list());
    while (!waiting.isEmpty()) {
      ChildNode ended = exits.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
      if (ended != null) {
        if (!isStopping()) {
          status.endedEarly(ended);
        }
        return false;
      }
      Map<String, List<String>> reasons = new LinkedHashMap<>();
      for (NodePlan node : List.copyOf(waiting)) {
        ReadyProbe.ProbeResult result = probe.probe(node);
        if (result.ready()) {
          waiting.remove(node);
          status.ready(node);
        } else {
          reasons.computeIfAbsent(result.detail(), reason -> new ArrayList<>()).add(node.id());
        }
      }
      status.waiting(reasons);
    }
    return true;
  }

  /** Reports node exits and serves restart requests until all nodes have exited. */
  private void watch() throws InterruptedException {
    Set<NodePlan> ended = new HashSet<>();
    Set<NodePlan> returning = new HashSet<>();
    while (ended.size() < plan.nodes()) {
      ChildNode last = exits.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
      if (last != null) {
        ended.add(last.plan());
        returning.remove(last.plan());
        if (!isStopping()) {
          status.ended(last, plan.nodes() - ended.size());
        }
        new StartRequest(last.plan()).complete();
      }
      for (NodePlan node : plan.list()) {
        if (new StartRequest(node).accept()) {
          returning.add(node);
          if (ended.remove(node)) {
            start(node);
          }
        }
      }
      for (NodePlan node : List.copyOf(returning)) {
        if (probe.probe(node).ready()) {
          returning.remove(node);
          status.ready(node);
          new StartRequest(node).complete();
        }
      }
    }
  }

  private synchronized List<ChildNode> running() {
    return List.copyOf(children);
  }

  private synchronized boolean isStopping() {
    return stopping;
  }

  private int exitCode() {
    return isStopping() ? 0 : 1;
  }

  /**
   * Stops all nodes in parallel, and kills those that are still running after the timeout. This
   * method is idempotent.
   */
  private void stopAll() {
    List<ChildNode> alive;
    synchronized (this) {
      stopping = true;
      alive = children.stream().filter(ChildNode::isAlive).toList();
    }
    status.stopping(alive);
    alive.forEach(ChildNode::terminate);
    long deadline = System.nanoTime() + stopTimeout.toNanos();
    for (ChildNode child : alive) {
      try {
        if (!child.awaitExit(deadline - System.nanoTime())) {
          status.killing(child);
          child.kill();
        }
      } catch (InterruptedException e) {
        // Interrupted: kill the nodes at once, so that none is left behind.
        child.kill();
        Thread.currentThread().interrupt();
      }
    }
    status.stopped(alive);
  }
}
