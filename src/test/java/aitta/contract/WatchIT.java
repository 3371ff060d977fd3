package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.client.Changes;
import aitta.client.Examples;
import aitta.client.FeedEvent;
import aitta.client.Value;
import aitta.client.WatchOptions;
import aitta.client.WriteOptions;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.model.Key;
import aitta.testing.Background;
import aitta.testing.TestClients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests change feeds through the Java client, the documented examples and {@code aitta watch},
 * against real nodes.
 */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class WatchIT {
  private static final WriteOptions TO_ALL = WriteOptions.DEFAULT.w("all");

  @TempDir Path folder;
  private final String[] urls;
  private final AittaClient client;
  private final Examples examples = new Examples();
  private final String bucket = Paths.fresh("watch");
  private final Key rye = Key.of(bucket, "rye");

  WatchIT(TestCluster cluster) {
    urls = cluster.nodes().stream().map(TestNode::url).toArray(String[]::new);
    client = TestClients.of(urls);
  }

  @AfterEach
  void close() {
    client.close();
  }

  private static FeedEvent.Change nextChange(Changes changes) {
    FeedEvent event = changes.next();
    return event instanceof FeedEvent.Change change ? change : nextChange(changes);
  }

  @Test
  void clientReceivesChangesAndResumesFromACursor() {
    WatchOptions options = WatchOptions.DEFAULT.prefix(Key.utf8("r")).withValues();
    String cursor;
    try (Changes changes = client.changes(bucket, options)) {
      cursor = ((FeedEvent.Mark) changes.next()).cursor();
      client.put(Key.of(bucket, "oats"), Value.text("others"), TO_ALL);
      client.put(rye, Value.text("twelve"), TO_ALL);
      FeedEvent.Change written = nextChange(changes);
      assertThat(written.key()).isEqualTo(rye);
      assertThat(written.values()).containsExactly(Value.text("twelve"));
      assertThat(written.line().size()).isEqualTo(6);
      client.delete(rye, TO_ALL);
      await("the delete").until(() -> nextChange(changes).isDeleted());
    }
    assertThat(changesUntilNow(options.since(cursor))).containsOnlyKeys(rye).containsValue(true);
    Map<Key, Boolean> parts = new HashMap<>();
    for (int part = 1; part <= 2; part++) {
      parts.putAll(changesUntilNow(WatchOptions.DEFAULT.sinceBeginning().part(part, 2)));
    }
    parts.remove(rye); // A feed read from the beginning may or may not report earlier deletes.
    assertThat(parts).containsExactly(Map.entry(Key.of(bucket, "oats"), false));
  }

  /** Reads the feed up to the present, and maps each reported key to whether it is deleted. */
  private Map<Key, Boolean> changesUntilNow(WatchOptions options) {
    Map<Key, Boolean> received = new HashMap<>();
    try (Changes changes = client.changes(bucket, options.waits(false))) {
      changes.forEachRemaining(event -> {
        if (event instanceof FeedEvent.Change change) {
          received.put(change.key(), change.isDeleted());
        }
      });
    }
    return received;
  }

  @Test
  void subscriberIsCalledForEachChange() {
    client.buckets().createStrong(bucket);
    Set<Object> received = ConcurrentHashMap.newKeySet();
    client
        .watch(bucket)
        .subscribe(
            new Flow.Subscriber<>() {
              @Override
              public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(Long.MAX_VALUE);
              }

              @Override
              public void onNext(FeedEvent event) {
                received.add(event instanceof FeedEvent.Change change ? change.key() : "begun");
              }

              @Override
              public void onError(Throwable failure) {
                received.add("closed");
              }

              @Override
              public void onComplete() {
                received.add("complete");
              }
            });
    await().until(() -> received.contains("begun"));
    client.put(rye.inMap("sacks"), Value.text("12"));
    await().until(() -> received.contains(rye));
    client.close();
    await().until(() -> received.contains("closed"));
    assertThat(received).doesNotContain("complete");
  }

  @Test
  void exampleCacheEvictsChangedKeys() {
    ConcurrentHashMap<Key, Optional<Value>> cache = new ConcurrentHashMap<>();
    cache.put(rye, Optional.of(Value.text("from before the program began")));
    CompletableFuture<Void> following =
        Background.run(() -> examples.dropChanged(client, bucket, cache));
    await("an empty cache").until(cache::isEmpty);
    try (AittaClient other = TestClients.of(urls)) {
      for (int i = 0; i < 20; i++) {
        Value value = Value.text("" + i);
        other.put(rye, value);
        await("the change")
            .until(() -> examples.cached(client, rye, cache).equals(Optional.of(value)));
      }
    }
    assertThat(cache).containsOnlyKeys(rye);
    client.close();
    await("the feed reader to stop").until(following::isDone);
  }

  @Test
  void exampleSearchIndexResumesAfterARestart() throws IOException {
    Path file = folder.resolve("index");
    client.put(rye, Value.text("twelve sacks"), TO_ALL);
    Examples.SearchIndex first = new Examples.SearchIndex(file);
    CompletableFuture<Void> following;
    try (AittaClient program = TestClients.of(urls)) {
      following = follow(first, program);
      await("the existing key to be indexed").until(() -> first.find("sacks").contains("rye"));
      client.put(Key.of(bucket, "oats"), Value.text("two sacks"), TO_ALL);
      await("the new key to be saved in the index file")
          .until(() -> new Examples.SearchIndex(file).find("sacks").size() == 2);
    }
    await("the feed reader to stop").until(following::isDone);
    client.delete(rye, TO_ALL);
    Examples.SearchIndex second = new Examples.SearchIndex(file);
    assertThat(second.find("sacks")).containsExactly("oats", "rye");
    try (AittaClient program = TestClients.of(urls)) {
      follow(second, program);
      await("the delete").until(() -> second.find("sacks").equals(List.of("oats")));
    }
  }

  private CompletableFuture<Void> follow(Examples.SearchIndex index, AittaClient program) {
    return Background.run(() -> {
      try {
        index.follow(program, bucket);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    });
  }

  @Test
  void watchSubcommandResumesFromItsSavedCursor() throws IOException {
    CommandLineRun aitta = new CommandLineRun(urls);
    Path cursorFile = folder.resolve("place");
    client.put(rye, Value.text("x"), TO_ALL);
    client.put(Key.of(bucket, "oats"), Value.text("x"), TO_ALL);
    assertThat(
            aitta.run(
                "watch BUCKET --once --all --prefix %72 --encoded --values --since PLACE"
                    .replace("BUCKET", bucket)
                    .replace("PLACE", cursorFile.toString())))
        .isZero();
    assertThat(aitta.out()).startsWith("{\"key\":\"rye\",").contains("\"value\":\"eA==\"");
    assertThat(cursorFile).isNotEmptyFile();
    client.put(Key.of(bucket, "later"), Value.text("x"), TO_ALL);
    Path seen = folder.resolve("seen");
    String[] again = {
      "watch", bucket, "--once", "--since", cursorFile.toString(), "--exec", "cat >> " + seen
    };
    await("the next change") // Another node may deliver the earlier changes again first.
        .until(() ->
            aitta.run(again) == 0
                && Files.exists(seen)
                && Files.readString(seen).contains("\"later\""));
    assertThat(aitta.run("watch " + bucket + " --once --all --part 1/1 -o table")).isZero();
    assertThat(aitta.out()).contains("KEY", "rye", "oats", "later");
  }
}
