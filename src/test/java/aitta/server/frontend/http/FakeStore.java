package aitta.server.frontend.http;

import aitta.api.DeletionReport;
import aitta.api.ExplainReport;
import aitta.core.fairness.Tenant;
import aitta.core.feed.FeedCursors;
import aitta.core.merkle.MerkleTree;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.DecidedRows;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.core.version.Context;
import aitta.core.version.ContextTokens;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.peer.Phase;
import aitta.server.cluster.request.NodeReply;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.BucketSamples;
import aitta.server.cluster.settings.BucketUpdate;
import aitta.server.store.RequestScope;
import aitta.server.store.Store;
import aitta.server.store.activity.Activity;
import aitta.server.store.activity.SlowLog;
import aitta.server.store.activity.TrafficSampler;
import aitta.server.store.admin.Administration;
import aitta.server.store.feed.FeedOutcome;
import aitta.server.store.feed.FeedRequest;
import aitta.server.support.security.Principal;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * An in-memory store for tests, which can override its responses and inject failures. Eventual
 * buckets have one replica with real versioning, and strong buckets use the real {@link
 * ObjectRequestExecutor}.
 */
public final class FakeStore implements Store {
  static final long WRITER = Dot.FIRST_RANDOM + 7;
  private static final byte[] SECRET = "sixteen bytes at least".getBytes(StandardCharsets.US_ASCII);

  /** Contents of the eventual buckets. */
  public final Map<Key, Siblings> state = new ConcurrentHashMap<>();

  public final Map<String, BucketProperties> properties = new ConcurrentHashMap<>();
  public final Queue<Request> requests = new ConcurrentLinkedQueue<>();

  /** Receives the client id of each call of {@link #release}. */
  public volatile LongConsumer releases = client -> {};

  /** The caller of the most recent request. */
  public volatile RequestScope scope;

  volatile Phase phase = Phase.SERVING;
  volatile boolean reachesQuorums = true;

  final Queue<String> repairs = new ConcurrentLinkedQueue<>();
  public final Queue<String> memberChanges = new ConcurrentLinkedQueue<>();
  public volatile Function<Request, CompletionStage<Outcome>> script;
  public final Map<String, DeletionReport> deletions = new ConcurrentHashMap<>();
  final Queue<ListRequest> lists = new ConcurrentLinkedQueue<>();
  public volatile Function<ListRequest, CompletionStage<ListOutcome>> listScript;
  public volatile Function<FeedRequest, FeedOutcome> feeds;
  public final FakeAdministration administration = new FakeAdministration(this);
  // The clock of the sampler only counts its readings, so no sample expires during a test.
  private final Activity activity =
      new Activity(
          new TrafficSampler(new AtomicLong()::incrementAndGet),
          new SlowLog("n1", Duration.ofSeconds(1)));
  volatile int ranges = 128;
  volatile boolean hasSlowDisk;
  volatile int bulkConcurrency = Integer.MAX_VALUE;
  public volatile String notReady;
  public volatile String pausedReason;
  public volatile RuntimeException changesFail;
  volatile RuntimeException propertiesFail;
  private final ContextTokens tokens =
      new ContextTokens(List.of(SECRET), TestLimits.CONTEXT_CHARACTERS);
  private DecidedRows strongRows = new DecidedRows();
  private long counter;
  private long lastTime;

  /** Clears all data, recorded requests and injected faults. */
  public synchronized void reset() {
    activity.slow().clear();
    state.clear();
    strongRows = new DecidedRows();
    properties.clear();
    requests.clear();
    repairs.clear();
    memberChanges.clear();
    lists.clear();
    deletions.clear();
    script = null;
    listScript = null;
    hasSlowDisk = false;
    bulkConcurrency = Integer.MAX_VALUE;
    ranges = 128;
    feeds = request -> new FeedOutcome.Incomplete("no feed in this test");
    notReady = null;
    phase = Phase.SERVING;
    reachesQuorums = true;
    pausedReason = null;
    changesFail = null;
    propertiesFail = null;
    administration.changesFail = null;
    lastTime = 0;
  }

  /** Stores a version as if it had been written by a node whose clock is an hour ahead. */
  public synchronized void writeFromTheFuture(Key key) {
    long time = HybridTime.ofMillis(System.currentTimeMillis() + 3_600_000);
    Version version =
        new Version(
            new Dot(WRITER, ++counter), time, false, false, 0, "text/plain", "", new byte[1]);
    state.put(key, Siblings.EMPTY.write(Context.EMPTY, version));
  }

  /** Returns the outcome of a read that found the given value. */
  static Outcome valueOf(byte[] value) {
    Version version =
        new Version(new Dot(WRITER, 1), 1, false, false, 0, Version.DEFAULT_TYPE, "", value);
    return new Outcome.ReadDone(Siblings.EMPTY.write(Context.EMPTY, version), 2, 3, false);
  }

  @Override
  public Activity activity() {
    return activity;
  }

  @Override
  public CompletionStage<Outcome> submit(Request request, RequestScope scope) {
    scope.trace().add("asked", new NodeId("n2"));
    scope.trace().add("answer of", new NodeId("n2"));
    this.scope = scope;
    requests.add(request);
    Function<Request, CompletionStage<Outcome>> scripted = script;
    return scripted != null
        ? scripted.apply(request)
        : CompletableFuture.completedFuture(execute(request));
  }

  /** Delegates all listings to another fake store. */
  public void lists(FakeStore other) {
    listScript = page -> other.list(page, Tenant.SYSTEM);
  }

  @Override
  public void release(long client, boolean isGone) {
    releases.accept(client);
  }

  @Override
  public CompletionStage<ListOutcome> list(ListRequest request, Tenant tenant) {
    lists.add(request);
    Function<ListRequest, CompletionStage<ListOutcome>> scripted = listScript;
    return scripted != null
        ? scripted.apply(request)
        : CompletableFuture.completedFuture(listed(request));
  }

  @Override
  public CompletionStage<FeedOutcome> follow(FeedRequest request, Tenant tenant) {
    return CompletableFuture.completedFuture(feeds.apply(request));
  }

  @Override
  public FeedCursors feedCursors() {
    return new FeedCursors(SECRET);
  }

  /**
   * Executes a listing directly. The request is not added to {@link #lists}, and {@link
   * #listScript} is ignored.
   */
  ListOutcome listed(ListRequest request) {
    TreeMap<String, ListEntry> found = new TreeMap<>();
    boolean hashed = request.show() == ListRequest.Show.HASHED;
    state.forEach((key, siblings) -> {
      ClientView view = ClientView.of(siblings, request.latest(), System.currentTimeMillis());
      String plain = key.bucket() + '\0' + new String(key.name(), StandardCharsets.ISO_8859_1);
      String row = hashed ? leafOf(key) + plain : plain;
      boolean isWanted =
          hashed
              ? plain.startsWith(request.to())
              : request.to().isEmpty() || row.compareTo(request.to()) < 0;
      boolean conflicts = request.show() == ListRequest.Show.CONFLICTS;
      boolean sizes = request.show() == ListRequest.Show.SIZES;
      if (view != ClientView.Nothing.INSTANCE
          && (!conflicts || view instanceof ClientView.Several)
          && isWanted
          && row.compareTo(request.from()) >= 0) {
        boolean buckets = request.show() == ListRequest.Show.BUCKETS;
        String name = buckets ? key.bucket() : sizes ? key.bucket() + '\0' : row;
        found.merge(name, entry(name, view, request.show()), ListEntry::joined);
      }
    });
    List<ListEntry> all = List.copyOf(found.values());
    int shown = Math.min(request.limit(), all.size());
    String next = shown < all.size() ? all.get(shown).name() : null;
    return new ListOutcome.Page(all.subList(0, shown), next);
  }

  private static String leafOf(Key key) {
    int leaf = MerkleTree.leafOf(key.token(), 128, 1024);
    return new String(new byte[] {(byte) (leaf >> 8), (byte) leaf}, StandardCharsets.ISO_8859_1);
  }

  private static ListEntry entry(String name, ClientView view, ListRequest.Show show) {
    if (show == ListRequest.Show.BUCKETS || show == ListRequest.Show.KEYS) {
      return new ListEntry(name, List.of(), List.of());
    }
    List<Version> versions =
        view instanceof ClientView.One one
            ? List.of(one.version())
            : ((ClientView.Several) view).versions();
    if (show == ListRequest.Show.SIZES) {
      long bytes = versions.stream().mapToLong(version -> version.value().length).sum();
      return new ListEntry(name, List.of(), List.of(1L, bytes, 0L, 0L));
    }
    return new ListEntry(
        name, versions, versions.stream().map(version -> (long) version.value().length).toList());
  }

  public void makeStrong(String bucket) {
    properties.put(bucket, BucketProperties.of(Map.of("consistency", "strong")));
  }

  /** Executes a request directly, without adding it to {@link #requests}. */
  public synchronized Outcome execute(Request request) {
    String bucket = request.key().bucket();
    if (properties.getOrDefault(bucket, BucketProperties.DEFAULT).strong()) {
      strongRows.passTo(System.currentTimeMillis());
      return strongRows.decide(objects -> new ObjectRequestExecutor(objects, 3).run(request));
    }
    if (request.needsStrongBucket()) {
      return new Outcome.StrongBucketRequired(bucket);
    }
    Siblings now = state.getOrDefault(request.key(), Siblings.EMPTY);
    return request instanceof Request.Write write
        ? written(write, now)
        : new Outcome.ReadDone(now, 2, 3, false);
  }

  private Outcome written(Request.Write write, Siblings now) {
    Context superseded = superseded(write, now);
    Dot dot = new Dot(WRITER, ++counter);
    lastTime = HybridTime.next(lastTime, System.currentTimeMillis());
    Request.Content content = write.content();
    Version version =
        content == null
            ? Version.tombstone(dot, lastTime, write.latest())
            : new Version(
                dot,
                lastTime,
                write.latest(),
                false,
                content.expiresAtMillis(),
                content.contentType(),
                content.contentEncoding(),
                content.value());
    Siblings after = now.write(superseded, version);
    state.put(write.key(), after);
    ClientContext seen = after.seenByWriterOf(dot, superseded);
    return new Outcome.WriteDone(after, dot, seen, 2, 3);
  }

  private static Context superseded(Request.Write write, Siblings now) {
    if (write.supersedes() instanceof Request.Supersedes.Exactly exactly) {
      return exactly.seen().context();
    }
    boolean nothing = write.supersedes() == Request.Supersedes.Nothing.INSTANCE;
    return nothing ? Context.EMPTY : now.context();
  }

  @Override
  public CompletionStage<NodeReply<DeletionReport>> startDeletion(
      String bucket, String prefix, String to, Tenant tenant) {
    if (pausedReason != null) {
      return CompletableFuture.completedFuture(new NodeReply.NotReady<>(pausedReason));
    }
    if (deletions.size() == 4) {
      return given(null);
    }
    String id = "n1." + deletions.size();
    DeletionReport report =
        new DeletionReport(
            id, bucket, prefix, DeletionReport.State.RUNNING, 0, "2026-11-22T10:00:00Z", null);
    deletions.put(id, report);
    return given(report);
  }

  @Override
  public CompletionStage<NodeReply<DeletionReport>> deletion(String id) {
    return given(deletions.get(id));
  }

  @Override
  public BucketProperties properties(String bucket) {
    if (propertiesFail != null) {
      throw propertiesFail;
    }
    return properties.getOrDefault(bucket, BucketProperties.DEFAULT);
  }

  @Override
  public CompletionStage<NodeReply<BucketProperties>> changeProperties(
      String bucket, BucketUpdate change, Principal client) {
    if (changesFail != null) {
      return CompletableFuture.failedFuture(changesFail);
    }
    BucketProperties changed = BucketSamples.changed(properties(bucket), change);
    properties.put(bucket, changed);
    return CompletableFuture.completedFuture(new NodeReply.Given<>(changed));
  }

  @Override
  public ContextTokens tokens() {
    return tokens;
  }

  @Override
  public Optional<String> clusterId() {
    return Optional.of("ring");
  }

  @Override
  public Set<String> configuredBuckets() {
    return properties.keySet();
  }

  @Override
  public boolean hasSlowDisk() {
    return hasSlowDisk || phase == Phase.SLOW_DISK;
  }

  @Override
  public Phase phase() {
    return phase;
  }

  @Override
  public boolean reachesQuorums() {
    return reachesQuorums;
  }

  @Override
  public String notReadyBecause() {
    return notReady;
  }

  @Override
  public long clusterMillis() {
    return System.currentTimeMillis();
  }

  @Override
  public int ranges() {
    return ranges;
  }

  @Override
  public Administration administration() {
    return administration;
  }

  @Override
  public CompletionStage<NodeReply<ExplainReport>> explain(
      Key key, Duration timeout, Tenant tenant) {
    ExplainReport.HeldVersion version =
        new ExplainReport.HeldVersion(
            "a-1", false, "2026-11-22T10:00:00Z", timeout.toMillis(), "a:1");
    return given(
        new ExplainReport(
            key.encodedName(),
            key.range(128),
            List.of(
                new ExplainReport.Replica("n1", "owner", true, false, List.of(version)),
                new ExplainReport.Replica("n2", "stand-in", false, true, List.of()))));
  }

  static <T> CompletionStage<NodeReply<T>> given(T report) {
    return CompletableFuture.completedFuture(new NodeReply.Given<>(report));
  }

  @Override
  public int bulkConcurrency() {
    return bulkConcurrency;
  }
}
