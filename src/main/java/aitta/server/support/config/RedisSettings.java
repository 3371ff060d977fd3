package aitta.server.support.config;

/**
 * Settings of the ports for clients of Redis.
 *
 * @param port 0 for none
 * @param clusterPort for clients that spread their commands over a cluster; 0 for none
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
