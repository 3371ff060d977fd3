package aitta.server.persistence.journal;

import aitta.server.persistence.journal.segment.RecordHeader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Converts Pekko's atomic writes to the bodies of journal records and back. A body is a sequence of
 * events. Each event consists of a 4-byte length, followed by the event as serialized by Pekko
 * Persistence.
 */
final class EventCodec {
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
    List<byte[]> body = new ArrayList<>(2 * write.size());
    long now = System.currentTimeMillis();
    for (PersistentRepr repr : CollectionConverters.asJava(write.payload())) {
      byte[] event =
          serialization.serialize(repr.timestamp() == 0 ? repr.withTimestamp(now) : repr).get();
      body.add(ByteBuffer.allocate(Integer.BYTES).putInt(event.length).array());
      body.add(event);
    }
    return Submission.Events.of(
        id, write.size(), write.lowestSequenceNr(), write.highestSequenceNr(), body);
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
    ByteBuffer body = ByteBuffer.wrap(bytes);
    for (int i = 0; i < header.events(); i++) {
      byte[] event = new byte[body.getInt()];
      body.get(event);
      PersistentRepr repr = serialization.deserialize(event, PersistentRepr.class).get();
      if (repr.sequenceNr() >= fromSeqNr && !sink.test(repr)) {
        return false;
      }
    }
    return true;
  }
}
