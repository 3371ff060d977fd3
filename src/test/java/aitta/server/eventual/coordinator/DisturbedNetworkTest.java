package aitta.server.eventual.coordinator;

import static aitta.server.eventual.coordinator.FakeReplicas.addSibling;
import static aitta.server.eventual.coordinator.FakeReplicas.after;
import static aitta.server.eventual.coordinator.FakeReplicas.latest;
import static aitta.server.eventual.coordinator.FakeReplicas.put;
import static aitta.server.eventual.coordinator.FakeReplicas.read;
import static aitta.server.eventual.coordinator.FakeReplicas.within;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DisturbedNetworkTest {
  @ParameterizedTest
  @ValueSource(longs = {11, 12, 13, 14})
  void acknowledgedWritesSurviveLostAndDelayedMessages(long seed) {
    try (FakeReplicas cluster = new FakeReplicas(5, 3, seed, 1000)) {
      Random random = new Random(seed);
      cluster.network.disturb(0.15, 5000);
      List<CompletableFuture<Outcome>> running = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        String through = String.valueOf((char) ('a' + random.nextInt(5)));
        running.add(cluster.node(through).submit(any(random, i)));
      }
      List<Outcome> outcomes = running.stream().map(cluster::get).toList();
      cluster.settle();
      cluster.assertEveryRequestWasAnsweredOnce();
      Siblings everywhere = joined(cluster);
      assertThat(outcomes.stream().filter(Outcome.WriteDone.class::isInstance)).isNotEmpty();
      for (Outcome outcome : outcomes) {
        if (outcome instanceof Outcome.WriteDone done) {
          Dot dot = done.dot();
          assertThat(everywhere.context().covers(dot)).as("seed " + seed + ", " + dot).isTrue();
        }
      }
    }
  }

  private static Request any(Random random, int number) {
    Duration timeout = Duration.ofMillis(50 + random.nextInt(600));
    switch (random.nextInt(6)) {
      case 0:
        return within(addSibling("sibling " + number), timeout);
      case 1:
        return within(latest("latest " + number), timeout);
      case 2:
        return within(after("after " + number, Siblings.EMPTY.abbreviated()), timeout);
      case 3:
        return new Request.Read(
            FakeReplicas.KEY,
            read(ConsistencyLevel.QUORUM, false).r(),
            random.nextBoolean(),
            timeout);
      default:
        return within(put("plain " + number), timeout);
    }
  }

  private static Siblings joined(FakeReplicas cluster) {
    Siblings all = Siblings.EMPTY;
    for (FakeReplicas.Node node : cluster.nodes.values()) {
      all = all.join(node.replica.stored(FakeReplicas.KEY));
      for (var owner : cluster.owners) {
        all = all.join(node.hints.heldFor(owner, FakeReplicas.KEY));
      }
    }
    return all;
  }
}
