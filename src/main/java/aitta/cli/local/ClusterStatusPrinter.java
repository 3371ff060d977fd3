package aitta.cli.local;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/** Prints the status messages of a local cluster. This class is thread-safe. */
final class ClusterStatusPrinter {

  /**
   * How often an unchanged "waiting for" message is repeated, to show that the command is still
   * running.
   */
  private static final Duration REPEAT = Duration.ofSeconds(10);

  private static final int LOG_LINES = 10;

  private final ClusterPlan plan;
  private final PrintWriter out;
  private final long started = System.nanoTime();
  private String lastWaiting = "";
  private long lastWaitingAt;

  ClusterStatusPrinter(ClusterPlan plan, PrintWriter out) {
    this.plan = plan;
    this.out = out;
  }

  void starting(NodePlan node) {
    print("starting " + node.id() + " ...");
  }

  /**
   * Warns that {@code folder} holds the data of a node from an earlier, larger cluster, and that
   * this node will not be started.
   */
  void leftOut(Path folder) {
    print(
        "note: "
            + folder
            + " holds the data of a node that is not being started; the other nodes will"
            + " report it as unreachable");
  }

  void ready(NodePlan node) {
    print(node.id() + " is ready: " + node.http());
  }

  /**
   * Prints why nodes are not ready yet, grouping nodes with the same reason. An unchanged message
   * is repeated only every 10 seconds.
   */
  synchronized void waiting(Map<String, List<String>> byReason) {
    String text =
        byReason.entrySet().stream()
            .map(entry -> String.join(", ", entry.getValue()) + ": " + entry.getKey())
            .collect(Collectors.joining("; ", "waiting for ", ""));
    long now = System.nanoTime();
    boolean due = now - lastWaitingAt >= REPEAT.toNanos();
    if (!byReason.isEmpty() && (due || !text.equals(lastWaiting))) {
      print(text);
      lastWaiting = text;
      lastWaitingAt = now;
    }
  }

  /** Prints the nodes of each region, and the outcome of setting the replication plan. */
  void regions(String outcome) {
    plan.list().stream()
        .collect(
            Collectors.groupingBy(
                plan::regionOf,
                LinkedHashMap::new,
                Collectors.mapping(NodePlan::id, Collectors.joining(", "))))
        .forEach((region, nodes) -> print("Region " + region + " has " + nodes + "."));
    print(outcome);
  }

  /** Prints the addresses of the nodes and example commands to try. */
  void allReady(List<ChildNode> children) {
    double seconds = (System.nanoTime() - started) / 1e9;
    print(
        String.format(
            Locale.ROOT, "All %d nodes are ready after %.1f s.%n", children.size(), seconds));
    String row = "  %-4s  %-7s  %-22s  %-15s  %s";
    print(String.format(row, "node", "process", "HTTP", "peers", "log"));
    for (ChildNode child : children) {
      NodePlan node = child.plan();
      print(
          String.format(
              row, node.id(), child.pid(), node.http(), node.peerAddress(), node.logFile()));
    }
    print(String.format("%n%s", redis()));
    NodePlan first = children.get(0).plan();
    NodePlan last = children.get(children.size() - 1).plan();
    String path = "/v1/buckets/barn/keys/rye";
    print(
        String.format(
            "%nWrite through one node, read through another:%n  curl -i%s -X PUT -H 'Content-Type:"
                + " text/plain' --data-binary 'twelve sacks' %s%n  curl -i%s %s%n%nCtrl-C stops all"
                + " nodes; the same command continues with the data.%n",
            credentials(), first.http() + path, credentials(), last.http() + path));
  }

  private String redis() {
    String options =
        (plan.authorities() == null ? "" : " --tls --cacert " + plan.authorities())
            + (plan.requiresTokens() ? " -a \"$AITTA_TOKEN\"" : "");
    List<String> calls = new ArrayList<>();
    if (plan.firstRedisPort() != 0) {
      calls.add("redis-cli -p " + plan.firstRedisPort() + options);
    }
    if (plan.firstRedisClusterPort() != 0) {
      calls.add("redis-cli -c -p " + plan.firstRedisClusterPort() + options + " (as a cluster)");
    }
    return calls.isEmpty()
        ? "No Redis port is open."
        : "Redis clients can connect too: " + String.join(", ", calls);
  }

  /** Returns the TLS and authentication options for the example curl commands. */
  private String credentials() {
    return (plan.authorities() == null ? "" : " --cacert " + plan.authorities())
        + (plan.requiresTokens() ? " -H \"Authorization: Bearer $AITTA_TOKEN\"" : "");
  }

  /** Prints a line of a node's output, prefixed with the node's id. */
  void line(NodePlan node, String line) {
    print(node.id() + " | " + line);
  }

  void endedEarly(ChildNode child) {
    printUnexpectedExit(child);
    print("stopping the other nodes, because a node exited during startup");
  }

  void ended(ChildNode child, int left) {
    if (child.exitCode() == 0) {
      print(child.plan().id() + " has stopped (exit code 0)");
    } else {
      printUnexpectedExit(child);
    }
    print(
        left == 0
            ? "no node is left"
            : "the other "
                + left
                + " continue to run; to restart the node, run this in another terminal:");
    if (left > 0) {
      print("  " + StartScript.quoted(child.plan().startScript().toString()));
    }
  }

  void stopping(List<ChildNode> nodes) {
    if (!nodes.isEmpty()) {
      print("stopping " + names(nodes) + " ...");
    }
  }

  void killing(ChildNode child) {
    print(child.plan().id() + " has not stopped in time and is killed");
  }

  void stopped(List<ChildNode> nodes) {
    if (!nodes.isEmpty()) {
      print("stopped " + names(nodes));
    }
  }

  /** Names the signal n if the exit code is 128 + n. Signals have numbers from 1 to 64. */
  static String describeExit(int code) {
    int signal = code - 128;
    return "code " + code + (signal >= 1 && signal <= 64 ? " (signal " + signal + ")" : "");
  }

  private void printUnexpectedExit(ChildNode child) {
    String exit = describeExit(child.exitCode());
    print(child.plan().id() + " has exited with " + exit + "; its last log lines:");
    lastLines(child).forEach(line -> print("    " + line));
    print("  more in " + child.plan().logFile());
  }

  /** Returns the last lines of the node's log file, or of its output if it has not logged yet. */
  private static List<String> lastLines(ChildNode child) {
    try {
      Path log = child.plan().logFile();
      if (Files.exists(log)
          && Files.getLastModifiedTime(log).toInstant().isAfter(child.startedAt())) {
        return LogTail.of(log, LOG_LINES);
      }
    } catch (IOException e) {
      return List.of("(its log cannot be read: " + e.getMessage() + ")");
    }
    return child.lastLines().isEmpty() ? List.of("(it printed nothing)") : child.lastLines();
  }

  private static String names(List<ChildNode> nodes) {
    return nodes.stream().map(child -> child.plan().id()).collect(Collectors.joining(", "));
  }

  private synchronized void print(String text) {
    out.println(text);
    out.flush();
  }
}
