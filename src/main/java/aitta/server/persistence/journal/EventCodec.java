package aitta.server.persistence.journal;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.codec.Rope;
import aitta.server.persistence.journal.segment.RecordHeader;
import aitta.server.support.serialization.ManifestSerializer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Converts Pekko's atomic writes to the bodies of journal records and back. A body is a sequence of
 * events, each of which consists of:
 *
 * <ol>
 *   <li>the sequence number and the timestamp, as varints;
 *   <li>the writer's UUID and the event adapter's manifest;
 *   <li>the payload, as the id of its serializer, the serializer's manifest and the bytes;
 *   <li>the byte 1 followed by the metadata in the same form, or the byte 0;
 *   <li>the {@linkplain Output#endRecord end of the record}.
 * </ol>
 *
 * <p>The persistence id is in the record's header. Pekko's protobuf format for {@link
 * PersistentRepr} is not used, because it would copy every payload.
 */
final class EventCodec {
  private record Serialized(int serializerId, String manifest, Rope bytes) {
    void writeTo(Output out) {
      out.putVarint(serializerId).putString(manifest).putRope(bytes);
    }
  }

  private final Serialization serialization;

  EventCodec(ExtendedActorSystem system) {
    this.serialization = SerializationExtension.get(system);
  }

  /** Encodes one atomic write. Throws whatever an event's serializer throws. */
  Submission.Events encode(AtomicWrite write) {
    String id = write.persistenceId();
    int idBytes = id.getBytes(StandardCharsets.UTF_8).length;
    if (idBytes > RecordHeader.MAX_ID_BYTES) {
      throw new IllegalArgumentException(
          "the persistence id has "
              + idBytes
              + " bytes; the maximum is "
              + RecordHeader.MAX_ID_BYTES);
    }
    List<Rope> events = new ArrayList<>(write.size());
    for (PersistentRepr event : CollectionConverters.asJava(write.payload())) {
      events.add(encode(event));
    }
    return Submission.Events.of(
        id, write.size(), write.lowestSequenceNr(), write.highestSequenceNr(), Rope.concat(events));
  }

  private Rope encode(PersistentRepr event) {
    Serialized payload = serialize(event.payload());
    Output out = new Output(256).putVarint(event.sequenceNr());
    out.putVarint(event.timestamp() == 0 ? System.currentTimeMillis() : event.timestamp());
    out.putString(event.writerUuid()).putString(event.manifest());
    payload.writeTo(out);
    if (event.metadata().isDefined()) {
      serialize(event.metadata().get()).writeTo(out.putByte(1));
    } else {
      out.putByte(0);
    }
    return out.endRecord().toRope();
  }

  private Serialized serialize(Object value) {
    Serializer serializer = serialization.findSerializerFor(value);
    Rope bytes =
        serializer instanceof ManifestSerializer direct
            ? direct.toRope(value)
            : Rope.of(serialization.serialize(value).get());
    return new Serialized(
        serializer.identifier(), Serializers.manifestFor(serializer, value), bytes);
  }

  /**
   * Passes the events of a record to {@code sink} until the sink returns false. Exceptions from an
   * event's serializer are propagated.
   *
   * @param fromSeqNr events below this sequence number are skipped
   * @return false if the sink returned false
   */
  boolean decode(
      RecordHeader header, byte[] bytes, long fromSeqNr, Predicate<PersistentRepr> sink) {
    String id = new String(header.idBytes(), StandardCharsets.UTF_8);
    Input body = new Input(bytes);
    for (int i = 0; i < header.events(); i++) {
      PersistentRepr repr = read(id, body);
      if (repr.sequenceNr() >= fromSeqNr && !sink.test(repr)) {
        return false;
      }
    }
    return true;
  }

  private PersistentRepr read(String persistenceId, Input in) {
    long seqNr = in.getVarint();
    long timestamp = in.getVarint();
    String writerUuid = in.getString();
    String manifest = in.getString();
    PersistentRepr event =
        PersistentRepr.apply(
                deserialize(in),
                seqNr,
                persistenceId,
                manifest,
                false,
                ActorRef.noSender(),
                writerUuid)
            .withTimestamp(timestamp);
    if (in.getByte() == 1) {
      event = event.withMetadata(deserialize(in));
    }
    in.endRecord();
    return event;
  }

  private Object deserialize(Input in) {
    int serializerId = (int) in.getVarint();
    String manifest = in.getString();
    return serialization.deserialize(in.getBytes(), serializerId, manifest).get();
  }
}
