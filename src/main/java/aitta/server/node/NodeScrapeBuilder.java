package aitta.server.node;

import aitta.api.Alert;
import aitta.api.ClusterReport;
import aitta.api.ScrubReport;
import aitta.core.fairness.ShareStatistics;
import aitta.core.model.BucketScope;
import aitta.core.model.NodeId;
import aitta.core.quota.QuotaPolicy;
import aitta.core.ring.Ring;
import aitta.server.cluster.NodeContext;
import aitta.server.cluster.membership.view.ClusterView;
import aitta.server.cluster.peer.Peers;
import aitta.server.cluster.peer.message.NodeReport;
import aitta.server.cluster.peer.message.RangeMessage.RangeRepair;
import aitta.server.cluster.peer.message.RangeTransfer;
import aitta.server.cluster.request.CoordinatorStatistics;
import aitta.server.eventual.antientropy.RepairScheduler;
import aitta.server.eventual.hint.HintStatistics;
import aitta.server.eventual.replica.ReplicaStatistics;
import aitta.server.eventual.replica.table.RangeStatistics;
import aitta.server.eventual.replica.table.RowCache;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.http.HttpServer;
import aitta.server.frontend.redis.CommandStatistics;
import aitta.server.frontend.redis.RedisPorts;
import aitta.server.frontend.redis.RedisTraffic;
import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.journal.JournalStatistics;
import aitta.server.persistence.state.StateStatistics;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.StorageException;
import aitta.server.store.admin.NodeState;
import aitta.server.store.admin.Reports;
import aitta.server.store.feed.FeedStatistics;
import aitta.server.store.quota.Quotas;
import aitta.server.strong.replica.RaftStatistics;
import aitta.server.support.memory.Account;
import aitta.server.support.memory.Accounts;
import aitta.server.support.metrics.ScrapeBuilder;
import io.prometheus.metrics.model.snapshots.Labels;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Reads the metrics of a running node's components for one scrape. Components that have not started
 * yet contribute no metrics. The constructor may block on disk I/O.
 */
final class NodeScrapeBuilder extends ScrapeBuilder {
  NodeScrapeBuilder(
      NodeContext node,
      HttpServer edge,
      RedisPorts redis,
      AdmissionQueue.Statistics admission,
      List<ClusterReport.State> states,
      ActorSystem<?> system,
      DataPlane data) {
    ClusterView view = node.view().get();
    gauge("aitta_node_ready", "1 while the node serves requests", node.readiness().get().ready());
    states(states);
    gauge("aitta_http_open_requests", "Requests in progress", edge.open());
    gauge(
        "aitta_http_body_bytes", "Request and response bodies in memory, bytes", edge.bodyBytes());
    gauge(
        "aitta_coordinator_hottest_key_share",
        "Share of all requests that go to the most requested key; 0 if none stands out",
        data.activity().traffic().hottestKeyShare());
    redis(redis.traffic());
    admission(admission);
    shares(edge, redis, data.actors());
    accounts(node.accounts());
    cluster(view);
    JournalMonitor.get(system).statistics().ifPresent(this::journal);
    store(data.store());
    gauge(
        "aitta_clock_ahead_seconds",
        "Distance of the highest timestamp received ahead of this node's clock",
        data.clock().aheadMillis() / 1000.0);
    counter(
        "aitta_clock_not_adopted",
        "Timestamps ignored because they were too far ahead",
        data.clock().notAdopted());
    List<Alert> alerts = NodeState.alerts(view.self().value(), states);
    if (data.actors() != null) {
      actors(data.actors(), data.actors().admin.reports().of(view.self()), view.peers().keySet());
      alerts = Reports.cluster(node.view().get(), data.actors().admin.reports(), Map.of()).alerts();
    }
    flags(
        "aitta_alerts",
        "1 for each condition in the cluster that needs an operator",
        alerts.stream()
            .map(one ->
                Labels.of("kind", one.kind(), "severity", one.severity(), "node_id", one.node())));
  }

  private void states(List<ClusterReport.State> own) {
    Map<String, Long> phases = new TreeMap<>(Map.of(NodeState.SERVING, 0L));
    NodeState.PHASES.forEach(phase -> phases.put(phase.label(), 0L));
    phases.put(NodeState.phaseOf(own), 1L);
    gauges("aitta_node_phase", "1 for the phase that this node is in", "phase", phases);
    Map<String, Long> states = new TreeMap<>();
    for (NodeState state : NodeState.values()) {
      states.put(state.label(), state.isAmong(own) ? 1L : 0L);
    }
    gauges("aitta_node_state", "1 for each state that this node is in", "state", states);
  }

  private void actors(DataWiring data, NodeReport own, Set<NodeId> members) {
    gauge("aitta_ring_transfers", "Ranges being transferred to this node", own.transfers().size());
    messages(data.shared.peers());
    coordinators(data.wiring.engines().statistics());
    logs(data.wiring.logStatistics());
    feeds(data.store.feeds().statistics());
    hints(data.wiring.local().hintStatistics(), members);
    replicas(data.wiring.local().router().statistics());
    scrub(data.scrubber().report(), data.scrubber().completedMillis());
    quotas(data.store.quotas());
    repair(data.admin.repairs().own().join(), data.wiring.repair().totals);
    rowCache(data.wiring.local().rowCache().statistics());
    transfers(data.wiring.repair().transfers(), data.store.throttling().handoff().bytesPerSecond());
    gauge(
        "aitta_backup_age_seconds",
        "Time since the continuous backup last saved all of this node's data",
        seconds(data.admin.backups().continuous().age()));
    gauge(
        "aitta_backup_one_time_age_seconds",
        "Time since the start of the last complete one-time backup",
        seconds(data.admin.backups().oneTime().age()));
  }

  private void admission(AdmissionQueue.Statistics queue) {
    gauge("aitta_admission_limit_seats", "The limit on the work that runs at once", queue.limit());
    gauge("aitta_admission_used_seats", "The work that runs", queue.seats());
    gauge("aitta_admission_queued", "Requests that wait for admission", queue.queued());
    counter("aitta_admission_admitted", "Requests that were admitted", queue.admitted());
    counter(
        "aitta_admission_wait_seconds",
        "Time for which the admitted requests were queued",
        queue.waitedNanos() / 1e9);
  }

  private void quotas(Quotas quotas) {
    Map<BucketScope, Long> used = new HashMap<>();
    Map<BucketScope, Long> limits = new HashMap<>();
    for (QuotaPolicy.Quota quota : quotas.all()) {
      used.put(quota.scope(), quota.usage().bytes());
      limits.put(quota.scope(), quota.limitBytes());
    }
    gauges("aitta_quota_used_bytes", "Usage of each quota in the cluster, bytes", "quota", used);
    gauges("aitta_quota_limit_bytes", "Limit of each quota, bytes", "quota", limits);
    counters("aitta_quota_refusals", "Writes that each quota refused", "quota", quotas.refusals());
  }

  private void scrub(ScrubReport.Node scrub, long completedMillis) {
    gauge("aitta_scrub_last_pass_timestamp_seconds", "End of the last pass", completedMillis / 1e3);
    counter("aitta_scrub_verified_bytes", "Bytes verified by the scrub", scrub.verifiedBytes());
    gauge("aitta_scrub_findings", "Damaged files found by the latest pass", scrub.found().size());
    gauge("aitta_storage_unreadable", "Files and tables to be repaired", scrub.unreadable().size());
  }

  private static double seconds(@Nullable Duration age) {
    return age == null ? Double.NaN : age.toMillis() / 1000.0;
  }

  private void accounts(Accounts accounts) {
    Map<String, Long> used = new TreeMap<>();
    Map<String, Long> capacities = new TreeMap<>();
    Map<String, Long> waiting = new TreeMap<>();
    for (Account account : accounts.all()) {
      used.put(account.name(), account.used());
      capacities.put(account.name(), account.capacity());
      waiting.put(account.name(), (long) account.waiting());
    }
    gauges("aitta_memory_used_bytes", "Memory in use in each account, bytes", "account", used);
    gauges("aitta_memory_capacity_bytes", "Size of each account, bytes", "account", capacities);
    gauges("aitta_memory_waiting", "Requests that wait for each account", "account", waiting);
  }

  private void shares(HttpServer http, RedisPorts redis, @Nullable DataWiring data) {
    Map<String, ShareStatistics> all = new TreeMap<>();
    all.put("http_connections", http.connections());
    all.put("management_connections", http.managementConnections());
    all.put("redis_connections", redis.connections());
    all.put("redis_waiters", redis.traffic().waiters());
    if (data != null) {
      all.put("listings", data.store.listings().statistics());
      all.put("feeds", data.store.feeds().statistics().shares());
      all.put("deletions", data.store.deletions().statistics());
      all.put("explanations", data.store.explainer().statistics());
      all.put("script_bytes", data.channels.scripts().statistics());
      all.put("message_bytes", data.channels.queuedMessages());
      all.put("blocked_bytes", data.wiring.logStatistics().blockedCommands());
    }
    gauges(
        "aitta_share_used",
        "Use of a resource that tenants share",
        "resource",
        read(all, ShareStatistics::used));
    gauges(
        "aitta_share_limit",
        "Limit of a resource that tenants share",
        "resource",
        read(all, ShareStatistics::limit));
    counters(
        "aitta_share_refused",
        "Claims refused because their tenant had its share of a full resource",
        "resource",
        read(all, ShareStatistics::refused));
    counters(
        "aitta_share_displaced",
        "Holders of a full resource that had to make room for others",
        "resource",
        read(all, ShareStatistics::displaced));
  }

  private static Map<String, Long> read(
      Map<String, ShareStatistics> all, ToLongFunction<ShareStatistics> metric) {
    Map<String, Long> values = new TreeMap<>();
    all.forEach((resource, statistics) -> values.put(resource, metric.applyAsLong(statistics)));
    return values;
  }

  private void redis(RedisTraffic redis) {
    gauge("aitta_redis_connections", "Open Redis client connections", redis.connections());
    counter("aitta_redis_connections_opened", "Redis connections since startup", redis.opened());
    counter(
        "aitta_redis_connections_ended",
        "Redis connections closed for lack of memory",
        redis.ended());
    Map<String, Long> errors = new TreeMap<>();
    for (CommandStatistics.ErrorCause cause : CommandStatistics.ErrorCause.values()) {
      errors.put(cause.name().toLowerCase(Locale.ROOT), redis.statistics().errors(cause));
    }
    counters("aitta_redis_errors", "Error replies to Redis commands", "cause", errors);
    gauge("aitta_redis_held_bytes", "Memory of commands and replies, bytes", redis.heldBytes());
  }

  private void cluster(ClusterView view) {
    Map<String, Long> statuses = new TreeMap<>();
    for (ClusterReport.Status status : ClusterReport.Status.values()) {
      statuses.put(status.name().toLowerCase(Locale.ROOT), 0L);
    }
    for (ClusterReport.Status status : Reports.statuses(view)) {
      statuses.merge(status.name().toLowerCase(Locale.ROOT), 1L, Long::sum);
    }
    gauges("aitta_membership_nodes", "Nodes by status, as seen by this node", "status", statuses);
    gauge(
        "aitta_membership_unreachable",
        "Nodes that this node cannot reach",
        view.peers().keySet().stream().filter(peer -> !view.isDirect(peer)).count());
    gauge(
        "aitta_membership_outsiders",
        "Reachable nodes that are not up in the Pekko cluster of this node",
        view.outsiders().size());
    gauge("aitta_ring_version", "Version of the ring", view.ring().map(Ring::version).orElse(0L));
    gauge(
        "aitta_ring_ranges_owned",
        "Ranges that this node owns",
        view.ring().map(ring -> ring.rangesOwnedBy(view.self()).size()).orElse(0));
  }

  private void messages(Peers peers) {
    counter("aitta_peer_sent", "Messages sent to other nodes", peers.sentCount());
    counter(
        "aitta_peer_unsent",
        "Messages not sent at once because the node's address is unknown or its queue is full",
        peers.unsentCount());
    counter("aitta_peer_received", "Messages received from other nodes", peers.receivedCount());
  }

  private void coordinators(CoordinatorStatistics coordinators) {
    counter(
        "aitta_coordinator_hedges",
        "Reads that asked one more owner because another was slow",
        coordinators.hedges().sum());
    counter(
        "aitta_coordinator_fallbacks",
        "Requests to fallback nodes",
        coordinators.fallbacks().sum());
    counter(
        "aitta_coordinator_read_repairs",
        "Stale replicas repaired by reads",
        coordinators.readRepairs().sum());
    counter(
        "aitta_coordinator_forwards",
        "Writes forwarded to an owner that coordinates them",
        coordinators.forwards().sum());
  }

  private void logs(RaftStatistics logs) {
    gauge("aitta_raft_ranges_led", "Ranges whose strong buckets this node leads", logs.ledCount());
    gauge(
        "aitta_raft_open_requests",
        "Requests in progress on this node's Raft leaders",
        logs.openCount());
    counter(
        "aitta_raft_entries",
        "Raft entries that this node knows to be committed",
        logs.committedCount());
    counter(
        "aitta_raft_requests",
        "Requests executed by this node's Raft leaders",
        logs.executedCount());
    gauge(
        "aitta_raft_deferred_tenants",
        "Tenants whose long requests wait because they have used up their share of a range",
        logs.deferredTenants());
    counter(
        "aitta_raft_deferred_refusals",
        "Long requests that timed out because their tenant had used up its share of a range",
        logs.overShareCount());
  }

  private void feeds(FeedStatistics feeds) {
    gauge("aitta_feed_open", "Open change feeds", feeds.shares().used());
    counter("aitta_feed_changes", "Changes delivered to change feeds", feeds.delivered().sum());
    counter(
        "aitta_feed_cut", "Feeds closed because no owner of a range responded", feeds.cut().sum());
  }

  private void hints(HintStatistics hints, Set<NodeId> members) {
    gauges(
        "aitta_hint_held",
        "Hints stored for each node",
        "target",
        Objects.requireNonNullElse(hints.counts(), Map.of()));
    counters(
        "aitta_hint_delivered",
        "Hints delivered to their target",
        "target",
        hints.deliveredCounts(members));
    counter("aitta_hint_kept", "Hints stored for unreachable owners", hints.stored().sum());
    counter("aitta_hint_refused", "Hints refused because there is no room", hints.refused().sum());
    counter(
        "aitta_hint_left_to_repair",
        "Hints dropped because they were too old; anti-entropy repairs their keys",
        hints.expired().sum());
    gauge(
        "aitta_hint_damaged_places", "Corrupt regions in the stored hints", hints.damagedPlaces());
    gauge("aitta_hint_bytes", "Size of all hints, bytes", hints.bytes());
  }

  private void replicas(ReplicaStatistics replicas) {
    RangeStatistics held = replicas.total();
    gauge("aitta_replica_keys", "Keys in this node's replicas", held.keys());
    gauge("aitta_replica_bytes", "Size of the values in this node's replicas, bytes", held.bytes());
    gauge(
        "aitta_replica_ranges_ready",
        "Ranges whose replica here serves requests",
        replicas.readyRanges());
    gauge(
        "aitta_replica_ranges_catching_up",
        "Ranges whose replica here is catching up and does not count for strict reads",
        replicas.readyRanges() - replicas.caughtUpRanges());
  }

  private void repair(List<RangeRepair> ranges, RepairScheduler.Totals totals) {
    counter(
        "aitta_antientropy_keys_compared",
        "Keys compared one by one between replicas",
        totals.keysCompared().sum());
    counter(
        "aitta_antientropy_keys_repaired",
        "Keys repaired on a replica",
        totals.keysRepaired().sum());
    gauge(
        "aitta_antientropy_ranges_compared",
        "Ranges that this node has compared completely",
        ranges.stream().filter(range -> range.lastRunMillis() > 0).count());
    gauge(
        "aitta_antientropy_ranges_apart",
        "Ranges whose replicas still differed after the last comparison",
        ranges.stream().filter(range -> range.lastRunMillis() > 0 && !range.inSync()).count());
  }

  private void journal(JournalStatistics journal) {
    gauge("aitta_journal_segments", "Segments in use", journal.segments());
    gauge("aitta_journal_spares", "Preallocated files for later segments", journal.spares());
    gauge("aitta_journal_disk_bytes", "Size of all files of the journal", journal.bytesOnDisk());
    gauge(
        "aitta_journal_in_use_bytes",
        "Size of records in segments still needed",
        journal.bytesInUse());
    gauge("aitta_journal_queued", "Writes waiting for the writer thread", journal.queued());
    counter("aitta_journal_groups", "Group commits, each with one fsync", journal.groups());
    counter("aitta_journal_records", "Records written", journal.records());
    counter("aitta_journal_record_bytes", "Bytes of records written", journal.recordBytes());
    gauge(
        "aitta_journal_group_records",
        "Records in the latest group commit",
        journal.lastGroupRecords());
    counter("aitta_journal_failures", "Failures of the journal's disk", journal.failures());
    JournalStatistics.Fsyncs fsyncs = journal.fsyncs();
    durationHistogram(
        "aitta_journal_fsync_seconds",
        "Time to fsync a group commit",
        fsyncs.boundsNanos(),
        fsyncs.counts(),
        fsyncs.sumNanos());
  }

  private void store(StateStore store) {
    try {
      state(store.statistics());
      disk(store.diskSpace());
    } catch (StorageException e) {
      // The store is being closed, so this scrape omits its metrics.
    }
  }

  private void state(StateStatistics state) {
    gauge("aitta_storage_table_bytes", "RocksDB table files", state.tableBytes());
    gauge("aitta_storage_blob_bytes", "RocksDB blob files", state.blobBytes());
    gauge("aitta_storage_memtable_bytes", "RocksDB memtables", state.memtableBytes());
    gauge("aitta_storage_block_cache_bytes", "RocksDB block cache", state.blockCacheBytes());
    gauge("aitta_storage_table_reader_bytes", "RocksDB indexes", state.tableReaderBytes());
    counter("aitta_storage_blob_read_bytes", "Bytes read from blob files", state.blobBytesRead());
    counter("aitta_storage_block_cache_hits", "Blocks found in the cache", state.blockCacheHits());
    counter("aitta_storage_block_cache_misses", "Blocks read from disk", state.blockCacheMisses());
    counter(
        "aitta_storage_filter_hits",
        "Reads of absent rows answered by a filter",
        state.filterHits());
    counter("aitta_storage_flushed_bytes", "Bytes written by flushes", state.flushedBytes());
    counter(
        "aitta_storage_compaction_read_bytes",
        "Bytes read by compaction",
        state.compactionReadBytes());
    counter(
        "aitta_storage_compaction_written_bytes",
        "Bytes written by compaction",
        state.compactionWrittenBytes());
    gauge(
        "aitta_storage_pending_compaction_bytes",
        "Bytes waiting for compaction",
        state.pendingCompactionBytes());
    counter(
        "aitta_storage_stall_seconds",
        "Total time that writes waited for flush or compaction",
        state.stallMicros() / 1e6);
    gauge("aitta_storage_level0_files", "Files that every read must check", state.level0Files());
    counter(
        "aitta_storage_background_errors",
        "Failed flushes and compactions",
        state.backgroundErrors());
    gauge(
        "aitta_storage_writes_stopped",
        "1 while writes wait for compaction",
        state.writesStopped());
  }

  private void rowCache(RowCache.Statistics rowCache) {
    gauge(
        "aitta_storage_row_cache_bytes",
        "Size of rows cached in the heap, approximately",
        rowCache.bytes());
    counter("aitta_storage_row_cache_hits", "Rows found in the heap cache", rowCache.hits());
    counter(
        "aitta_storage_row_cache_misses", "Rows not found in the heap cache", rowCache.misses());
  }

  private void disk(DiskSpace disk) {
    gauge("aitta_storage_disk_free_bytes", "Free space on the disk", disk.usableBytes());
    gauge("aitta_storage_disk_total_bytes", "Size of the file system", disk.totalBytes());
    gauge(
        "aitta_storage_disk_reserve_bytes",
        "Free space below which the disk counts as full",
        disk.reserveBytes());
    gauge(
        "aitta_storage_disk_full",
        "1 while new data is refused because the disk is full",
        disk.full());
  }

  private void transfers(List<RangeTransfer> transfers, long bytesPerSecond) {
    gauge("aitta_handoff_ranges", "Ranges being transferred to this node", transfers.size());
    gauge(
        "aitta_handoff_bytes_left",
        "Bytes that remain to be transferred to this node",
        Math.max(0, transfers.stream().mapToLong(one -> one.bytesTotal() - one.bytesDone()).sum()));
    gauge(
        "aitta_handoff_pace_bytes",
        "Allowed bytes per second for transfers: handoff.rate, or less while requests wait",
        bytesPerSecond);
  }
}
