package aitta.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.cluster.RedisClients.Benchmark;
import aitta.cluster.RedisClients.Express;
import aitta.cluster.RedisClients.OfJedis;
import aitta.cluster.RedisClients.OfLettuce;
import aitta.cluster.RedisClients.OfShell;
import io.lettuce.core.api.StatefulRedisConnection;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.UnifiedJedis;

/** Programs that were made for Redis go on while a node is killed, and lose nothing. */
@AcceptanceTest
@Tag("external")
class RedisProgramsIT {
  /** How often such a client sends a command at most whose answer is lost. */
  private static final int REPEATS = 5;

  private final String fresh = Paths.fresh("programs");
  private final RedisVisits.Counter visits = new RedisVisits.Counter(fresh + "-visits");
  private final RedisVisits.Counter clusterVisits = // as they have a database of their own
      new RedisVisits.Counter(fresh + "-visits");
  private final List<RedisProgram> programs = new ArrayList<>();
  private final List<Runnable> ends = new ArrayList<>();
  private final AtomicBoolean over = new AtomicBoolean();

  @AfterEach
  void endAll() {
    over.set(true);
    programs.forEach(RedisProgram::close);
    ends.forEach(Runnable::run);
  }

  @Test
  @FaultyCluster(nodes = 3)
  void programsGoOnWhileANodeIsKilled(Faults faults) throws Exception {
    Installed.requireProgram("redis-cli", "redis-tools");
    Installed.requireNpmPackage("connect-redis");
    TestNode killed = faults.node(faults.random().nextInt(3));
    List<TestNode> others = faults.cluster().nodes().stream().filter(n -> n != killed).toList();
    addPlain(others.get(0), others.get(1));
    addClusters(killed, others.get(0));
    AtomicIntegerArray done = new AtomicIntegerArray(programs.size());
    AtomicReferenceArray<Exception> failures = new AtomicReferenceArray<>(programs.size());
    try (Work.Running<Integer> working =
        Work.start(programs.size(), worker -> use(worker, done, failures))) {
      awaitMore(4, working, done, failures);
      killed.kill();
      awaitMore(10, working, done, failures);
      killed.startAndAwaitReady();
      awaitMore(4, working, done, failures);
      over.set(true);
      working.join();
    }
    faults.cluster().awaitWhole();
    for (RedisProgram program : programs) {
      program.check();
    }
  }

  /** Those that know one node alone, which lives on. */
  private void addPlain(TestNode one, TestNode other) throws IOException {
    UnifiedJedis jedis = RedisClient.create(one.host(), one.redisPort());
    programs.add(new RedisVisits("jedis", new OfJedis(jedis), visits, 0));
    programs.add(new RedisPrograms.Limiter(jedis, fresh + "-limit"));
    AtomicInteger counted = new AtomicInteger();
    AtomicInteger uncertain = new AtomicInteger();
    for (TestNode node : List.of(one, other)) {
      UnifiedJedis redis = RedisClient.create(node.host(), node.redisPort());
      ends.add(redis::close);
      programs.add(new RedisPrograms.Locked(redis, fresh + "-locked", counted, uncertain));
    }
    io.lettuce.core.RedisClient lettuce =
        io.lettuce.core.RedisClient.create("redis://" + other.host() + ":" + other.redisPort());
    StatefulRedisConnection<String, String> connection = lettuce.connect();
    programs.add(
        new RedisVisits("lettuce", new OfLettuce(connection.sync(), lettuce::shutdown), visits, 0));
    programs.add(new RedisPrograms.Ranking(connection.sync(), fresh + "-ranking"));
    programs.add(
        new RedisPrograms.Caching(
            started(new LettuceConnectionFactory(one.host(), one.redisPort())), fresh + "-cache"));
    programs.add(new RedisVisits("shell", new OfShell(other), visits, 0));
    programs.add(new Benchmark(one));
    programs.add(new Express(other));
  }

  private LettuceConnectionFactory started(LettuceConnectionFactory spring) {
    spring.afterPropertiesSet();
    spring.start();
    ends.add(spring::destroy);
    return spring;
  }

  /** Those that spread their commands over all nodes, and learn by themselves that one is gone. */
  private void addClusters(TestNode killed, TestNode other) {
    UnifiedJedis jedis =
        RedisClusterClient.create(
            Set.of(
                new HostAndPort(killed.host(), killed.redisClusterPort()),
                new HostAndPort(other.host(), other.redisClusterPort())));
    programs.add(new RedisVisits("jedis-cluster", new OfJedis(jedis), clusterVisits, REPEATS));
    io.lettuce.core.cluster.RedisClusterClient lettuce =
        io.lettuce.core.cluster.RedisClusterClient.create(
            "redis://" + killed.host() + ":" + killed.redisClusterPort());
    programs.add(
        new RedisVisits(
            "lettuce-cluster",
            new OfLettuce(lettuce.connect().sync(), lettuce::shutdown),
            clusterVisits,
            REPEATS));
    RedisClusterConfiguration nodes =
        new RedisClusterConfiguration()
            .clusterNode(killed.host(), killed.redisClusterPort())
            .clusterNode(other.host(), other.redisClusterPort());
    programs.add(RedisPrograms.Sessions.of(started(new LettuceConnectionFactory(nodes))));
  }

  /** Uses a program until all is over. What fails for a while is in vain, and tried again. */
  private int use(int worker, AtomicIntegerArray done, AtomicReferenceArray<Exception> failures) {
    for (int round = 0; !over.get(); round++) {
      Work.think();
      try {
        programs.get(worker).use(round);
        done.incrementAndGet(worker);
      } catch (CancellationException e) {
        throw e;
      } catch (Exception e) {
        failures.set(worker, e);
      }
    }
    return 0;
  }

  private void awaitMore(
      int more,
      Work.Running<Integer> working,
      AtomicIntegerArray done,
      AtomicReferenceArray<Exception> failures) {
    List<Integer> targets = new ArrayList<>();
    for (int i = 0; i < done.length(); i++) {
      targets.add(done.get(i) + more);
    }
    await("all programs to go on")
        .atMost(Duration.ofMinutes(2))
        .pollInterval(Duration.ofMillis(50))
        .untilAsserted(
            () -> {
              for (int i = 0; i < done.length(); i++) {
                assertThat(working.futures().get(i).isDone() ? targets.get(i) : done.get(i))
                    .as("%s, which last failed with %s", programs.get(i), failures.get(i))
                    .isGreaterThanOrEqualTo(targets.get(i));
              }
            });
    if (working.futures().stream().anyMatch(one -> one.isDone())) {
      over.set(true);
      working.join(); // tells why
    }
  }
}
