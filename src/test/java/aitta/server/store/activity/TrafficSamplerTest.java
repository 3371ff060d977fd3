package aitta.server.store.activity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import aitta.api.ClientName;
import aitta.api.MissingNode;
import aitta.api.TopReport;
import aitta.api.TopReport.Entry;
import aitta.api.TopReport.Order;
import aitta.api.text.Json;
import aitta.core.model.Key;
import aitta.server.cluster.control.NodeResponses;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The tolerances are more than eight standard deviations of the estimates. */
class TrafficSamplerTest {
  private static final ClientName ANNA = new ClientName("redis", "10.0.0.1", null, "anna");
  private static final ClientName BEN = new ClientName("http", "10.0.0.2", "ben", null);
  private static final Key HOT = Key.of("b", "hot");
  private static final List<Key> OTHERS =
      IntStream.range(0, 10_000).mapToObj(i -> Key.of("b", "key-" + i)).toList();

  private long now;
  private int sampled;
  private final TrafficSampler sampler = new TrafficSampler(() -> now);

  private void request(ClientName client, long bytes, List<Key> keys) {
    double weight = sampler.draw(bytes);
    if (weight > 0) {
      sampled++;
      sampler.add(weight, client, keys, bytes);
    }
  }

  private TopReport top(Order order) {
    return sampler.top(order, key -> key.equals(HOT) ? 7 : 1);
  }

  private void run(int seconds, int perSecond, IntConsumer request) {
    for (int second = 0; second < seconds; second++) {
      for (int i = 0; i < perSecond; i++) {
        now += 1_000_000_000L / perSecond;
        request.accept(i);
      }
      sampler.tick();
    }
  }

  @Test
  void quietNodeCountsEveryRequest() {
    run(10, 10, i -> request(i < 3 ? ANNA : BEN, 100, i < 3 ? List.of(HOT) : List.of()));

    TopReport top = top(Order.REQUESTS);

    assertThat(top.keys()).extracting(Entry::key).containsExactly("hot");
    assertThat(top.keys().get(0).requestsPerSecond()).isCloseTo(3, withinPercentage(1));
    assertThat(top.buckets().get(0).bytesPerSecond()).isCloseTo(300, withinPercentage(1));
    assertThat(top.ranges()).extracting(Entry::range).containsExactly(7);
    assertThat(top.clients()).extracting(Entry::client).containsExactly(BEN, ANNA);
    assertThat(sampler.hottestKeyShare()).as("too few requests to be hot").isZero();
  }

  @Test
  void findsAHotKeyAtABoundedCostAndForgetsIt() {
    run(20, 20_000, i -> request(ANNA, 10, List.of(i % 2 == 0 ? HOT : OTHERS.get(i / 2))));

    TopReport top = top(Order.REQUESTS);
    assertThat(top.keys()).hasSize(TopReport.MAX_ENTRIES);
    assertThat(top.keys().get(0).key()).isEqualTo("hot");
    assertThat(top.keys().get(0).requestsPerSecond()).isCloseTo(10_000, withinPercentage(40));
    assertThat(sampler.hottestKeyShare()).isBetween(0.35, 0.65);
    assertThat(sampled).isLessThan(3 * 20 * TrafficSampler.SAMPLES_PER_SECOND);

    run(20, 1, i -> request(BEN, 10, List.of(OTHERS.get(0))));
    assertThat(top(Order.REQUESTS).clients()).extracting(Entry::client).containsOnly(BEN);
    assertThat(sampler.hottestKeyShare()).isZero();
  }

  @Test
  void rareLargeRequestsLeadByBytes() {
    run(
        20,
        10_000,
        i -> request(ANNA, i == 5_000 ? 1 << 20 : 10, List.of(i == 5_000 ? OTHERS.get(0) : HOT)));

    assertThat(top(Order.REQUESTS).keys().get(0).key()).isEqualTo("hot");
    Entry large = top(Order.BYTES).keys().get(0);
    assertThat(large.key()).isEqualTo("key-0");
    assertThat(large.bytesPerSecond()).isCloseTo(1 << 20, withinPercentage(1));
  }

  @Test
  void requestWithManyKeysCountsOncePerKeyButAddsFewSamples() {
    run(10, 1, i -> request(ANNA, 50_000, OTHERS));

    TopReport top = top(Order.REQUESTS);
    assertThat(top.requestsPerSecond()).isCloseTo(10_000, withinPercentage(1));
    assertThat(top.bytesPerSecond()).isCloseTo(50_000, withinPercentage(1));
  }

  @Test
  void burstIsThrottledBeforeTheNextTick() {
    for (int i = 0; i < 400_000; i++) {
      request(ANNA, 10, List.of(HOT));
    }
    assertThat(sampled).isLessThan(2 * TrafficSampler.MAX_SAMPLES);
  }

  @Test
  void namesAreEscapedAndLongOnesStayDistinct() {
    String prefix = "\u001b[2J\u202e \n%".repeat(50);
    request(ANNA, 1, List.of(Key.of("b", prefix + "a"), Key.of("b", prefix + "b")));
    request(ANNA, 1, List.of(Key.ofAnyLength("b", new byte[1 << 20])));

    assertThat(top(Order.REQUESTS).keys())
        .hasSize(3)
        .allMatch(entry -> entry.key().matches("[!-~]{1,300}…[0-9a-f]{1,8}"));
  }

  @Test
  void reportsOfNodesAreAddedUp() {
    run(10, 2, i -> request(ANNA, 100, List.of(HOT, OTHERS.get(i))));
    TopReport node = Json.parse(Json.text(top(Order.REQUESTS)), TopReport.class);
    List<MissingNode> missing = List.of(new MissingNode("c", MissingNode.Reason.OLD_VERSION));

    TopReport all =
        ActivityReports.merge(
            new NodeResponses<>(new TreeMap<>(Map.of("a", node, "b", node)), missing),
            Order.REQUESTS,
            1);

    assertThat(all.keys()).extracting(Entry::key).containsExactly("hot");
    assertThat(all.keys().get(0).requestsPerSecond()).isCloseTo(4, withinPercentage(1));
    assertThat(all.missing()).isEqualTo(missing);
  }
}
