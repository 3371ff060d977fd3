package aitta.cluster;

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
import aitta.core.model.Key;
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

/** Programs, examples and people that follow a bucket, at true nodes. */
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
    client = AittaClient.of(urls);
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
  void clientIsToldOfChangesAndGoesOnFromAnyMark() {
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
      client.delete(rye);
      await("the delete").until(() -> nextChange(changes).isDeleted());
    }
    assertThat(toldUntilNow(options.since(cursor))).containsOnlyKeys(rye).containsValue(true);
    Map<Key, Boolean> parts = new HashMap<>();
    for (int part = 1; part <= 2; part++) {
      parts.putAll(toldUntilNow(WatchOptions.DEFAULT.sinceBeginning().part(part, 2)));
    }
    parts.remove(rye); // whether deletes from before the beginning are told is not promised
    assertThat(parts).containsExactly(Map.entry(Key.of(bucket, "oats"), false));
  }

  /** Keys that are told, and whether they are deleted. */
  private Map<Key, Boolean> toldUntilNow(WatchOptions options) {
    Map<Key, Boolean> told = new HashMap<>();
    try (Changes changes = client.changes(bucket, options.waits(false))) {
      changes.forEachRemaining(
          event -> {
            if (event instanceof FeedEvent.Change change) {
              told.put(change.key(), change.isDeleted());
            }
          });
    }
    return told;
  }

  @Test
  void subscriberIsCalledForEachChange() {
    client.buckets().createStrong(bucket);
    Set<Object> told = ConcurrentHashMap.newKeySet();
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
                told.add(event instanceof FeedEvent.Change change ? change.key() : "begun");
              }

              @Override
              public void onError(Throwable failure) {
                told.add("closed");
              }

              @Override
              public void onComplete() {
                told.add("complete");
              }
            });
    await().until(() -> told.contains("begun"));
    client.put(rye.inMap("sacks"), Value.text("12"));
    await().until(() -> told.contains(rye));
    client.close();
    await().until(() -> told.contains("closed"));
    assertThat(told).doesNotContain("complete");
  }

  @Test
  void cacheOfTheExamplesDropsWhatHasChanged() {
    ConcurrentHashMap<Key, Optional<Value>> cache = new ConcurrentHashMap<>();
    cache.put(rye, Optional.of(Value.text("from before the program began")));
    CompletableFuture<Void> following =
        CompletableFuture.runAsync(() -> examples.dropChanged(client, bucket, cache));
    await("an empty cache").until(cache::isEmpty);
    try (AittaClient other = AittaClient.of(urls)) {
      for (int i = 0; i < 20; i++) {
        Value value = Value.text("" + i);
        other.put(rye, value);
        await("the change")
            .until(() -> examples.cached(client, rye, cache).equals(Optional.of(value)));
      }
    }
    assertThat(cache).containsOnlyKeys(rye);
    client.close();
    await("the end").until(following::isDone);
  }

  @Test
  void indexOfTheExamplesSurvivesItsRestart() throws IOException {
    Path file = folder.resolve("index");
    client.put(rye, Value.text("twelve sacks"), TO_ALL);
    Examples.SearchIndex first = new Examples.SearchIndex(file);
    CompletableFuture<Void> following;
    try (AittaClient program = AittaClient.of(urls)) {
      following = follow(first, program);
      await("what was there").until(() -> first.find("sacks").contains("rye"));
      client.put(Key.of(bucket, "oats"), Value.text("two sacks"), TO_ALL);
      await("what has changed, on disk")
          .until(() -> new Examples.SearchIndex(file).find("sacks").size() == 2);
    }
    await("the end").until(following::isDone);
    client.delete(rye, TO_ALL);
    Examples.SearchIndex second = new Examples.SearchIndex(file);
    assertThat(second.find("sacks")).containsExactly("oats", "rye");
    try (AittaClient program = AittaClient.of(urls)) {
      follow(second, program);
      await("the delete").until(() -> second.find("sacks").equals(List.of("oats")));
    }
  }

  private CompletableFuture<Void> follow(Examples.SearchIndex index, AittaClient program) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            index.follow(program, bucket);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  @Test
  void verbPrintsAndHasCommandsRunAndKeepsItsPlace() throws IOException {
    CommandLineRun aitta = new CommandLineRun(urls);
    Path place = folder.resolve("place");
    client.put(rye, Value.text("x"), TO_ALL);
    client.put(Key.of(bucket, "oats"), Value.text("x"), TO_ALL);
    assertThat(
            aitta.run(
                "watch BUCKET --once --all --prefix %72 --encoded --values --since PLACE"
                    .replace("BUCKET", bucket)
                    .replace("PLACE", place.toString())))
        .isZero();
    assertThat(aitta.out()).startsWith("{\"key\":\"rye\",").contains("\"value\":\"eA==\"");
    assertThat(place).isNotEmptyFile();
    client.put(Key.of(bucket, "later"), Value.text("x"), TO_ALL);
    Path seen = folder.resolve("seen");
    String[] again = {
      "watch", bucket, "--once", "--since", place.toString(), "--exec", "cat >> " + seen
    };
    await("the next change") // another node may tell the others once more
        .until(
            () ->
                aitta.run(again) == 0
                    && Files.exists(seen)
                    && Files.readString(seen).contains("\"later\""));
    assertThat(aitta.run("watch " + bucket + " --once --all --part 1/1 -o table")).isZero();
    assertThat(aitta.out()).contains("KEY", "rye", "oats", "later");
  }
}
