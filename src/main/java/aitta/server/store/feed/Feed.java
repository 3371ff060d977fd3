package aitta.server.store.feed;

import aitta.core.feed.FeedCursors.FeedCursor;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Changes of a bucket as one client follows them. Safe for use by many threads. */
public interface Feed {
  /** What the client is told. */
  sealed interface Line {}

  record Change(Changed changed) implements Line {}

  /** Where to go on with what is told behind this line. */
  record Mark(FeedCursor cursor) implements Line {}

  /**
   * What is new.
   *
   * @param isLast whether the feed has ended in order
   */
  record News(List<Line> lines, boolean isLast) {
    public News {
      lines = List.copyOf(lines);
    }
  }

  /** Thrown where a feed cannot go on; the client can, with its last cursor. */
  final class CutException extends RuntimeException {

    public CutException(String why) {
      super(why, null, false, false);
    }
  }

  /**
   * Takes what is new, as soon as there is something. To be called again once the client has taken
   * it.
   *
   * @return fails with a {@link CutException} if the feed cannot go on
   */
  CompletionStage<News> next();

  /** Ends the feed. Idempotent. */
  void close();
}
