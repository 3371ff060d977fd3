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
            format(CBOR, "probe", Membership.Probe.class),
            format(CBOR, "answer", Membership.StatusResponse.class),
            format(CBOR, "ping", Membership.Ping.class),
            format(CBOR, "pong", Membership.Pong.class),
            format(CBOR, "share", OutsiderReplicator.Share.class),
            format(CBOR, "shared", OutsiderReplicator.Shared.class),
            format(CBOR, "propose", RingBootstrap.Propose.class),
            format(CBOR, "voted", RingBootstrap.Voted.class),
            format(CBOR, "hand-out", RingBootstrap.DeliverRing.class),
            format(CBOR, "kept", RingBootstrap.RingStored.class),
            format(CBOR, "wanted", RingBootstrap.RingRequest.class),
            new Format<>(
                "ring-registry",
                RingRegistry.class,
                registry -> CBOR.encode(registry.states(), RingState[].class),
                bytes -> RingRegistry.of(CBOR.decode(bytes, RingState[].class)))));
  }
}
