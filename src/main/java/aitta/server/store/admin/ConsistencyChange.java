package aitta.server.store.admin;

import aitta.api.BucketProperty;
import aitta.core.model.NodeId;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.ListOutcome;
import aitta.core.quorum.ListRequest;
import aitta.core.quorum.ListRequest.Show;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.request.NodeReply;
import aitta.server.cluster.settings.BucketNotEmptyException;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.BucketRegistry;
import aitta.server.cluster.settings.BucketUpdate;
import aitta.server.cluster.settings.SettingsTable;
import aitta.server.support.concurrent.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Makes a bucket strong, or eventual again. Were A to write the old way after B has begun with the
 * new one, nobody would ever see what A has acknowledged. So none serves the bucket meanwhile: the
 * node that drives the change sets a mark beside the bucket's properties, and a node that has a
 * mark keeps the bucket closed. Like the properties, the mark outlives a restart, and who misses
 * its removal hears of it by gossip.
 *
 * <p>The bucket is looked at once all nodes have the mark on disk, and have answered what was under
 * way. The mark goes once all have the same consistency on disk, or if the driver has changed
 * nothing. A mark that is left over goes by the first of these rules, see {@link #look}.
 *
 * <p>An acknowledged write may be at one owner alone, or in hints. So all nodes are asked for
 * hints, and then all owners for keys: a hint that is delivered meanwhile is found at its owner.
 * Hints are asked for once all have closed, as A may get one from B until B has.
 */
public final class ConsistencyChange {
  /** What a bucket has. */
  enum Keys {
    NONE,
    SOME,
    UNKNOWN
  }

  /** How long a step waits for the other nodes. */
  public static final Duration PATIENCE = Duration.ofSeconds(3);

  /** Pages that are listed while the bucket is closed: a million tombstones. */
  private static final int MAX_PAGES = 100;

  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

  private static final String CLOSE = "mark-of-bucket";
  private static final String SHARE = "entries-of-bucket";
  private static final String HINTS = "hints-of-bucket";
  private static final String DONE = "\"done\"";
  private static final String HINTED = "\"hinted\"";
  private static final String NOT_LISTED = "the bucket could not be listed to its end";
  private static final String ANOTHER = "the end of another change of the bucket";

  private final NodeId self;
  private final BucketRegistry buckets;
  private final ControlPlane control;
  private final Function<ListRequest, CompletionStage<ListOutcome>> list;
  private final Duration patience;

  /** Buckets whose marks this node is working on. */
  private final Set<String> busy = ConcurrentHashMap.newKeySet();

  /**
   * @param settled completes once all requests are answered that are under way here
   * @param hints tells whether the hints on this node may have live versions of a bucket
   * @param patience {@link #PATIENCE}, but for tests
   */
  public ConsistencyChange(
      NodeId self,
      BucketRegistry buckets,
      ControlPlane control,
      Supplier<CompletionStage<Void>> settled,
      Function<String, CompletionStage<Boolean>> hints,
      Function<ListRequest, CompletionStage<ListOutcome>> list,
      Duration patience) {
    this.self = self;
    this.buckets = buckets;
    this.control = control;
    this.list = list;
    this.patience = patience;
    control.on(SHARE, this::take);
    control.on(
        CLOSE,
        document -> take(document).thenCompose(spread -> settled.get().thenApply(all -> spread)));
    control.on(HINTS, bucket -> hints.apply(bucket).thenApply(may -> may ? HINTED : DONE));
  }

  /** Whether a change needs all nodes. */
  public boolean isFor(String bucket, BucketUpdate change) {
    Map<String, String> after = new TreeMap<>();
    BucketProperties before = buckets.propertiesOf(bucket);
    before
        .changed()
        .forEach((property, value) -> after.put(property.label(), property.text(value)));
    after.putAll(change.changes());
    BucketProperties next = BucketProperties.of(bucket, BucketProperties.of(after));
    return buckets.isClosed(bucket)
        || next.strong() != before.strong()
        || next.spread() != before.spread();
  }

  /**
   * Changes the properties of an empty bucket.
   *
   * @return fails with {@link BucketNotEmptyException} where it is not empty
   */
  public CompletionStage<NodeReply<BucketProperties>> run(String bucket, BucketUpdate change) {
    List<NodeId> away =
        control.members().stream().filter(node -> !control.isReachable(node)).sorted().toList();
    if (!away.isEmpty()) {
      return notReady("of the nodes " + away + ", which cannot be reached");
    }
    if (!busy.add(bucket)) {
      return notReady(ANOTHER);
    }
    CompletionStage<NodeReply<BucketProperties>> reply =
        buckets.isClosed(bucket) ? notReady(ANOTHER) : unlessInUse(bucket, change);
    return reply.whenComplete((given, failure) -> busy.remove(bucket));
  }

  /**
   * A bucket that may have keys is not closed: were this node to die then, its users would wait.
   */
  private CompletionStage<NodeReply<BucketProperties>> unlessInUse(
      String bucket, BucketUpdate change) {
    return keys(from -> pageWithRetry(bucket, from), bucket + '\0', MAX_PAGES)
        .thenCompose(
            keys ->
                switch (keys) {
                  case SOME -> CompletableFuture.failedStage(new BucketNotEmptyException(bucket));
                  case UNKNOWN -> CompletableFuture.completedStage(mayHaveKeys(NOT_LISTED));
                  case NONE -> closeFor(bucket, change);
                });
  }

  private CompletionStage<NodeReply<BucketProperties>> closeFor(
      String bucket, BucketUpdate change) {
    return buckets
        .change(bucket, BucketUpdate.closedBy(self, true))
        .thenCompose(marked -> share(CLOSE, bucket))
        .thenCompose(
            silent ->
                silent.isEmpty()
                    ? tellAll(HINTS, bucket, DONE)
                        .thenCompose(hinted -> whileClosed(bucket, change, hinted))
                    : open(bucket, self).thenCompose(all -> notReady("answers of " + silent)));
  }

  /**
   * @param hinted nodes that have not ruled out hints with live versions of the bucket
   */
  private CompletionStage<NodeReply<BucketProperties>> whileClosed(
      String bucket, BucketUpdate change, List<NodeId> hinted) {
    return keys(from -> pageWithRetry(bucket, from), bucket + '\0', MAX_PAGES)
        .thenCompose(
            keys -> {
              if (keys == Keys.SOME) {
                return open(bucket, self)
                    .thenApply(
                        all -> {
                          throw new BucketNotEmptyException(bucket);
                        });
              }
              if (keys == Keys.UNKNOWN) {
                return tryLater(bucket, NOT_LISTED);
              }
              if (!hinted.isEmpty()) {
                return tryLater(bucket, "the nodes " + hinted + " may hold hints of the bucket");
              }
              return buckets
                  .change(bucket, change)
                  .thenCompose(
                      properties ->
                          finish(bucket, self).thenApply(silent -> opened(properties, silent)));
            });
  }

  private CompletionStage<NodeReply<BucketProperties>> tryLater(String bucket, String why) {
    return open(bucket, self).thenApply(all -> mayHaveKeys(why));
  }

  private static NodeReply<BucketProperties> mayHaveKeys(String why) {
    return new NodeReply.NotReady<>(
        why + ", so it may have keys; nothing has changed, try again later");
  }

  private static NodeReply<BucketProperties> opened(
      BucketProperties properties, List<NodeId> silent) {
    return silent.isEmpty()
        ? new NodeReply.Given<>(properties)
        : new NodeReply.NotReady<>(
            "the nodes "
                + silent
                + " have not confirmed the change; it takes effect, and the bucket opens, once they have");
  }

  /**
   * Ends changes that nobody drives any more: this node's own, and those of nodes that were
   * removed. To be called again and again.
   */
  public CompletionStage<?> look() {
    List<CompletableFuture<List<NodeId>>> ending = new ArrayList<>();
    buckets
        .snapshot()
        .closed()
        .forEach(
            (bucket, drivers) -> {
              for (NodeId driver : drivers) {
                if (mayEndFor(driver) && busy.add(bucket)) {
                  ending.add(
                      finish(bucket, driver)
                          .whenComplete((silent, failure) -> busy.remove(bucket))
                          .toCompletableFuture());
                }
              }
            });
    return Stages.all(ending);
  }

  /** A node that is not in this node's ring but can be reached may have just joined. */
  private boolean mayEndFor(NodeId driver) {
    return driver.equals(self)
        || !control.members().contains(driver) && !control.isReachable(driver);
  }

  /** Opens a bucket if all nodes have its consistency on disk, and returns those that may not. */
  private CompletionStage<List<NodeId>> finish(String bucket, NodeId driver) {
    return share(SHARE, bucket)
        .thenCompose(
            silent ->
                silent.isEmpty()
                    ? open(bucket, driver).thenApply(all -> silent)
                    : CompletableFuture.completedStage(silent));
  }

  /** Removes a mark. Gossip would spread that, but a client goes on at once, at any node. */
  private CompletionStage<?> open(String bucket, NodeId driver) {
    return buckets
        .change(bucket, BucketUpdate.closedBy(driver, false))
        .thenCompose(unmarked -> share(SHARE, bucket));
  }

  /**
   * Sends this node's entries of a bucket to all nodes.
   *
   * @return those that did not confirm to have them on disk, or know of another consistency
   */
  private CompletionStage<List<NodeId>> share(String topic, String bucket) {
    return buckets
        .merge(bucket, SettingsTable.EMPTY)
        .thenCompose(
            own ->
                tellAll(
                    topic,
                    bucket + '\n' + Base64.getEncoder().encodeToString(own.toBytes()),
                    spreadIn(own, bucket)));
  }

  /** Answers what {@link #share} has sent. */
  private CompletionStage<String> take(String document) {
    String[] lines = document.split("\n");
    return buckets
        .merge(lines[0], SettingsTable.of(Base64.getDecoder().decode(lines[1])))
        .thenApply(own -> spreadIn(own, lines[0]));
  }

  /** The spread tells both whether a bucket is strong and whether it lies together. */
  private static String spreadIn(SettingsTable table, String bucket) {
    return "\"" + BucketProperties.of(table.values(bucket)).spread() + "\"";
  }

  /** Looks for a key. A page may be empty and not the last: it ends after so many tombstones. */
  static CompletionStage<Keys> keys(
      Function<String, CompletionStage<ListOutcome>> pages, String from, int pagesLeft) {
    return pages
        .apply(from)
        .thenCompose(
            outcome -> {
              Keys keys = Keys.UNKNOWN;
              if (outcome instanceof ListOutcome.Page page) {
                if (!page.entries().isEmpty()) {
                  keys = Keys.SOME;
                } else if (page.next() == null) {
                  keys = Keys.NONE;
                } else if (pagesLeft > 1) {
                  return keys(pages, page.next(), pagesLeft - 1);
                }
              }
              return CompletableFuture.completedStage(keys);
            });
  }

  /** Asks once more after a pause: the last owner may be storing a write that a quorum has. */
  private CompletionStage<ListOutcome> pageWithRetry(String bucket, String from) {
    return page(bucket, from)
        .thenCompose(
            first ->
                first instanceof ListOutcome.Page
                    ? CompletableFuture.completedStage(first)
                    : CompletableFuture.runAsync(() -> {}, AFTER_PAUSE)
                        .thenCompose(paused -> page(bucket, from)));
  }

  /** Incomplete where owners differ on a key: it cannot be read while the bucket is closed. */
  private CompletionStage<ListOutcome> page(String bucket, String from) {
    return list.apply(
        new ListRequest(
            Show.KEYS,
            from,
            ListRequest.behind(bucket + '\0'),
            1,
            1,
            buckets.propertiesOf(bucket).latest(),
            patience,
            ConsistencyLevel.ALL));
  }

  private static CompletionStage<NodeReply<BucketProperties>> notReady(String missing) {
    return CompletableFuture.completedStage(
        new NodeReply.NotReady<>(
            "'"
                + BucketProperty.CONSISTENCY.label()
                + "' changes on all nodes at once, and waits in vain for "
                + missing
                + "; nothing was changed"));
  }

  /** Tells all nodes, and returns those that did not answer as expected. */
  private CompletionStage<List<NodeId>> tellAll(String topic, String document, String expected) {
    int millis = (int) patience.toMillis();
    Map<NodeId, CompletableFuture<String>> asked = new TreeMap<>();
    for (NodeId node : control.members()) {
      asked.put(node, control.ask(node, topic, document, millis).toCompletableFuture());
    }
    return Stages.given(asked)
        .thenApply(
            answers ->
                asked.keySet().stream()
                    .filter(node -> !expected.equals(answers.get(node)))
                    .toList());
  }
}
