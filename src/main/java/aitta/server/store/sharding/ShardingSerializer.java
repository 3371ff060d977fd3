package aitta.server.store.sharding;

import aitta.api.DeletionReport;
import aitta.api.text.Json;
import aitta.server.support.serialization.Cbor;
import aitta.server.support.serialization.ManifestSerializer;
import java.util.List;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;

/**
 * Serializes the messages of the sharded entities as {@link Cbor}. Each message type has a Pekko
 * serializer manifest (a type name), which must never change.
 */
public final class ShardingSerializer extends ManifestSerializer {
  /**
   * Marks a message that may be sent between nodes. {@code pekko.conf} binds it to this serializer.
   */
  public interface Message {}

  public ShardingSerializer(ExtendedActorSystem system) {
    super(7_600_021, formats(ActorRefResolver.get(Adapter.toTyped(system))));
  }

  private static List<Format<?>> formats(ActorRefResolver refs) {
    Cbor cbor =
        new Cbor()
            .compact(
                ActorRef.class,
                (ref, out) -> out.putString(refs.toSerializationFormat((ActorRef<?>) ref)),
                in -> refs.resolveActorRef(in.getString()))
            .compact(
                DeletionReport.class,
                (report, out) -> out.putString(Json.text(report)),
                in -> Json.parse(in.getString(), DeletionReport.class));
    return List.of(
        format(cbor, "steward-keep-alive", RangeSteward.KeepAlive.class),
        format(cbor, "deletion-offer", BulkDeletion.Offer.class),
        format(cbor, "deletion-ready", BulkDeletion.Ready.class),
        format(cbor, "deletion-run", BulkDeletion.Run.class),
        format(cbor, "deletion-get-progress", BulkDeletion.GetProgress.class),
        format(cbor, "deletion-progress", BulkDeletion.Progress.class),
        format(cbor, "deletion-unknown", BulkDeletion.Unknown.class),
        format(cbor, "deletion-forget", BulkDeletion.Forget.class));
  }
}
