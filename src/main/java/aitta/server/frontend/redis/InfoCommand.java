package aitta.server.frontend.redis;

import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.channel.PubSubTopic.Kind;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.support.security.Principal;
import aitta.server.support.security.Role;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The {@code INFO} command, with the fields that Redis monitoring tools read. Fields that have no
 * equivalent in Aitta are omitted rather than invented.
 */
final class InfoCommand {
  /** A random id that identifies this run of the process. */
  private static final String RUN_ID =
      (UUID.randomUUID().toString() + UUID.randomUUID()).replace("-", "").substring(0, 40);

  private static final Map<String, Function<Invocation, List<String>>> SECTIONS =
      new LinkedHashMap<>();

  /** The long sections that, as in Redis, are not part of the default reply. */
  private static final List<String> ON_REQUEST = List.of("Commandstats", "Latencystats");

  static {
    SECTIONS.put("Server", InfoCommand::server);
    SECTIONS.put("Clients", InfoCommand::clients);
    SECTIONS.put("Memory", InfoCommand::memory);
    SECTIONS.put("Persistence", InfoCommand::persistence);
    SECTIONS.put("Stats", InfoCommand::statistics);
    SECTIONS.put("Replication", InfoCommand::replication);
    SECTIONS.put("CPU", call -> processor());
    SECTIONS.put("Commandstats", call -> call.runner().traffic().statistics().commandLines());
    SECTIONS.put(
        "Errorstats", call -> call.runner().traffic().statistics().errorLines(isMonitor(call)));
    SECTIONS.put("Latencystats", call -> call.runner().traffic().statistics().latencyLines());
    SECTIONS.put(
        "Cluster", call -> List.of("cluster_enabled:" + (call.session().isClusterPort() ? 1 : 0)));
  }

  private InfoCommand() {}

  static CompletionStage<Reply> run(Invocation call) {
    List<String> wanted = call.from(1).stream().map(Arguments::word).toList();
    StringJoiner text = new StringJoiner("\r\n");
    for (var section : SECTIONS.entrySet()) {
      if (includes(wanted, section.getKey())) {
        text.add(section(section.getKey(), section.getValue().apply(call)));
      }
    }
    Reply reply = out -> out.verbatim(text.toString());
    return includes(wanted, "Keyspace")
        ? KeyspaceRequests.infoLines(call)
            .thenAccept(lines -> text.add(section("Keyspace", lines)))
            .thenRun(call.session()::readmit) // The lines omit the ranges that were refused.
            .thenApply(done -> reply)
        : reply.now();
  }

  /** Returns whether the client may see the figures of all tenants. */
  static boolean isMonitor(Invocation call) {
    Principal client = call.session().principal();
    return client != null && client.mayEverywhere(Role.MONITOR);
  }

  private static boolean includes(List<String> wanted, String section) {
    boolean isAll = wanted.contains("ALL") || wanted.contains("EVERYTHING");
    boolean isDefault = wanted.isEmpty() || wanted.contains("DEFAULT");
    return isAll
        || (isDefault && !ON_REQUEST.contains(section))
        || wanted.contains(section.toUpperCase(Locale.ROOT));
  }

  private static String section(String name, List<String> lines) {
    return "# " + name + "\r\n" + String.join("\r\n", lines) + "\r\n";
  }

  private static List<String> server(Invocation call) {
    long seconds = ManagementFactory.getRuntimeMXBean().getUptime() / 1000;
    return List.of(
        "redis_version:" + ServerCommands.VERSION,
        "redis_mode:" + ServerCommands.mode(call.session()),
        "os:"
            + String.join(
                " ",
                System.getProperty("os.name"),
                System.getProperty("os.version"),
                System.getProperty("os.arch")),
        "arch_bits:" + (System.getProperty("os.arch").contains("64") ? 64 : 32),
        "process_id:" + ProcessHandle.current().pid(),
        "run_id:" + RUN_ID,
        "tcp_port:" + call.session().client().localAddress().getPort(),
        "server_time_usec:" + System.currentTimeMillis() * 1000,
        "uptime_in_seconds:" + seconds,
        "uptime_in_days:" + seconds / 86_400);
  }

  private static List<String> replication(Invocation call) {
    return call.isOnDeposedMaster()
        ? List.of("role:slave", "master_link_status:down", "connected_slaves:0")
        : List.of("role:master", "connected_slaves:0");
  }

  private static List<String> clients(Invocation call) {
    RedisTraffic traffic = call.runner().traffic();
    return List.of(
        "connected_clients:" + traffic.connections(),
        "maxclients:" + traffic.maxConnections(),
        "blocked_clients:" + traffic.waiting());
  }

  /** Reports the memory of the process. {@code maxmemory} is 0 because data is stored on disk. */
  private static List<String> memory(Invocation call) {
    long used = RedisTraffic.heapBytes();
    long peak = call.runner().traffic().memoryPeak();
    List<String> lines = new ArrayList<>();
    lines.add("used_memory:" + used);
    lines.add("used_memory_human:" + human(used));
    lines.add("used_memory_peak:" + peak);
    lines.add("used_memory_peak_human:" + human(peak));
    ProcessFigures process = ProcessFigures.now();
    if (process != null) {
      lines.add("used_memory_rss:" + process.residentBytes());
      lines.add("used_memory_rss_human:" + human(process.residentBytes()));
    }
    lines.add("maxmemory:0");
    lines.add("maxmemory_human:0B");
    lines.add("maxmemory_policy:noeviction");
    return lines;
  }

  private static String human(long bytes) {
    return decimal(bytes / (double) (1 << 20)) + "M";
  }

  private static String decimal(double number) {
    return String.format(Locale.ROOT, "%.2f", number);
  }

  /** Reports that no background save is pending: acknowledged writes are already in the journal. */
  private static List<String> persistence(Invocation call) {
    return List.of(
        "loading:" + (call.store().notReadyBecause() == null ? 0 : 1),
        "rdb_bgsave_in_progress:0",
        "aof_enabled:1",
        "aof_rewrite_in_progress:0");
  }

  private static List<String> statistics(Invocation call) {
    RedisTraffic traffic = call.runner().traffic();
    Channels channels = call.store().notReadyBecause() == null ? call.channels() : null;
    return List.of(
        "total_connections_received:" + traffic.opened(),
        "total_commands_processed:" + traffic.statistics().commands(),
        "instantaneous_ops_per_sec:" + traffic.commandsPerSecond(),
        "total_net_input_bytes:" + traffic.receivedBytes(),
        "total_net_output_bytes:" + traffic.sentBytes(),
        // This is always 0, because at the connection limit a new connection replaces an idle
        // connection.
        "rejected_connections:0",
        "evicted_keys:0",
        "pubsub_channels:" + (channels == null ? 0 : channels.count(Kind.CHANNEL)),
        "pubsub_patterns:" + (channels == null ? 0 : channels.count(Kind.PATTERN)),
        "pubsubshard_channels:" + (channels == null ? 0 : channels.count(Kind.SHARDED)),
        "total_error_replies:" + traffic.statistics().errors());
  }

  private static List<String> processor() {
    ProcessFigures process = ProcessFigures.now();
    return process == null
        ? List.of()
        : List.of(
            "used_cpu_sys:" + decimal(process.systemSeconds()),
            "used_cpu_user:" + decimal(process.userSeconds()));
  }

  /**
   * The resource usage of this process as reported by Linux.
   *
   * @param residentBytes the resident set size
   * @param systemSeconds the CPU time spent in kernel mode
   * @param userSeconds the CPU time spent in user mode
   */
  private record ProcessFigures(long residentBytes, double systemSeconds, double userSeconds) {
    /**
     * The unit of CPU times in {@code /proc} (USER_HZ), which is the same on all Linux machines.
     */
    private static final double TICKS_PER_SECOND = 100;

    /** Reads the current usage from {@code /proc}, or returns null if that is unavailable. */
    static @Nullable ProcessFigures now() {
      try {
        String all = Files.readString(Path.of("/proc/self/stat"));
        // Split the fields after the process name, which is in parentheses and may contain spaces.
        String[] numbers = all.substring(all.lastIndexOf(')') + 2).split(" ");
        String memory =
            Files.readAllLines(Path.of("/proc/self/status")).stream()
                .filter(line -> line.startsWith("VmRSS:"))
                .findFirst()
                .orElseThrow();
        return new ProcessFigures(
            Long.parseLong(memory.replaceAll("[^0-9]", "")) << 10,
            Long.parseLong(numbers[12]) / TICKS_PER_SECOND,
            Long.parseLong(numbers[11]) / TICKS_PER_SECOND);
      } catch (IOException | RuntimeException e) {
        return null;
      }
    }
  }
}
