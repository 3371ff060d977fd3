package aitta.server.persistence.journal;

import aitta.core.codec.Rope;
import aitta.server.persistence.journal.segment.JournalException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.apache.pekko.Done;

/** A request to the journal's writer thread. */
sealed interface Submission {

  /** Completes on the completion executor, or fails there with a {@link JournalException}. */
  CompletableFuture<Done> outcome();

  /** Returns the number of bytes that this submission counts against the queue's size limit. */
  default int bytes() {
    return 0;
  }

  /** The events of one atomic write, encoded as the body of a journal record. */
  record Events(String id, int count, long firstSeqNr, long lastSeqNr, Rope body, int bodyCrc) {
    /** Creates the record, and computes the checksum of its body. */
    static Events of(String id, int count, long firstSeqNr, long lastSeqNr, Rope body) {
      CRC32C crc = new CRC32C();
      for (Rope.Slice slice : body.slices()) {
        crc.update(slice.array(), slice.from(), slice.length());
      }
      return new Events(id, count, firstSeqNr, lastSeqNr, body, (int) crc.getValue());
    }

    int bodyBytes() {
      return body.size();
    }
  }

  /**
   * A batch of atomic writes that share one acknowledgement. Each write is stored entirely or not
   * at all.
   *
   * @param mustSync whether the batch holds a {@link SyncedEvent}
   * @param isDeferrable whether each event is a {@link DeferrableEvent} that may wait
   */
  record Write(
      List<Events> records, boolean mustSync, boolean isDeferrable, CompletableFuture<Done> outcome)
      implements Submission {
    @Override
    public int bytes() {
      int bytes = 0;
      for (Events each : records) {
        bytes += each.bodyBytes();
      }
      return bytes;
    }
  }

  record Delete(String id, long toSeqNr, CompletableFuture<Done> outcome) implements Submission {}

  /** A request to give back the disk space that the journal has preallocated for future events. */
  record Shrink(CompletableFuture<Done> outcome) implements Submission {}

  /** A request to continue in a new segment. */
  record RollOver(CompletableFuture<Done> outcome) implements Submission {}

  /**
   * A request that writes nothing. It completes once everything submitted before it has succeeded
   * or failed.
   */
  record Barrier(CompletableFuture<Done> outcome) implements Submission {}

  /** Like a {@link Barrier}, but it does not end the wait of deferrable writes. */
  record Probe(CompletableFuture<Done> outcome) implements Submission {}

  /** Returns whether this submission may wait for another one. */
  default boolean isDeferrable() {
    return this instanceof Probe;
  }
}
