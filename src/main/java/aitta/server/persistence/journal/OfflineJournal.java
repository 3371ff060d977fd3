package aitta.server.persistence.journal;

import aitta.server.persistence.journal.index.IdIndex;
import aitta.server.persistence.journal.index.JournalRecords;
import aitta.server.persistence.journal.index.Recovery;
import aitta.server.persistence.journal.segment.Disk;
import aitta.server.persistence.journal.segment.FileDisk;
import aitta.server.persistence.journal.segment.JournalException;
import aitta.server.persistence.journal.segment.JournalFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;

/** Provides read-only access to a journal that no process is writing to. Not thread-safe. */
public final class OfflineJournal {
  /** Receives the events of one persistence id in order. */
  public interface Sink {
    /** Handles one event, and returns false to stop the replay. */
    boolean event(long seqNr, Object event);
  }

  private final JournalRecords records;
  private final EventCodec codec;

  private OfflineJournal(JournalRecords records, EventCodec codec) {
    this.records = records;
    this.codec = codec;
  }

  /**
   * Opens a journal for reading.
   *
   * @param system actor system with serializers for the events
   * @param damage receives a message for each corrupt or missing part
   * @throws JournalException if it cannot be read
   */
  public static OfflineJournal open(
      Path dir, ClassicActorSystemProvider system, Consumer<String> damage) {
    JournalFiles files = new JournalFiles(dir);
    Disk disk =
        new FileDisk() {
          @Override
          public Handle write(Path file) throws IOException {
            return read(file); // Recovery only syncs this file, and the disk may be read-only.
          }
        };
    try {
      Recovery.Recovered found = new Recovery(files, disk).run();
      found.damages().forEach(damage);
      return new OfflineJournal(
          new JournalRecords(files, disk, found.index()),
          new EventCodec((ExtendedActorSystem) system.classicSystem()));
    } catch (IOException e) {
      throw JournalException.ofDisk(dir, "reading the journal in", e);
    }
  }

  /** Returns all persistence ids that have ever had events, in sorted order. */
  public List<String> ids() {
    return records.index().all().stream().map(IdIndex::id).sorted().toList();
  }

  /**
   * Replays the undeleted events of a persistence id, starting at {@code fromSeqNr}.
   *
   * @throws JournalException if an event cannot be read; {@code sink} may already have received
   *     other events, including those behind the gap
   */
  public void replay(String id, long fromSeqNr, Sink sink) throws InterruptedException {
    try {
      records.replay(
          id,
          fromSeqNr,
          (header, body) ->
              codec.decode(
                  header, body, fromSeqNr, repr -> sink.event(repr.sequenceNr(), repr.payload())));
    } catch (TimeoutException e) {
      throw new IllegalStateException(e); // Cannot happen: only a throttled replay can time out.
    }
  }
}
