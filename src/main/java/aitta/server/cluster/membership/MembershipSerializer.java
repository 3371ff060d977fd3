package aitta.server.cluster.membership;

import aitta.server.cluster.membership.view.RingRegistry;
import aitta.server.cluster.membership.view.RingState;
import aitta.server.support.serialization.Cbor;
import aitta.server.support.serialization.ManifestSerializer;
import java.util.List;

/**
 * Serializes {@link aitta.server.cluster.membership.view.RemoteMessage}s and the {@link
 * RingRegistry} as {@link Cbor}.
 */
public final class MembershipSerializer extends ManifestSerializer {
  private static final Cbor CBOR = new Cbor().withRings();

  public MembershipSerializer() {
    super(
        7601,
        List.of(
            message("probe", Membership.Probe.class),
            message("answer", Membership.StatusResponse.class),
            message("ping", Membership.Ping.class),
            message("pong", Membership.Pong.class),
            message("share", OutsiderReplicator.Share.class),
            message("shared", OutsiderReplicator.Shared.class),
            message("propose", RingBootstrap.Propose.class),
            message("voted", RingBootstrap.Voted.class),
            message("hand-out", RingBootstrap.DeliverRing.class),
            message("kept", RingBootstrap.RingStored.class),
            message("wanted", RingBootstrap.RingRequest.class),
            new Format<>(
                "ring-registry",
                RingRegistry.class,
                registry -> CBOR.encode(registry.states(), RingState[].class),
                bytes -> RingRegistry.of(CBOR.decode(bytes, RingState[].class)))));
  }

  private static <T> Format<T> message(String manifest, Class<T> type) {
    return new Format<>(
        manifest, type, message -> CBOR.encode(message, type), bytes -> CBOR.decode(bytes, type));
  }
}
