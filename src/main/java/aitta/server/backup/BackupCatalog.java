package aitta.server.backup;

import static aitta.server.backup.full.BackupCoordinator.withoutFiles;

import aitta.api.BackupReport;
import aitta.api.BackupReport.State;
import aitta.api.BackupSchedule;
import aitta.api.text.BackupName;
import aitta.api.wire.BackupList;
import aitta.core.model.ExplainedFailure;
import aitta.core.model.NodeId;
import aitta.server.backup.continuous.ContinuousBackup;
import aitta.server.backup.continuous.StoredShare;
import aitta.server.backup.format.TimeSpan;
import aitta.server.backup.full.BackupCoordinator;
import aitta.server.backup.full.NodeBackup;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.backup.storage.StorageFailedException;
import aitta.server.cluster.control.ControlOutcome;
import aitta.server.cluster.control.ControlRequests;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.control.Topic.Codec;
import aitta.server.cluster.control.Topic.Empty;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.config.TimeLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists the cluster's most recent backups. No index of backups is stored, because operators copy
 * and delete backup folders by hand. Instead, each node reads its own backup folder on request, and
 * the requesting node merges the results. This class is thread-safe.
 */
final class BackupCatalog {
  private static final Logger LOG = LoggerFactory.getLogger(BackupCatalog.class);

  /** The control-plane topic of the request for one node's backups. */
  static final Topic<Empty, Listing> TOPIC =
      new Topic<>("backup-list", Codec.empty("{}"), Codec.json(Listing.class));

  static final int MAX_BACKUPS = 50;
  static final Duration TIMEOUT = TimeLimits.DEFAULT.backupListing();

  /** How long a listing that finished too late for its request is used for later requests. */
  static final Duration LATE_RESULT_LIFETIME = Duration.ofMinutes(1);

  /**
   * One node's share of one backup.
   *
   * @param modifiedMillis when the share was last written to, which orders the backups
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

  private final BackupStorage root;
  private final String node;
  private final NodeBackup full;
  private final ContinuousBackup continuous;
  private final FormerShares former;
  private final Supplier<@Nullable BackupSchedule> schedules;
  private final Function<Supplier<Listing>, CompletionStage<Listing>> threads;
  private final Clock clock;
  private final Duration listingTimeout;
  // The latest listing of this node's folder, and its deadline. This object's monitor guards both.
  private CompletableFuture<Listing> listing =
      CompletableFuture.completedFuture(new Listing(List.of(), null));
  private Instant deadline = Instant.MIN;
  private volatile Instant reusableUntil = Instant.MIN;

  /**
   * Creates the catalog of one node.
   *
   * @param threads runs a task that may block
   */
  BackupCatalog(
      BackupStorage root,
      String node,
      NodeBackup full,
      ContinuousBackup continuous,
      FormerShares former,
      Supplier<@Nullable BackupSchedule> schedules,
      Function<Supplier<Listing>, CompletionStage<Listing>> threads,
      Clock clock,
      Duration listingTimeout) {
    this.root = root;
    this.node = node;
    this.full = full;
    this.continuous = continuous;
    this.former = former;
    this.schedules = schedules;
    this.threads = threads;
    this.clock = clock;
    this.listingTimeout = listingTimeout;
  }

  /**
   * Responds to a request for this node's shares. Concurrent requests use the same listing, so a
   * console that polls a hanging folder blocks only one of the threads that backups need. A storage
   * that is too slow for every request is still listed, but with a delay.
   */
  synchronized CompletionStage<Listing> respond() {
    Instant now = clock.instant();
    if (listing.isDone() && now.isAfter(reusableUntil)) {
      Instant due = now.plus(listingTimeout);
      deadline = due;
      listing = threads.apply(() -> readFolder(due)).toCompletableFuture();
    } else if (!listing.isDone() && now.isAfter(deadline)) {
      return CompletableFuture.completedStage(new Listing(null, NodeBackup.notResponding(root)));
    }
    return listing;
  }

  private Listing readFolder(Instant due) {
    Listing found;
    try {
      found = new Listing(shares(), null);
    } catch (IOException | UncheckedIOException e) {
      found = new Listing(null, "the backups cannot be listed: " + ExplainedFailure.explain(e));
    }
    Instant now = clock.instant();
    reusableUntil = now.isAfter(due) ? now.plus(LATE_RESULT_LIFETIME) : Instant.MIN;
    return found;
  }

  private List<Share> shares() throws IOException {
    Map<String, Instant> modified = new HashMap<>(full.attempts());
    BackupSchedule schedule = schedules.get();
    if (schedule != null) {
      modified.put(schedule.name(), clock.instant());
    }
    Map<String, StoredShare> stored = new HashMap<>();
    for (String name : root.list().folders().stream().filter(BackupName::isLegal).toList()) {
      try {
        StoredShare share = StoredShare.list(root.folder(name).folder(node));
        if (!share.isEmpty()) {
          stored.put(name, share);
          modified.putIfAbsent(name, share.modified());
        }
      } catch (FileSystemException e) {
        LOG.debug("the folder '{}' is not a readable backup: {}", name, e.toString());
      }
    }
    List<Share> shares = new ArrayList<>();
    for (Map.Entry<String, Instant> backup :
        modified.entrySet().stream()
            .sorted(Map.Entry.<String, Instant>comparingByValue().reversed())
            .limit(MAX_BACKUPS)
            .toList()) {
      String name = backup.getKey();
      NodeBackup.Status status = status(name, stored.get(name));
      if (status != null) {
        long millis = backup.getValue().toEpochMilli();
        List<BackupReport.Node> reports = new ArrayList<>(List.of(status.report()));
        status.members().forEach(member -> former.find(name, member).ifPresent(reports::add));
        for (BackupReport.Node report : reports) {
          shares.add(new Share(name, millis, report, status.members(), status.missing()));
        }
      }
    }
    return shares;
  }

  /**
   * Returns the status of this node's share of a backup, or null if it has none.
   *
   * @param share null if the node has no files of the backup
   * @throws StorageFailedException if the object store has failed, so that no share can be read
   */
  private NodeBackup.@Nullable Status status(String name, @Nullable StoredShare share)
      throws StorageFailedException {
    try {
      BackupReport.Node report = continuous.report(name);
      if (share == null) {
        return report == null ? full.status(name) : new NodeBackup.Status(report);
      }
      NodeBackup.Status status =
          report == null ? full.status(name, share) : new NodeBackup.Status(report);
      if (share.kind() instanceof StoredShare.Continuous files && files.span() != null) {
        TimeSpan span = files.span();
        return new NodeBackup.Status(
            Objects.requireNonNull(status)
                .report()
                .with(new BackupReport.Span(span.from().toString(), span.until().toString())));
      }
      return status;
    } catch (StorageFailedException e) {
      throw e;
    } catch (IOException | UncheckedIOException e) {
      return new NodeBackup.Status(withoutFiles(node, State.FAILED, ExplainedFailure.explain(e)));
    }
  }

  /** Asks all reachable nodes for their shares, and merges them. Never blocks. */
  static CompletionStage<BackupList> list(ControlRequests nodes) {
    Set<NodeId> members = new TreeSet<>(nodes.members());
    List<NodeId> asked = members.stream().filter(nodes::isReachable).toList();
    return Stages.fanOut(
            asked, node -> nodes.ask(node, TOPIC, Empty.INSTANCE, (int) TIMEOUT.toMillis()))
        .thenApply(outcomes -> merge(members, outcomes));
  }

  private static BackupList merge(
      Set<NodeId> members, Map<NodeId, ControlOutcome<Listing>> outcomes) {
    Set<String> listed = new TreeSet<>();
    List<BackupReport.Node> unlisted = new ArrayList<>();
    Map<String, List<Share>> byName = new TreeMap<>();
    for (NodeId member : members) {
      ControlOutcome<Listing> outcome = outcomes.get(member);
      Listing listing =
          outcome instanceof ControlOutcome.Responded<Listing> sent ? sent.value() : null;
      if (outcome instanceof ControlOutcome.Failed<Listing> failed) {
        unlisted.add(withoutFiles(member.value(), State.FAILED, failed.detail()));
      } else if (listing == null) {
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
}
