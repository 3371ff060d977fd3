package aitta.server.support.config;

/**
 * Settings for the Redis protocol front end.
 *
 * @param port the port for standalone Redis clients, or 0 to disable it
 * @param clusterPort the port for Redis Cluster clients, or 0 to disable it
 * @param sentinelMasterName the name under which Sentinel clients look up the master
 */
public record RedisSettings(int port, int clusterPort, String sentinelMasterName) {
  static RedisSettings read(SettingReader reader) {
    return new RedisSettings(
        reader.integer("aitta.redis.port", 0, 65535),
        reader.integer("aitta.redis.cluster-port", 0, 65535),
        reader.name("aitta.redis.sentinel-master-name"));
  }
}
