package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.DelayingProxy;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.Session;
import org.springframework.session.data.redis.RedisIndexedSessionRepository;
import org.springframework.session.data.redis.config.ConfigureNotifyKeyspaceEventsAction;
import org.springframework.session.events.SessionExpiredEvent;

/** Tests third-party libraries that rely on Redis pub/sub and keyspace notifications. */
@AcceptanceTest
@Tag("external")
class RedisListenersIT {
  private final String fresh = Paths.fresh("listeners");
  private final List<Runnable> cleanups = new CopyOnWriteArrayList<>();

  @AfterEach
  void endAll() {
    cleanups.forEach(Runnable::run);
  }

  private LettuceConnectionFactory connect(TestNode node) {
    return connect(node.host(), node.redisPort());
  }

  private LettuceConnectionFactory connect(String host, int port) {
    LettuceConnectionFactory redis = new LettuceConnectionFactory(host, port);
    redis.afterPropertiesSet();
    redis.start();
    cleanups.add(0, redis::destroy);
    return redis;
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void sessionIsFoundByUserNameUntilItExpires(TestCluster cluster) {
    followASession(connect(cluster.node(0)), connect(cluster.node(1)), 10, () -> {});
  }

  @Test
  @Tag("endurance")
  @FaultyCluster(nodes = 3)
  void sessionExpiresAfterANodeWasKilled(Faults faults) throws IOException {
    List<InetSocketAddress> nodes =
        faults.cluster().nodes().stream()
            .map(node -> new InetSocketAddress(node.host(), node.redisPort()))
            .toList();
    DelayingProxy balancer = new DelayingProxy("127.0.0.1", nodes, Duration.ZERO);
    cleanups.add(balancer::close);
    followASession(
        connect("127.0.0.1", balancer.port()),
        connect("127.0.0.1", balancer.port()),
        30,
        () -> {
          faults.node(0).kill();
          faults.node(0).startAndAwaitReady();
        });
  }

  /**
   * Logs in, finds the Spring session by user name, and checks that the session expires after
   * {@code seconds} of inactivity.
   */
  private void followASession(
      LettuceConnectionFactory redis,
      LettuceConnectionFactory ofListener,
      int seconds,
      Runnable meanwhile) {
    new ConfigureNotifyKeyspaceEventsAction().configure(redis.getConnection());
    RedisTemplate<String, Object> template = new RedisTemplate<>();
    template.setConnectionFactory(redis);
    template.setKeySerializer(RedisSerializer.string());
    template.setHashKeySerializer(RedisSerializer.string());
    template.afterPropertiesSet();
    Queue<Object> events = new ConcurrentLinkedQueue<>();
    RedisIndexedSessionRepository sessions = new RedisIndexedSessionRepository(template);
    sessions.setRedisKeyNamespace(fresh);
    sessions.setApplicationEventPublisher(events::add);
    sessions.afterPropertiesSet();
    cleanups.add(0, sessions::destroy);
    RedisMessageListenerContainer listening = new RedisMessageListenerContainer();
    listening.setConnectionFactory(ofListener);
    listening.addMessageListener(
        sessions,
        List.of(
            ChannelTopic.of(sessions.getSessionDeletedChannel()),
            ChannelTopic.of(sessions.getSessionExpiredChannel())));
    listening.afterPropertiesSet();
    listening.start();
    cleanups.add(0, listening::stop);

    String id = logIn(sessions, "anna", seconds);
    meanwhile.run();
    await("the session to expire")
        .untilAsserted(() ->
            assertThat(events)
                .filteredOn(SessionExpiredEvent.class::isInstance)
                .extracting(event -> ((SessionExpiredEvent) event).getSessionId())
                .containsExactly(id));
    assertThat(sessions.findByPrincipalName("anna")).isEmpty();
    assertThat(template.keys(fresh + ":index:*")).isEmpty();
  }

  private static <S extends Session> String logIn(
      FindByIndexNameSessionRepository<S> sessions, String name, int seconds) {
    S session = sessions.createSession();
    session.setAttribute(FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME, name);
    sessions.save(session);
    assertThat(sessions.findByPrincipalName(name)).containsOnlyKeys(session.getId());
    // The session gets its short lifetime only now, so that it cannot expire before it is found.
    S found = sessions.findById(session.getId());
    found.setMaxInactiveInterval(Duration.ofSeconds(seconds));
    sessions.save(found);
    return session.getId();
  }

  @Test
  @ExtendWith(SharedCluster.class)
  void lockIsExclusiveAndItsReleaseWakesWaiters(TestCluster cluster, @TempDir Path folder)
      throws Exception {
    List<LineProcess> counting = new ArrayList<>();
    for (TestNode node : cluster.nodes().subList(0, 2)) {
      LineProcess process =
          LockedCounter.start(
              LockedCounter.Library.SPRING, node.host(), node.redisPort(), folder, TestLimits.WAIT);
      cleanups.add(process::close);
      counting.add(process);
    }
    await("both to have had the lock")
        .until(
            () -> counting.stream().allMatch(process -> LockedCounter.waits(process).size() >= 30));
    int counted = 0;
    for (LineProcess process : counting) {
      process.end();
      // A waiter that is not woken sleeps for the whole lease.
      assertThat(LockedCounter.waits(process))
          .allMatch(millis -> millis < TestLimits.WAIT_MILLIS / 2);
      counted += LockedCounter.waits(process).size();
    }
    assertThat(folder.resolve("count")).hasContent("" + counted);
    assertThat(Files.exists(folder.resolve("inside"))).isFalse();
  }
}
