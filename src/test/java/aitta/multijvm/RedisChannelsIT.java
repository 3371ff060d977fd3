package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.server.frontend.redis.RespClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests Redis pub/sub while a node is killed. */
@AcceptanceTest
@Tag("extended")
class RedisChannelsIT {
  private final String fresh = Paths.fresh("channels");
  private final List<Runnable> cleanups = new CopyOnWriteArrayList<>();
  private final Map<TestNode, RespClient> publishers = new ConcurrentHashMap<>();

  @AfterEach
  void endAll() {
    cleanups.forEach(Runnable::run);
  }

  @Test
  @FaultyCluster(nodes = 3)
  void subscribersAtOtherNodesMissNothingWhileANodeIsKilled(Faults faults) {
    List<TestNode> nodes = faults.cluster().nodes();
    List<RespClient> listeners = nodes.stream().map(this::listen).toList();
    AtomicBoolean isKilled = new AtomicBoolean();
    int[] published = new int[3];
    Workers.inParallel(
        3,
        worker -> {
          for (int left = 200; left > 0; left -= isKilled.get() ? 1 : 0) {
            String receivers = publish(nodes.get(worker), worker + "-" + published[worker]++);
            // Kill the node only after a message has reached all three subscribers. PUBLISH waits
            // a limited time for other nodes, and a message that is still unsent is lost when
            // its node dies.
            if (worker == 2 && published[2] >= 100 && receivers.equals("3")) {
              nodes.get(2).kill();
              isKilled.set(true);
              return worker;
            }
          }
          return worker;
        });
    publish(nodes.get(0), "end-0");
    for (RespClient listener : listeners.subList(0, 2)) {
      int[] next = new int[3];
      for (String[] text = next(listener); !text[0].equals("end"); text = next(listener)) {
        assertThat(Integer.parseInt(text[1])).isEqualTo(next[Integer.parseInt(text[0])]++);
      }
      assertThat(next).isEqualTo(published);
    }
    nodes.get(2).startAndAwaitReady();
    RespClient back = listen(nodes.get(2));
    await("a message to reach the restarted node")
        .until(() -> publish(nodes.get(0), "back-0").equals("3"));
    assertThat(next(back)).contains("back");
  }

  private RespClient listen(TestNode node) {
    RespClient client = node.redis();
    cleanups.add(client::close);
    assertThat(client.ask("SUBSCRIBE", fresh)).contains("subscribe");
    return client;
  }

  private String publish(TestNode node, String message) {
    return publishers
        .computeIfAbsent(
            node,
            one -> {
              RespClient client = one.redis();
              cleanups.add(client::close);
              return client;
            })
        .ask("PUBLISH", fresh, message);
  }

  private static String[] next(RespClient listener) {
    return listener.read().replaceAll(".*, \"|\"]", "").split("-");
  }
}
