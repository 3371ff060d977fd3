package aitta.server.store.admin;

import aitta.api.BucketProperty;
import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.request.ListRequest.Show;
import aitta.server.cluster.control.ControlOutcome;
import aitta.server.cluster.control.ControlPlane;
import aitta.server.cluster.control.ControlRequests;
import aitta.server.cluster.control.Topic;
import aitta.server.cluster.control.Topic.Codec;
import aitta.server.cluster.request.NodeReply;
import aitta.server.cluster.settings.BucketNotEmptyException;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.BucketRegistry;
import aitta.server.cluster.settings.BucketUpdate;
import aitta.server.cluster.settings.SettingsTable;
import aitta.server.support.concurrent.Stages;
import com.fasterxml.jackson.annotation.JsonProperty;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Switches an empty bucket between eventual and strong consistency.
 *
 * <p>No node may serve the bucket during the switch. If node A wrote through the old engine after
 * node B had switched to the new engine, the write that A acknowledged would be invisible. The node
 * that runs the change (the <em>driver</em>) therefore stores a marker with the bucket's
 * properties. Every node that has the marker keeps the bucket <em>closed</em>, which means that it
 * starts no request to the bucket. The marker survives a restart. A node that misses the marker's
 * removal learns of the removal by gossip.
 *
 * <p>The driver checks that the bucket is empty once all nodes have persisted the marker and
 * drained their in-flight requests. The driver removes the marker once all nodes have persisted the
 * same consistency, or if it has changed nothing. If the driver fails, {@link #finishAbandoned}
 * removes the marker, also only once all nodes agree on the consistency.
 *
 * <p>An acknowledged write may exist on only one owner, or only in hints. The driver therefore
 * checks all nodes for hints first and all owners for keys afterwards, so that a hint delivered in
 * between is found on its owner. Hints are checked only after all nodes have closed the bucket,
 * because A may receive a hint from B until B has closed the bucket.
 *
 * <p>The driver may not have heard of a node that has just joined. A node therefore confirms the
 * marker only if the driver has asked all members that this node knows. A new member serves only
 * after it has fetched the settings from a node that knows it, so it cannot miss the marker.
 */
public final class ConsistencyChange {
  /** The result of checking whether a bucket contains keys. */
  enum Keys {
    NONE,
    SOME,
    UNKNOWN
  }

  /** Whether a node may hold hints for a closed bucket. */
  private enum Hints {
    @JsonProperty("done")
    NONE,
    @JsonProperty("hinted")
    SOME,
    @JsonProperty("unconfirmed")
    UNCONFIRMED
  }

  /**
   * A node's stored settings for a bucket. The response is the receiver's resulting {@link Spread},
   * which shows both whether the bucket is strong and whether all its keys hash to one range.
   *
   * @param receivers the nodes that were asked; empty from release 2.0.0
   */
  private record Shared(String bucket, SettingsTable settings, List<NodeId> receivers) {
    static Topic<Shared, Optional<Spread>> topic(String name) {
      return new Topic<>(
          name,
          new Codec<>(Shared::encode, Shared::decode),
          Codec.json(Spread.class).optional("\"unconfirmed\""));
    }

    String encode() {
      String table = Base64.getEncoder().encodeToString(settings.toBytes());
      String names = receivers.stream().map(NodeId::value).collect(Collectors.joining(" "));
      return String.join("\n", bucket, table, names).stripTrailing();
    }

    static Shared decode(String document) {
      String[] lines = document.split("\n");
      return new Shared(
          lines[0],
          SettingsTable.of(Base64.getDecoder().decode(lines[1])),
          lines.length < 3 ? List.of() : Stream.of(lines[2].split(" ")).map(NodeId::new).toList());
    }
  }

  /** How long each step waits for responses from the other nodes. */
  public static final Duration STEP_TIMEOUT = Duration.ofSeconds(3);

  /** Maximum number of pages to list in search of a key, enough to skip a million tombstones. */
  private static final int MAX_PAGES = 100;

  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

  private static final Topic<Shared, Optional<Spread>> CLOSE = Shared.topic("mark-of-bucket");
  private static final Topic<Shared, Optional<Spread>> SHARE = Shared.topic("entries-of-bucket");
  private static final Topic<String, Hints> HINTS =
      new Topic<>("hints-of-bucket", Codec.TEXT, Codec.json(Hints.class));
  private static final String NOT_LISTED = "the bucket could not be listed completely";
  private static final String ANOTHER =
      "another consistency change of this bucket is still in progress";

  private final NodeId self;
  private final BucketRegistry buckets;
  private final ControlRequests control;
  private final Supplier<CompletionStage<Void>> settled;
  private final Function<String, CompletionStage<Boolean>> hints;
  private final Function<ListRequest, CompletionStage<ListOutcome>> list;
  private final Duration stepTimeout;

  /** The buckets for which this node is running or finishing a change. */
  private final Set<String> busy = ConcurrentHashMap.newKeySet();

  /**
   * Creates the service.
   *
   * @param settled completes once all in-flight requests on this node have finished
   * @param hints reports whether this node's hints may contain live versions of a bucket
   * @param stepTimeout {@link #STEP_TIMEOUT}, except in tests
   */
  public ConsistencyChange(
      NodeId self,
      BucketRegistry buckets,
      ControlRequests control,
      Supplier<CompletionStage<Void>> settled,
      Function<String, CompletionStage<Boolean>> hints,
      Function<ListRequest, CompletionStage<ListOutcome>> list,
      Duration stepTimeout) {
    this.self = self;
    this.buckets = buckets;
    this.control = control;
    this.list = list;
    this.settled = settled;
    this.hints = hints;
    this.stepTimeout = stepTimeout;
  }

  /** Registers the handlers with which this node takes part in the changes of any driver. */
  public void registerWith(ControlPlane plane) {
    plane.on(SHARE, this::onShared);
    plane.on(
        CLOSE,
        shared ->
            onShared(shared)
                .thenApply(spread -> spread.filter(any -> namesAllMembers(shared)))
                .thenCompose(spread -> settled.get().thenApply(all -> spread)));
    // A node that has lost the marker with its disk may be serving the bucket again.
    plane.on(
        HINTS,
        bucket ->
            buckets.isClosed(bucket)
                ? hints.apply(bucket).thenApply(may -> may ? Hints.SOME : Hints.NONE)
                : CompletableFuture.completedStage(Hints.UNCONFIRMED));
  }

  /**
   * Returns whether a property update needs the agreement of all nodes, and must therefore go
   * through this class. That is the case if the update changes the bucket's consistency or key
   * placement, or if an earlier such change is still in progress.
   */
  public boolean isRequiredFor(String bucket, BucketUpdate change) {
    Map<String, String> after = new TreeMap<>();
    BucketProperties before = buckets.propertiesOf(bucket);
    before
        .changed()
        .forEach((property, value) -> after.put(property.label(), property.text(value)));
    after.putAll(change.changes());
    BucketProperties next = BucketProperties.of(bucket, BucketProperties.of(after));
    return buckets.isClosed(bucket)
        || next.strong() != before.strong()
        || next.together() != before.together();
  }

  /**
   * Changes the properties of an empty bucket.
   *
   * @return a stage that fails with {@link BucketNotEmptyException} if the bucket contains keys
   */
  public CompletionStage<NodeReply<BucketProperties>> run(String bucket, BucketUpdate change) {
    List<NodeId> unreachable =
        members().stream().filter(node -> !control.isReachable(node)).toList();
    if (!unreachable.isEmpty()) {
      return notReady("the nodes " + unreachable + " cannot be reached");
    }
    if (!busy.add(bucket)) {
      return notReady(ANOTHER);
    }
    CompletionStage<NodeReply<BucketProperties>> reply =
        buckets.isClosed(bucket) ? notReady(ANOTHER) : unlessInUse(bucket, change);
    return reply.whenComplete((given, failure) -> busy.remove(bucket));
  }

  /**
   * Checks that the bucket is empty before closing it to requests. A bucket in use must not be
   * closed, because its clients would stay blocked if this node then crashed.
   */
  private CompletionStage<NodeReply<BucketProperties>> unlessInUse(
      String bucket, BucketUpdate change) {
    return keys(from -> pageWithRetry(bucket, from), bucket + '\0', MAX_PAGES)
        .thenCompose(keys ->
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
        .thenCompose(unconfirmed ->
            unconfirmed.isEmpty()
                ? broadcast(members(), HINTS, bucket, Hints.NONE)
                    .thenCompose(hinted -> whileClosed(bucket, change, hinted))
                : open(bucket, self)
                    .thenCompose(all ->
                        notReady(
                            "the nodes "
                                + unconfirmed
                                + " did not confirm, or know of a node that is joining")));
  }

  /**
   * Applies the change if the bucket is still empty now that it accepts no requests. Otherwise
   * reopens the bucket unchanged.
   *
   * @param hinted the nodes that may hold hints with live versions of the bucket
   */
  private CompletionStage<NodeReply<BucketProperties>> whileClosed(
      String bucket, BucketUpdate change, List<String> hinted) {
    return keys(from -> pageWithRetry(bucket, from), bucket + '\0', MAX_PAGES)
        .thenCompose(keys -> {
          if (keys == Keys.SOME) {
            var notEmpty = new BucketNotEmptyException(bucket);
            return open(bucket, self).thenCompose(all -> CompletableFuture.failedStage(notEmpty));
          }
          if (keys == Keys.UNKNOWN) {
            return tryLater(bucket, NOT_LISTED);
          }
          if (!hinted.isEmpty()) {
            return tryLater(bucket, "the nodes " + hinted + " may hold hints for the bucket");
          }
          return buckets
              .change(bucket, change.resettingTogetherIfEventual())
              .thenCompose(properties ->
                  finish(bucket, self).thenApply(unconfirmed -> opened(properties, unconfirmed)));
        });
  }

  private CompletionStage<NodeReply<BucketProperties>> tryLater(String bucket, String why) {
    return open(bucket, self).thenApply(all -> mayHaveKeys(why));
  }

  private static NodeReply<BucketProperties> mayHaveKeys(String why) {
    return new NodeReply.NotReady<>(
        why + ", so the bucket may not be empty; nothing was changed, try again later");
  }

  private static NodeReply<BucketProperties> opened(
      BucketProperties properties, List<String> unconfirmed) {
    return unconfirmed.isEmpty()
        ? new NodeReply.Given<>(properties)
        : new NodeReply.NotReady<>(
            "the nodes "
                + unconfirmed
                + " have not confirmed the change; it takes effect, and the bucket opens, once they have");
  }

  /**
   * Finishes the consistency changes that no node is running any more: those that this node started
   * but could not complete, and those that a removed node started. The node calls this method
   * periodically.
   */
  public CompletionStage<?> finishAbandoned() {
    List<CompletableFuture<List<String>>> ending = new ArrayList<>();
    buckets
        .snapshot()
        .closed()
        .forEach((bucket, drivers) -> {
          for (NodeId driver : drivers) {
            if (mayFinishFor(driver) && busy.add(bucket)) {
              ending.add(
                  finish(bucket, driver)
                      .whenComplete((unconfirmed, failure) -> busy.remove(bucket))
                      .toCompletableFuture());
            }
          }
        });
    return Stages.all(ending);
  }

  /**
   * Returns whether this node may finish a change that the node {@code driver} started. It may if
   * it is that node, or if that node has been removed. A reachable node that is absent from the
   * local ring may have just joined, so it does not count as removed.
   */
  private boolean mayFinishFor(NodeId driver) {
    return driver.equals(self)
        || !control.members().contains(driver) && !control.isReachable(driver);
  }

  /**
   * Reopens a bucket if all nodes have persisted the same consistency. Returns the nodes that did
   * not confirm it.
   */
  private CompletionStage<List<String>> finish(String bucket, NodeId driver) {
    return share(SHARE, bucket)
        .thenCompose(unconfirmed ->
            unconfirmed.isEmpty()
                ? open(bucket, driver).thenApply(all -> unconfirmed)
                : CompletableFuture.completedStage(unconfirmed));
  }

  /**
   * Reopens the bucket to requests, and notifies all nodes directly. Gossip would be too slow,
   * because the client may use the bucket on any node immediately.
   */
  private CompletionStage<?> open(String bucket, NodeId driver) {
    return buckets
        .change(bucket, BucketUpdate.closedBy(driver, false))
        .thenCompose(unmarked -> share(SHARE, bucket));
  }

  /**
   * Sends this node's stored settings for a bucket to all nodes.
   *
   * @return the nodes that did not confirm persisting the settings, or that report a different
   *     consistency
   */
  private CompletionStage<List<String>> share(
      Topic<Shared, Optional<Spread>> topic, String bucket) {
    List<NodeId> asked = members();
    return buckets
        .merge(bucket, SettingsTable.EMPTY)
        .thenCompose(
            own -> broadcast(asked, topic, new Shared(bucket, own, asked), spreadIn(own, bucket)));
  }

  /**
   * Merges the bucket settings that another node sent with {@link #share}, and responds with the
   * bucket's resulting consistency.
   */
  private CompletionStage<Optional<Spread>> onShared(Shared shared) {
    return buckets
        .merge(shared.bucket(), shared.settings())
        .thenApply(own -> spreadIn(own, shared.bucket()));
  }

  /** Returns whether a request of {@link #share} went to all members that this node knows. */
  private boolean namesAllMembers(Shared shared) {
    return shared.receivers().isEmpty() || shared.receivers().containsAll(members());
  }

  private List<NodeId> members() {
    return control.members().stream().sorted().toList();
  }

  private static Optional<Spread> spreadIn(SettingsTable table, String bucket) {
    return Optional.of(BucketProperties.of(table.values(bucket)).spread());
  }

  /**
   * Lists pages until it finds a key. An empty page is not necessarily the last one, because a page
   * scans only a limited number of tombstones.
   */
  static CompletionStage<Keys> keys(
      Function<String, CompletionStage<ListOutcome>> pages, String from, int pagesLeft) {
    return pages
        .apply(from)
        .thenCompose(outcome -> {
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

  /**
   * Lists a page, and retries once after a delay if the page is incomplete. The listing needs all
   * owners to agree, but the slowest owner may still be storing a write that a quorum has
   * acknowledged.
   */
  private CompletionStage<ListOutcome> pageWithRetry(String bucket, String from) {
    return page(bucket, from)
        .thenCompose(first ->
            first instanceof ListOutcome.Page
                ? CompletableFuture.completedStage(first)
                : CompletableFuture.runAsync(() -> {}, AFTER_PAUSE)
                    .thenCompose(paused -> page(bucket, from)));
  }

  /**
   * Lists a page from all owners. If the owners disagree on a key, the page is incomplete:
   * resolving the disagreement needs a read, and the bucket accepts no requests during the change.
   */
  private CompletionStage<ListOutcome> page(String bucket, String from) {
    return list.apply(
        new ListRequest(
            Show.KEYS,
            from,
            ListRequest.prefixEnd(bucket + '\0'),
            1,
            1,
            buckets.propertiesOf(bucket).latest(),
            control.timeLimits().whileReachable(stepTimeout),
            ConsistencyLevel.ALL));
  }

  private static CompletionStage<NodeReply<BucketProperties>> notReady(String obstacle) {
    return CompletableFuture.completedStage(
        new NodeReply.NotReady<>(
            "'%s' must change on all nodes at once, but %s; nothing was changed, try again later"
                .formatted(BucketProperty.CONSISTENCY.label(), obstacle)));
  }

  /** Sends a request to some nodes, and names those that did not send the expected response. */
  private <Q, R> CompletionStage<List<String>> broadcast(
      List<NodeId> asked, Topic<Q, R> topic, Q request, R expected) {
    int millis = (int) stepTimeout.toMillis();

    return Stages.fanOut(asked, node -> control.ask(node, topic, request, millis))
        .thenApply(outcomes ->
            outcomes.entrySet().stream()
                .filter(one -> !one.getValue().isResponse(expected))
                .map(one -> describe(one.getKey(), one.getValue()))
                .toList());
  }

  private static String describe(NodeId node, ControlOutcome<?> outcome) {
    return outcome instanceof ControlOutcome.Failed<?>
        ? outcome.asMissing(node).toString()
        : node.value();
  }
}
