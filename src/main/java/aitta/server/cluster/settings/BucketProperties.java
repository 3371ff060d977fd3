package aitta.server.cluster.settings;

import aitta.api.BucketProperty;
import aitta.core.model.Spread;
import aitta.core.quorum.ConsistencyLevel;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Defaults for the requests to a bucket.
 *
 * @param changed values that are not the initial ones
 */
public record BucketProperties(Map<BucketProperty, Object> changed) {
  public static final BucketProperties DEFAULT = of(Map.of());

  /** Bucket of clients that know Redis Cluster. */
  public static final String OF_REDIS_CLUSTER = "redis-cluster";

  private static final Pattern NUMBERED = Pattern.compile("redis-[0-9]{1,9}");
  private static final BucketProperties DATABASE = ofRedis(DEFAULT, true); // as most are

  /**
   * Reads properties from their texts, by name. Missing ones have their initial values; unknown
   * ones, as from a later version, are ignored.
   */
  public static BucketProperties of(Map<String, String> texts) {
    Map<BucketProperty, Object> changed = new EnumMap<>(BucketProperty.class);
    for (BucketProperty one : BucketProperty.values()) {
      String text = texts.getOrDefault(one.label(), "");
      if (!text.isEmpty()) {
        one.parse(text, ConsistencyLevel.MAX_REPLICAS).ifPresent(value -> changed.put(one, value));
      }
    }
    changed.entrySet().removeIf(entry -> entry.getValue().equals(entry.getKey().initial()));
    return new BucketProperties(Collections.unmodifiableMap(changed));
  }

  /**
   * Properties of a bucket that has them from the start: the databases that clients of Redis use
   * are strong, and each of the numbered ones lies in one range.
   *
   * @param set properties that somebody has given it
   */
  public static BucketProperties of(String bucket, BucketProperties set) {
    if (!isOfRedis(bucket)) {
      return set;
    }
    boolean isNumbered = !bucket.equals(OF_REDIS_CLUSTER);
    return isNumbered && set == DEFAULT ? DATABASE : ofRedis(set, isNumbered);
  }

  private static BucketProperties ofRedis(BucketProperties set, boolean isNumbered) {
    Map<BucketProperty, Object> all = new EnumMap<>(BucketProperty.class);
    all.putAll(set.changed);
    all.put(BucketProperty.CONSISTENCY, "strong");
    if (isNumbered) {
      all.put(BucketProperty.TOGETHER, true);
    }
    return new BucketProperties(Collections.unmodifiableMap(all));
  }

  /** Whether a bucket is a database of clients of Redis. */
  public static boolean isOfRedis(String bucket) {
    return bucket.startsWith("redis-")
        && (bucket.equals(OF_REDIS_CLUSTER) || NUMBERED.matcher(bucket).matches());
  }

  public Object get(BucketProperty property) {
    Object value = changed.get(property);
    return value == null ? property.initial() : value;
  }

  public ConsistencyLevel r() {
    return (ConsistencyLevel) get(BucketProperty.R);
  }

  public ConsistencyLevel w() {
    return (ConsistencyLevel) get(BucketProperty.W);
  }

  public boolean strict() {
    return (boolean) get(BucketProperty.STRICT);
  }

  /** Whether the newest version wins. */
  public boolean latest() {
    return get(BucketProperty.CONFLICTS).equals("latest");
  }

  /** Time to live of later writes; null for none. */
  public Duration ttl() {
    return (Duration) get(BucketProperty.TTL);
  }

  /** Whether everything happens one after the other. */
  public boolean strong() {
    return get(BucketProperty.CONSISTENCY).equals("strong");
  }

  /**
   * Time by which a node judges what has expired in an answer. In a strong bucket it is before
   * every end: the leader has judged already, by the time of its log.
   */
  public long expiryMillis(long nowMillis) {
    return strong() ? 0 : nowMillis;
  }

  /** How the keys are spread over the ring. */
  public Spread spread() {
    boolean isTogether = (boolean) get(BucketProperty.TOGETHER);
    return !strong() ? Spread.APART : isTogether ? Spread.TOGETHER : Spread.BY_TAG;
  }

  /** Returns all properties by name, as they are in JSON. */
  public Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    for (BucketProperty one : BucketProperty.values()) {
      if (one != BucketProperty.TOGETHER || strong()) { // else it means nothing
        json.put(one.label(), one.json(get(one)));
      }
    }
    return json;
  }
}
