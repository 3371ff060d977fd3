package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.Workers;
import io.lettuce.core.ScoredValue;
import io.lettuce.core.api.sync.RedisSortedSetCommands;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.cache.Cache;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.cache.RedisCacheWriter.RedisCacheWriterConfigurer;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisTemplate;
import org.springframework.data.redis.serializer.RedisSerializer;
import org.springframework.session.Session;
import org.springframework.session.SessionRepository;
import org.springframework.session.data.redis.RedisSessionRepository;
import redis.clients.jedis.UnifiedJedis;

/**
 * Typical Redis applications: a rate limiter, a leaderboard, a lock, a cache and a session store.
 */
final class RedisPrograms {
  private RedisPrograms() {}

  /** A rate limiter that allows each user five calls. */
  record Limiter(UnifiedJedis redis, String name, Map<String, Integer> allowed)
      implements RedisProgram {
    private static final int LIMIT = 5;

    Limiter(UnifiedJedis redis, String name) {
      this(redis, name, new HashMap<>());
    }

    @Override
    public void use(int round) {
      String user = name + "-" + round / (2 * LIMIT);
      if (RedisExamples.mayCall(redis, user, LIMIT, Duration.ofHours(1))) {
        allowed.merge(user, 1, Integer::sum);
      }
    }

    @Override
    public void check() {
      assertThat(allowed.values()).isNotEmpty().allMatch(calls -> calls <= LIMIT);
      assertThat(redis.ttl("calls:" + name + "-0")).isPositive();
    }
  }

  /**
   * A leaderboard that increments scores and reads the top player with ZREVRANGE, which is
   * deprecated but widely used.
   */
  @SuppressWarnings("deprecation")
  record Ranking(
      RedisSortedSetCommands<String, String> redis, String name, int[] counted, int[] uncertain)
      implements RedisProgram {
    Ranking(RedisSortedSetCommands<String, String> redis, String name) {
      this(redis, name, new int[5], new int[5]);
    }

    @Override
    public void use(int round) {
      int player = round % counted.length;
      uncertain[player]++;
      redis.zincrby(name, 1, "" + player);
      uncertain[player]--;
      counted[player]++;
      assertThat(redis.zrevrange(name, 0, 0)).hasSize(1);
    }

    @Override
    public void check() {
      List<ScoredValue<String>> top = redis.zrevrangeWithScores(name, 0, -1);
      assertThat(top).hasSize(counted.length);
      assertThat(top.stream().map(one -> -one.getScore())).isSorted();
      for (ScoredValue<String> one : top) {
        int player = Integer.parseInt(one.getValue());
        assertThat((int) one.getScore())
            .isBetween(counted[player], counted[player] + uncertain[player]);
      }
    }
  }

  /** Increments a number with GET and SET while holding a contended lock. */
  record Locked(UnifiedJedis redis, String name, AtomicInteger counted, AtomicInteger uncertain)
      implements RedisProgram {
    @Override
    public void use(int round) {
      while (!RedisExamples.runAlone(redis, name + "-lock", this::count)) {
        Workers.think();
      }
    }

    private void count() {
      String before = redis.get(name);
      uncertain.incrementAndGet();
      redis.set(name, "" + (before == null ? 1 : Integer.parseInt(before) + 1));
      uncertain.decrementAndGet();
      counted.incrementAndGet();
    }

    @Override
    public void check() {
      assertThat(Integer.parseInt(redis.get(name)))
          .isBetween(counted.get(), counted.get() + uncertain.get());
    }
  }

  /** An application that uses Spring's Redis cache. */
  static final class Caching implements RedisProgram {
    private final Cache cache;
    private final List<Integer> cached = new ArrayList<>();

    Caching(LettuceConnectionFactory redis, String name) {
      RedisCacheManager caches =
          RedisCacheManager.builder(
                  RedisCacheWriter.create(redis, RedisCacheWriterConfigurer::immediateWrites))
              .build();
      caches.afterPropertiesSet();
      cache = caches.getCache(name);
    }

    @Override
    public void use(int round) {
      cache.put("" + round, round);
      cached.add(round);
      assertThat(cache.get("" + round, Integer.class)).isEqualTo(round);
    }

    @Override
    public void check() {
      assertThat(cached).allMatch(round -> round.equals(cache.get("" + round, Integer.class)));
      cache.clear();
      assertThat(cached).allMatch(round -> cache.get("" + round) == null);
    }
  }

  /** An application that uses Spring Session's Redis repository. */
  static final class Sessions<S extends Session> implements RedisProgram {
    private final SessionRepository<S> sessions;
    private final String id;
    private final List<Integer> saved = new ArrayList<>();

    private Sessions(SessionRepository<S> sessions) {
      this.sessions = sessions;
      S session = sessions.createSession();
      sessions.save(session);
      id = session.getId();
    }

    static RedisProgram of(LettuceConnectionFactory redis) {
      RedisTemplate<String, Object> template = new RedisTemplate<>();
      template.setConnectionFactory(redis);
      template.setKeySerializer(RedisSerializer.string());
      template.setHashKeySerializer(RedisSerializer.string());
      template.afterPropertiesSet();
      return new Sessions<>(new RedisSessionRepository(template));
    }

    @Override
    public void use(int round) {
      S session = sessions.findById(id);
      session.setAttribute("" + round, round);
      sessions.save(session);
      saved.add(round);
    }

    @Override
    public void check() {
      S session = sessions.findById(id);
      // Applications change the session id at each login.
      String changed = session.changeSessionId();
      sessions.save(session);
      assertThat(sessions.findById(id)).isNull();
      S again = sessions.findById(changed);
      assertThat(saved).allMatch(round -> round.equals(again.getAttribute("" + round)));
      sessions.deleteById(changed);
      assertThat(sessions.findById(changed)).isNull();
    }
  }
}
