package aitta.server.persistence.journal;

import aitta.server.persistence.journal.segment.RecordHeader;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.pekko.persistence.PersistentRepr;

/**
 * Replays the events with sequence numbers {@code from} to {@code to} in order, stopping after
 * {@code max} events.
 */
final class Replay {
  private final EventCodec codec;
  private final ReplayThrottle throttle;
  private final long from;
  private final long to;
  private final Consumer<PersistentRepr> receiver;
  private long left;

  Replay(
      EventCodec codec,
      ReplayThrottle throttle,
      long from,
      long to,
      long max,
      Consumer<PersistentRepr> receiver) {
    this.codec = codec;
    this.throttle = throttle;
    this.from = from;
    this.to = to;
    this.left = max;
    this.receiver = receiver;
  }

  void run(JournalStore journal, String persistenceId)
      throws TimeoutException, InterruptedException {
    if (left > 0) {
      journal.replay(persistenceId, from, this::record);
    }
  }

  private boolean record(RecordHeader header, byte[] body)
      throws TimeoutException, InterruptedException {
    if (header.firstSeqNr() > to) {
      return false;
    }
    throttle.beforeSend(body.length);
    return codec.decode(header, body, from, this::event);
  }

  private boolean event(PersistentRepr repr) {
    if (repr.sequenceNr() > to) {
      return false;
    }
    receiver.accept(repr);
    return --left > 0;
  }
}
