package aitta.server.store.backup;

import aitta.api.BackupList;
import aitta.api.BackupName;
import aitta.api.BackupReport;
import aitta.api.BackupReport.State;
import aitta.api.BackupSchedule;
import aitta.api.Json;
import aitta.core.model.ExplainedFailure;
import aitta.core.model.NodeId;
import aitta.server.cluster.control.ControlRequests;
import aitta.server.store.backup.continuous.ContinuousBackup;
import aitta.server.store.backup.format.Manifest;
import aitta.server.store.backup.format.TimeSpan;
import aitta.server.store.backup.full.BackupCoordinator;
import aitta.server.store.backup.full.NodeBackup;
import aitta.server.support.concurrent.Stages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lists the cluster's most recent backups. No index of backups is stored, because operators copy
 * and delete backup folders by hand. Instead, each node reads its own backup folder on request, and
 * the requesting node merges the results. This class is thread-safe.
 */
final class BackupCatalog {
  /** The control-plane topic of the request for one node's backups. */
  static final String TOPIC = "backup-list";

  static final int MAX_BACKUPS = 50;
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /**
   * One node's share of one backup.
   *
   * @param modifiedMillis when the backup's folder was last modified, which orders the backups
   * @param members the nodes that belong in the backup; empty unless the share has a manifest
   * @param missing the members that are known to have written no share
   */
  record Share(
      String name,
      long modifiedMillis,
      BackupReport.Node report,
      List<String> members,
      List<String> missing) {}

  /** A node's response, which has either its shares or the reason why it cannot list them. */
  record Listing(@Nullable List<Share> shares, @Nullable String failure) {}

  private final Path root;
  private final String node;
  private final NodeBackup full;
  private final ContinuousBackup continuous;
  private final Supplier<BackupSchedule> schedules;
  private final Function<Supplier<String>, CompletionStage<String>> threads;
  private final Clock clock;
  // The latest listing of this node's folder, and its deadline. This object's monitor guards both.
  private CompletableFuture<String> listing = CompletableFuture.completedFuture("");
  private Instant deadline = Instant.MIN;

  /**
   * Creates the catalog of one node.
   *
   * @param schedules supplies the schedule of the continuous backup, or null if there is none
   * @param threads runs a task that may block
   */
  BackupCatalog(
      Path root,
      String node,
      NodeBackup full,
      ContinuousBackup continuous,
      Supplier<BackupSchedule> schedules,
      Function<Supplier<String>, CompletionStage<String>> threads,
      Clock clock) {
    this.root = root;
    this.node = node;
    this.full = full;
    this.continuous = continuous;
    this.schedules = schedules;
    this.threads = threads;
    this.clock = clock;
  }

  /**
   * Responds to a request for this node's shares. Concurrent requests use the same listing, so a
   * console that polls a hanging folder blocks only one of the threads that backups need.
   */
  synchronized CompletionStage<String> respond() {
    if (listing.isDone()) {
      deadline = clock.instant().plus(TIMEOUT);
      listing = threads.apply(() -> Json.text(readFolder())).toCompletableFuture();
    } else if (clock.instant().isAfter(deadline)) {
      String failure = root.toAbsolutePath() + " is not responding; check its disk or mount";
      return CompletableFuture.completedStage(Json.text(new Listing(null, failure)));
    }
    return listing;
  }

  private Listing readFolder() {
    Map<String, Instant> modified = new HashMap<>(full.attempts());
    if (Files.isDirectory(root)) {
      try (Stream<Path> folders = Files.list(root)) {
        folders.forEach(
            folder ->
                modified.put(
                    folder.getFileName().toString(),
                    Instant.ofEpochMilli(folder.toFile().lastModified())));
      } catch (IOException | UncheckedIOException e) {
        return new Listing(
            null, "the backup directory cannot be read: " + ExplainedFailure.explain(e));
      }
    }
    BackupSchedule schedule = schedules.get();
    if (schedule != null) {
      modified.put(schedule.name(), clock.instant());
    }
    List<Share> shares =
        modified.entrySet().stream()
            .filter(entry -> BackupName.isLegal(entry.getKey()))
            .sorted(Map.Entry.<String, Instant>comparingByValue().reversed())
            .flatMap(entry -> Stream.ofNullable(share(entry.getKey(), entry.getValue())))
            .limit(MAX_BACKUPS)
            .toList();
    return new Listing(shares, null);
  }

  /** Returns this node's share of a backup, or null if it has none. */
  private @Nullable Share share(String name, Instant modified) {
    long millis = modified.toEpochMilli();
    BackupReport.Node report;
    try {
      report = continuous.report(name);
      if (report != null) {
        TimeSpan span = continuous.restorable(name);
        if (span != null) {
          report =
              report.with(new BackupReport.Span(span.from().toString(), span.until().toString()));
        }
      } else {
        report = full.report(name);
        if (report != null && report.state() == State.DONE) {
          Manifest manifest = Manifest.read(Path.of(report.path()));
          return new Share(name, millis, report, manifest.members(), manifest.missing());
        }
      }
    } catch (IOException | UncheckedIOException e) {
      report = withoutFiles(node, State.FAILED, ExplainedFailure.explain(e));
    }
    return report == null ? null : new Share(name, millis, report, List.of(), List.of());
  }

  /** Asks all reachable nodes for their shares, and merges them. Never blocks. */
  static CompletionStage<BackupList> list(ControlRequests nodes) {
    Set<NodeId> members = new TreeSet<>(nodes.members());
    Map<NodeId, CompletableFuture<String>> responses = new TreeMap<>();
    for (NodeId member : members) {
      if (nodes.isReachable(member)) {
        int millis = (int) TIMEOUT.toMillis();
        responses.put(member, nodes.ask(member, TOPIC, "{}", millis).toCompletableFuture());
      }
    }
    return Stages.nonNullResults(responses).thenApply(documents -> merge(members, documents));
  }

  private static BackupList merge(Set<NodeId> members, Map<NodeId, String> documents) {
    Set<String> listed = new TreeSet<>();
    List<BackupReport.Node> unlisted = new ArrayList<>();
    Map<String, List<Share>> byName = new TreeMap<>();
    for (NodeId member : members) {
      String document = documents.get(member);
      Listing listing = document == null ? null : Json.parse(document, Listing.class);
      if (listing == null) {
        unlisted.add(withoutFiles(member.value(), State.UNREACHABLE, null));
      } else if (listing.shares() == null) {
        unlisted.add(withoutFiles(member.value(), State.FAILED, listing.failure()));
      } else {
        listed.add(member.value());
        for (Share share : listing.shares()) {
          byName.computeIfAbsent(share.name(), name -> new ArrayList<>()).add(share);
        }
      }
    }
    List<String> current = members.stream().map(NodeId::value).toList();
    List<BackupReport> backups =
        byName.values().stream()
            .sorted(Comparator.comparingLong(BackupCatalog::modifiedMillis).reversed())
            .limit(MAX_BACKUPS)
            .map(shares -> report(shares, current, listed))
            .toList();
    return new BackupList(backups, unlisted);
  }

  private static long modifiedMillis(List<Share> shares) {
    return shares.stream().mapToLong(Share::modifiedMillis).max().orElseThrow();
  }

  /**
   * Builds the report of one backup. If a manifest names the members at the time of the backup, the
   * report covers those nodes, so that a node that joined later does not count as missing.
   *
   * @param current the current members
   * @param listed the members that have listed their shares
   */
  private static BackupReport report(List<Share> shares, List<String> current, Set<String> listed) {
    List<String> recorded =
        shares.stream().flatMap(share -> share.members().stream()).distinct().toList();
    Map<String, BackupReport.Node> nodes = new TreeMap<>();
    for (String member : recorded.isEmpty() ? current : recorded) {
      boolean isMissing =
          listed.contains(member)
              || shares.stream().anyMatch(share -> share.missing().contains(member));
      nodes.put(member, withoutFiles(member, isMissing ? State.MISSING : State.UNREACHABLE, null));
    }
    shares.forEach(share -> nodes.put(share.report().node(), share.report()));
    return BackupCoordinator.summarize(shares.get(0).name(), List.copyOf(nodes.values()));
  }

  private static BackupReport.Node withoutFiles(String node, State state, @Nullable String detail) {
    return new BackupReport.Node(node, state, null, 0, null, detail);
  }
}
