package aitta.server.store.feed;

import aitta.core.feed.FeedCursors.FeedCursor;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** One client's subscription to the changes of a bucket. Implementations are thread-safe. */
public interface Feed {
  /** One item that the feed delivers to the client. */
  sealed interface Line {}

  record Change(Changed changed) implements Line {}

  /** A cursor from which the client can resume to receive everything after this line. */
  record Checkpoint(FeedCursor cursor) implements Line {}

  /**
   * The lines that have accumulated since the previous call to {@link #next}.
   *
   * @param isLast whether the feed has ended normally
   */
  record Batch(List<Line> lines, boolean isLast) {
    public Batch {
      lines = List.copyOf(lines);
    }
  }

  /**
   * Signals that the feed was aborted. The client can reconnect and resume from its last cursor.
   */
  final class CutException extends RuntimeException {

    public CutException(String why) {
      super(why, null, false, false);
    }
  }

  /**
   * Returns the next batch of lines as soon as one is available. Call this method again only after
   * the client has consumed the batch.
   *
   * @return a stage that fails with a {@link CutException} if the feed was aborted
   */
  CompletionStage<Batch> next();

  /** Closes the feed. This method is idempotent. */
  void close();
}
