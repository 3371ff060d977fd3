package aitta.server.node;

import aitta.server.cluster.membership.directory.MemberRoles;
import aitta.server.cluster.membership.view.Addresses;
import aitta.server.support.config.Settings;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds the configuration of an actor system from the operator's file, the node's settings and
 * pekko.conf.
 */
final class SystemConfig {
  private static final int FRAME_BYTES = 256 * 1024;

  /**
   * An upper bound on the bytes that one range adds to the encoded ring. The frame size is derived
   * from this bound, because the whole ring must fit into one Artery frame.
   */
  private static final int RING_BYTES_PER_RANGE = 24;

  private SystemConfig() {}

  /** Returns the resolved configuration for a new actor system. */
  static Config of(Settings settings, MemberRoles roles, Map<String, Object> parts) {
    String bind = settings.cluster().bind();
    Map<String, Object> own = new LinkedHashMap<>();
    own.put(
        "pekko.remote.artery.transport", settings.security().securesPeers() ? "tls-tcp" : "tcp");
    own.put(
        "pekko.remote.artery.canonical.hostname", Addresses.hostInUri(settings.cluster().host()));
    own.put("pekko.remote.artery.canonical.port", settings.cluster().port());
    own.put("pekko.remote.artery.bind.hostname", Addresses.hostInUri(bind));
    own.put(
        "pekko.remote.artery.advanced.maximum-frame-size",
        Math.max(FRAME_BYTES, settings.ring().ranges() * RING_BYTES_PER_RANGE) + "b");
    own.put(
        "pekko.remote.artery.advanced.inbound-lanes", settings.memory().resources().inboundLanes());

    own.put("pekko.cluster.roles", List.copyOf(roles.toRoles()));
    return settings
        .pekko()
        .withFallback(ConfigFactory.parseMap(own, "settings of the node"))
        .withFallback(ConfigFactory.parseMap(parts, "settings of the node's parts"))
        .withFallback(ConfigFactory.parseResources("pekko.conf"))
        .withFallback(ConfigFactory.defaultReference())
        .resolve();
  }
}
