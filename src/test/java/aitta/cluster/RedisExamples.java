package aitta.cluster;

import java.time.Duration;
import java.util.UUID;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.params.SetParams;
import redis.clients.jedis.util.CompareCondition;

/** What programs do with Redis; the page "Coming from Redis" shows it word by word. */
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
