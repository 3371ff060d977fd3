package aitta.multijvm;

import java.time.Duration;
import java.util.UUID;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.util.CompareCondition;

/**
 * The Java examples of redis.md. {@code RedisExamplesTest} checks that the page quotes them
 * verbatim.
 */
final class RedisExamples {
  private RedisExamples() {}

  static boolean mayCall(UnifiedJedis redis, String user, int limit, Duration window) {
    long calls = redis.incr("calls:" + user);
    if (calls == 1) {
      redis.expire("calls:" + user, window.toSeconds());
    }
    return calls <= limit;
  }

  static boolean runAlone(UnifiedJedis redis, String lock, Runnable work) {
    String token = UUID.randomUUID().toString();
    try {
      if (redis.set(lock, token, SetParams.setParams().nx().px(10_000)) == null) {
        return false; // another client holds the lock
      }
      work.run();
      return true;
    } finally {
      redis.delex(lock, CompareCondition.valueEq(token));
    }
  }
}
