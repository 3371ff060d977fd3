package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Faults;
import aitta.cluster.FaultyCluster;
import aitta.cluster.Paths;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.multijvm.RedisClients.Benchmark;
import aitta.multijvm.RedisClients.Express;
import aitta.multijvm.RedisClients.OfJedis;
import aitta.multijvm.RedisClients.OfLettuce;
import aitta.multijvm.RedisClients.OfShell;
import aitta.testing.TestLimits;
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
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.UnifiedJedis;

/** Checks that Redis applications keep working and lose no data while a node is killed. */
@AcceptanceTest
@Tag("external")
class RedisProgramsIT {
  /** The maximum number of times that a cluster client sends a command whose response was lost. */
  private static final int REPEATS = 5;

  private final String fresh = Paths.fresh("programs");
  private final RedisVisits.Counter visits = new RedisVisits.Counter(fresh + "-visits");
  // Cluster clients use a separate database, so they need their own counter.
  private final RedisVisits.Counter clusterVisits = new RedisVisits.Counter(fresh + "-visits");
  private final List<RedisProgram> programs = new ArrayList<>();
  private final List<Runnable> cleanups = new ArrayList<>();
  private final AtomicBoolean stopped = new AtomicBoolean();

  @AfterEach
  void endAll() {
    stopped.set(true);
    programs.forEach(RedisProgram::close);
    cleanups.forEach(Runnable::run);
  }

  @Test
  @FaultyCluster(nodes = 3)
  void programsKeepWorkingWhileANodeIsKilled(Faults faults) throws Exception {
    Installed.requireProgram("redis-cli", "redis-tools");
    Installed.requireNpmPackage("connect-redis");
    TestNode killed = faults.node(faults.random().nextInt(3));
    List<TestNode> others = faults.cluster().nodes().stream().filter(n -> n != killed).toList();
    addPlain(others.get(0), others.get(1));
    addClusters(killed, others.get(0));
    AtomicIntegerArray done = new AtomicIntegerArray(programs.size());
    AtomicReferenceArray<Exception> failures = new AtomicReferenceArray<>(programs.size());
    try (Workers.Running<Integer> working =
        Workers.start(programs.size(), worker -> use(worker, done, failures))) {
      awaitMore(4, working, done, failures);
      killed.kill();
      awaitMore(10, working, done, failures);
      killed.startAndAwaitReady();
      awaitMore(4, working, done, failures);
      stopped.set(true);
      working.join();
    }
    faults.cluster().awaitHealthy();
    for (RedisProgram program : programs) {
      program.check();
    }
  }

  /** Adds the programs with standalone clients, each connected to one node that is not killed. */
  private void addPlain(TestNode one, TestNode other) throws IOException {
    UnifiedJedis jedis = jedis(one);
    programs.add(new RedisVisits("jedis", new OfJedis(jedis), visits, 0));
    programs.add(new RedisPrograms.Limiter(jedis, fresh + "-limit"));
    AtomicInteger counted = new AtomicInteger();
    AtomicInteger uncertain = new AtomicInteger();
    for (TestNode node : List.of(one, other)) {
      UnifiedJedis redis = jedis(node);
      cleanups.add(redis::close);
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

  private static UnifiedJedis jedis(TestNode node) {
    return RedisClient.builder()
        .hostAndPort(node.host(), node.redisPort())
        .clientConfig(
            DefaultJedisClientConfig.builder().timeoutMillis(TestLimits.WAIT_MILLIS).build())
        .build();
  }

  private LettuceConnectionFactory started(LettuceConnectionFactory spring) {
    spring.afterPropertiesSet();
    spring.start();
    cleanups.add(spring::destroy);
    return spring;
  }

  /**
   * Adds the programs with cluster clients, which use all nodes and detect a failed node
   * themselves.
   */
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

  /** Runs a program until the test stops. Failures are recorded, and the next round tries again. */
  private int use(int worker, AtomicIntegerArray done, AtomicReferenceArray<Exception> failures) {
    for (int round = 0; !stopped.get(); round++) {
      Workers.think();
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
      Workers.Running<Integer> working,
      AtomicIntegerArray done,
      AtomicReferenceArray<Exception> failures) {
    List<Integer> targets = new ArrayList<>();
    for (int i = 0; i < done.length(); i++) {
      targets.add(done.get(i) + more);
    }
    await("all programs to make progress")
        .pollInterval(Duration.ofMillis(50))
        .untilAsserted(() -> {
          for (int i = 0; i < done.length(); i++) {
            assertThat(working.futures().get(i).isDone() ? targets.get(i) : done.get(i))
                .as("%s, which last failed with %s", programs.get(i), failures.get(i))
                .isGreaterThanOrEqualTo(targets.get(i));
          }
        });
    if (working.futures().stream().anyMatch(one -> one.isDone())) {
      stopped.set(true);
      working.join(); // Rethrows the worker's failure.
    }
  }
}
