package aitta.server.persistence.journal;

import aitta.server.persistence.journal.segment.JournalException;
import java.util.List;

/** Request to the writer thread. */
sealed interface Submission {
  /** Callback for the result. Called once, on the executor for completions. */
  interface Outcome {
    void done();

    void failed(JournalException why);
  }

  Outcome outcome();

  /** Memory used, counted against the limit of the queue. */
  default int bytes() {
    return 0;
  }

  /** Events of one atomic write, encoded as the body of a record. */
  record Events(String id, int count, long firstSeqNr, long lastSeqNr, byte[] body, int bodyCrc) {}

  /** Atomic writes that are answered together. Each one is all or nothing. */
  record Write(List<Events> records, Outcome outcome) implements Submission {
    @Override
    public int bytes() {
      int bytes = 0;
      for (Events each : records) {
        bytes += each.body().length;
      }
      return bytes;
    }
  }

  record Delete(String id, long toSeqNr, Outcome outcome) implements Submission {}

  /** Completes once everything submitted before it has succeeded or failed. */
  record Barrier(Outcome outcome) implements Submission {}
}
