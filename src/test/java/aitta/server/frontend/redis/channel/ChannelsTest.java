package aitta.server.frontend.redis.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.channel.PubSubTopic.Kind;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the forwarding of Pub/Sub messages between three nodes. */
class ChannelsTest {
  private static final String BUCKET = "redis-0";

  private ConnectedChannels nodes = new ConnectedChannels(3);

  @AfterEach
  void close() {
    nodes.close();
  }

  private void useDefaultTimeouts() {
    nodes.close();
    nodes = ConnectedChannels.withTimeouts(3);
  }

  private static final class RecordingSubscriber implements Listener {
    private final Queue<String> all = new ConcurrentLinkedQueue<>();

    @Override
    public void take(PubSubTopic topic, Notice.Published message) {
      all.add(new String(message.message(), StandardCharsets.US_ASCII));
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private RecordingSubscriber listen(int node, Kind kind, String name) {
    RecordingSubscriber subscriber = new RecordingSubscriber();
    PubSubTopic topic = nodes.of(node).topic(BUCKET, kind, ascii(name));
    join(nodes.of(node).expect(List.of(topic)));
    nodes.of(node).listen(topic, subscriber);
    return subscriber;
  }

  private long publish(int node, String channel, String message) {
    return join(
        nodes
            .of(node)
            .publish(new Notice.Published(BUCKET, false, ascii(channel), ascii(message))));
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage
        .toCompletableFuture()
        .orTimeout(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS)
        .join();
  }

  @Test
  void scriptLoadAndScriptFlushUpdateTheLuaScriptCacheOfEveryNode() {
    String hash = join(nodes.of(0).scripts().load(ascii("return 1"), ""));
    assertThat(nodes.of(2).scripts().find(hash, "")).contains(ascii("return 1"));
    join(nodes.of(1).scripts().flush());
    assertThat(nodes.of(0).scripts().find(hash, "")).isEmpty();
    assertThat(nodes.of(2).scripts().find(hash, "")).isEmpty();
  }

  @Test
  void floodOfScriptsEvictsOnlyThoseOfItsOwnTenantOnEveryNode() {
    ScriptCache cache = nodes.of(0).scripts();
    String common = join(cache.load(ascii("return 'common'"), "greedy"));
    cache.remember(ascii("return 'common'"), "quiet");
    String own = join(cache.load(ascii("return 'quiet'"), "quiet"));
    List<String> flood = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      flood.add(join(cache.load(ascii(i + " ".repeat(1 << 19)), "greedy")));
    }
    assertThat(cache.find(common, "quiet")).isPresent();
    for (ScriptCache each : List.of(cache, nodes.of(2).scripts())) {
      assertThat(each.find(own, "quiet")).isPresent();
      assertThat(each.find(flood.get(0), "greedy")).isEmpty();
      assertThat(each.find(flood.get(39), "greedy")).isPresent();
    }
  }

  @Test
  void loadingAScriptSucceedsWhileAnotherNodeIsUnresponsive() {
    useDefaultTimeouts();
    nodes.cut(1);
    String hash = join(nodes.of(0).scripts().load(ascii("return 1"), ""));
    assertThat(nodes.of(2).scripts().find(hash, "")).isPresent();
  }

  @Test
  void everySubscriberReceivesMessagesInPublishOrder() {
    List<RecordingSubscriber> all = new ArrayList<>();
    for (int node = 0; node < 3; node++) {
      all.add(listen(node, Kind.CHANNEL, "news"));
      all.add(listen(node, Kind.PATTERN, "n*"));
    }
    List<String> expected = new ArrayList<>();
    String large = "x".repeat(200_000);
    for (int i = 0; i < 100; i++) {
      String message = i + (i % 10 == 0 ? large : "");
      assertThat(publish(i % 3, "news", message)).isEqualTo(6);
      expected.add(message);
    }
    assertThat(all)
        .allSatisfy(subscriber -> assertThat(subscriber.all).containsExactlyElementsOf(expected));
  }

  @Test
  void messagesAreForwardedOnlyToNodesWithSubscribers() {
    RecordingSubscriber subscriber = listen(1, Kind.CHANNEL, "news");
    // A node gets all messages until its first announcement of subscriptions has arrived.
    await()
        .until(() -> {
          nodes.sent.set(0);
          return publish(0, "weather", "0") == 0 && nodes.sent.get() == 0;
        });
    assertThat(publish(0, "news", "1")).isEqualTo(1);
    assertThat(publish(0, "weather", "2")).isZero();
    assertThat(nodes.sent).hasValue(1);
    assertThat(subscriber.all).containsExactly("1");
  }

  @Test
  void forwardingStopsAfterTheLastSubscriberLeaves() {
    RecordingSubscriber subscriber = listen(1, Kind.CHANNEL, "news");
    nodes.of(1).leave(nodes.of(1).topic(BUCKET, Kind.CHANNEL, ascii("news")), subscriber);
    await()
        .untilAsserted(() -> {
          nodes.of(1).refreshInterests();
          long before = nodes.sent.get();
          publish(0, "news", "1");
          assertThat(nodes.sent).hasValue(before);
        });
    assertThat(subscriber.all).isEmpty();
  }

  @Test
  void publishersSkipAnUnresponsiveNodeUntilItRecovers() {
    useDefaultTimeouts();
    RecordingSubscriber cut = listen(1, Kind.CHANNEL, "news");
    RecordingSubscriber healthy = listen(2, Kind.CHANNEL, "news");
    nodes.cut(1);
    for (int i = 0; i < 100; i++) { // This would take 50 s if each message waited for the timeout.
      publish(0, "news", "" + i);
    }
    await().untilAsserted(() -> assertThat(healthy.all).hasSize(100));
    assertThat(cut.all).isEmpty();
    nodes.heal();
    await()
        .untilAsserted(() -> {
          publish(0, "news", "again");
          assertThat(cut.all).contains("again");
        });
  }

  @Test
  void scriptWaitsForASlowNodeUntilOrdinaryPublishersWouldSkipIt() {
    useDefaultTimeouts();
    listen(1, Kind.CHANNEL, "news");
    listen(2, Kind.CHANNEL, "news");
    nodes.cut(2);
    nodes.cut(1);
    Notice.Published message = new Notice.Published(BUCKET, false, ascii("news"), ascii("1"));
    CompletableFuture<Void> reply = new CompletableFuture<>();
    nodes.of(0).tell(List.of(message), () -> reply.complete(null));
    join(reply);
    assertThat(nodes.of(0).publish(message)).isDone();
  }

  @Test
  void subscriberThatJoinedDuringANetworkPartitionReceivesMessagesAfterThePartitionHeals() {
    useDefaultTimeouts();
    nodes.cut(1);
    RecordingSubscriber subscriber = listen(1, Kind.CHANNEL, "news");
    publish(0, "news", "lost");
    nodes.heal();
    await()
        .untilAsserted(() -> {
          nodes.of(1).refreshInterests();
          publish(0, "news", "heard");
          assertThat(subscriber.all).contains("heard");
        });
    assertThat(subscriber.all).doesNotContain("lost");
  }

  @Test
  void subscribersAreCountedAcrossAllNodes() {
    listen(0, Kind.CHANNEL, "news");
    listen(1, Kind.CHANNEL, "news");
    listen(2, Kind.CHANNEL, "weather");
    listen(2, Kind.PATTERN, "*");
    assertThat(join(nodes.of(2).find(BUCKET, Kind.CHANNEL, List.of(), ascii("*"), true)))
        .isEqualTo(Map.of("news", 2L, "weather", 1L));
    assertThat(join(nodes.of(0).find(BUCKET, Kind.CHANNEL, List.of("news", "x"), ascii("*"), true)))
        .isEqualTo(Map.of("news", 2L, "x", 0L));
    assertThat(join(nodes.of(0).find(BUCKET, Kind.PATTERN, List.of(), ascii("*"), false)))
        .isEmpty();
  }

  @Test
  void keyspaceNotificationsArePublishedOnlyForTheConfiguredEventTypes() {
    RecordingSubscriber subscriber = listen(1, Kind.PATTERN, "__key*");
    AtomicInteger answered = new AtomicInteger();
    List<Notice> change = List.of(new Notice.Changed(Key.of(BUCKET, "a"), '$', "set"));
    for (String letters : List.of("", "KE", "K$", "EA", "gKE")) {
      nodes.events = bucket -> letters;
      nodes.of(0).tell(change, answered::incrementAndGet);
    }
    nodes.events = bucket -> "A";
    nodes
        .of(0)
        .tell(
            List.of(new Notice.Published(BUCKET, false, ascii("__key"), ascii("end"))),
            answered::incrementAndGet);
    await().untilAsserted(() -> assertThat(answered).hasValue(6));
    assertThat(subscriber.all).containsExactly("set", "a", "end");
  }
}
