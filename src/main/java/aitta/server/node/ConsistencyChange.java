package aitta.server.node;

import aitta.api.BucketProperty;
import aitta.core.model.NodeId;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.ListOutcome;
import aitta.core.quorum.ListRequest;
import aitta.core.quorum.ListRequest.Show;
import aitta.server.concurrent.Stages;
import aitta.server.hint.HintStore;
import aitta.server.http.backend.NodeReply;
import aitta.server.settings.BucketNotEmptyException;
import aitta.server.settings.BucketProperties;
import aitta.server.settings.BucketRegistry;
import aitta.server.settings.BucketUpdate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Makes a bucket strong, or eventual again. While some nodes would write one way and some the
 * other, none serves the bucket: all close it, and each opens it with the new properties on its own
 * disk. (That others have sent them does not suffice: a node may take them in a moment later.) What
 * was under way when the bucket was closed is answered before it is looked whether it is empty.
 *
 * <p>Were A to write the old way after B has begun with the new one, nobody would ever see what A
 * has acknowledged. So a node that does not hear how it ended keeps the bucket closed, until
 * somebody repeats the change.
 *
 * <p>An acknowledged write may be at one owner alone, or in hints. So all nodes are asked for
 * hints, and then all owners for keys: a hint that is delivered meanwhile is found at its owner.
 * Hints are asked for once all have closed, as A may get one from B until B has.
 */
final class ConsistencyChange {
  /** What a bucket has. */
  enum Keys {
    NONE,
    SOME,
    UNKNOWN
  }

  /** Pages that are listed while the bucket is closed: a million tombstones. */
  private static final int MAX_PAGES = 100;

  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, Runnable::run);

  private static final String CLOSE = "close-bucket";
  private static final String HINTS = "hints-of-bucket";
  private static final String OPEN = "open-bucket";
  private static final int MILLIS = 3_000;
  private static final Duration TIMEOUT = Duration.ofMillis(MILLIS);
  private static final String DONE = "\"done\"";
  private static final String HINTED = "\"hinted\"";

  private final BucketRegistry buckets;
  private final ControlPlane control;
  private final Function<ListRequest, CompletionStage<ListOutcome>> list;
  private final Set<String> closed = ConcurrentHashMap.newKeySet();

  /**
   * @param settled completes once all requests are answered that are under way here
   * @param hints the hint store of this node
   */
  ConsistencyChange(
      BucketRegistry buckets,
      ControlPlane control,
      Supplier<CompletionStage<Void>> settled,
      Consumer<HintStore.FindLive> hints,
      Function<ListRequest, CompletionStage<ListOutcome>> list) {
    this.buckets = buckets;
    this.control = control;
    this.list = list;
    control.on(
        CLOSE,
        bucket -> {
          closed.add(bucket);
          return settled.get().thenApply(all -> DONE);
        });
    control.on(
        HINTS,
        bucket -> {
          CompletableFuture<Boolean> mayHave = new CompletableFuture<>();
          hints.accept(new HintStore.FindLive(bucket, mayHave::complete));
          return mayHave.thenApply(may -> may ? HINTED : DONE);
        });
    control.on(OPEN, this::open);
  }

  /**
   * Opens a bucket here.
   *
   * @param document the bucket, and what has changed, as {@link #document} has it
   */
  private CompletionStage<String> open(String document) {
    String[] lines = document.split("\n");
    Map<String, String> changes = new TreeMap<>();
    for (int i = 1; i < lines.length; i++) {
      String[] change = lines[i].split("=", 2);
      changes.put(change[0], change[1]);
    }
    CompletionStage<?> changed =
        changes.isEmpty()
            ? CompletableFuture.completedStage(null)
            : buckets.change(lines[0], new BucketUpdate(changes));
    return changed.thenApply(
        properties -> {
          closed.remove(lines[0]);
          return DONE;
        });
  }

  private static String document(String bucket, BucketUpdate change) {
    return change.changes().entrySet().stream()
        .map(one -> "\n" + one.getKey() + "=" + one.getValue())
        .collect(Collectors.joining("", bucket, ""));
  }

  /** Whether this node may not serve a bucket now. */
  boolean isClosed(String bucket) {
    return !closed.isEmpty() && closed.contains(bucket);
  }

  /** Whether a change needs all nodes. */
  boolean isFor(String bucket, BucketUpdate change) {
    Map<String, String> after = new TreeMap<>();
    BucketProperties before = buckets.propertiesOf(bucket);
    before
        .changed()
        .forEach((property, value) -> after.put(property.label(), property.text(value)));
    after.putAll(change.changes());
    BucketProperties next = BucketProperties.of(bucket, BucketProperties.of(after));
    return isClosed(bucket) || next.strong() != before.strong() || next.spread() != before.spread();
  }

  /**
   * Changes the properties of an empty bucket.
   *
   * @return fails with {@link BucketNotEmptyException} where it is not empty
   */
  CompletionStage<NodeReply<BucketProperties>> run(String bucket, BucketUpdate change) {
    List<NodeId> away =
        control.members().stream().filter(node -> !control.isReachable(node)).sorted().toList();
    if (!away.isEmpty()) {
      return notReady("of the nodes " + away + ", which cannot be reached");
    }
    return tellAll(CLOSE, bucket)
        .thenCompose(
            silent ->
                silent.isEmpty()
                    ? tellAll(HINTS, bucket)
                        .thenCompose(hinted -> whileClosed(bucket, change, hinted))
                    : tellAll(OPEN, bucket).thenCompose(all -> notReady("answers of " + silent)));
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
                return tellAll(OPEN, bucket)
                    .thenApply(
                        all -> {
                          throw new BucketNotEmptyException(bucket);
                        });
              }
              if (keys == Keys.UNKNOWN) {
                return tryLater(bucket, "the bucket could not be listed to its end");
              }
              if (!hinted.isEmpty()) {
                return tryLater(bucket, "the nodes " + hinted + " may hold hints of the bucket");
              }
              return buckets
                  .change(bucket, change)
                  .thenCompose(
                      properties ->
                          tellAll(OPEN, document(bucket, change))
                              .thenApply(silent -> opened(properties, silent)));
            });
  }

  private CompletionStage<NodeReply<BucketProperties>> tryLater(String bucket, String why) {
    return tellAll(OPEN, bucket)
        .thenApply(
            all ->
                new NodeReply.NotReady<>(
                    why + ", so it may have keys; nothing has changed, try again later"));
  }

  private static NodeReply<BucketProperties> opened(
      BucketProperties properties, List<NodeId> silent) {
    return silent.isEmpty()
        ? new NodeReply.Given<>(properties)
        : new NodeReply.NotReady<>(
            "the nodes "
                + silent
                + " did not confirm the change, and may answer nobody about the bucket; repeat it");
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
            TIMEOUT,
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

  /** Tells all nodes, and returns those that did not answer {@link #DONE}. */
  private CompletionStage<List<NodeId>> tellAll(String topic, String document) {
    Map<NodeId, CompletableFuture<String>> asked = new TreeMap<>();
    for (NodeId node : control.members()) {
      asked.put(node, control.ask(node, topic, document, MILLIS).toCompletableFuture());
    }
    return Stages.given(asked)
        .thenApply(
            answers ->
                asked.keySet().stream().filter(node -> !DONE.equals(answers.get(node))).toList());
  }
}
