package aitta.client;

import aitta.client.transport.HttpCall;
import aitta.client.transport.TargetBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Options for watching the change feed of a bucket. Start from {@link #DEFAULT}.
 *
 * @param prefix the prefix that keys must have, or null to watch all keys
 * @param since where the feed starts: a cursor, {@code now}, or {@code 0} to receive every existing
 *     key once before the changes
 * @param values whether each change includes the value
 * @param part the partition of the feed to read, such as {@code 3/32} for the third of 32, or null
 *     for the whole bucket. Each partition has its own cursors. If the cluster has more than 256
 *     key ranges, a partition must be given.
 * @param waits whether the feed stays open for new changes after it has caught up
 */
public record WatchOptions(
    byte @Nullable [] prefix, String since, boolean values, @Nullable String part, boolean waits) {
  /** Watches all future changes, without values. */
  public static final WatchOptions DEFAULT = new WatchOptions(null, "now", false, null, true);

  /**
   * How long a node keeps the feed open without a change, after which the client reconnects. This
   * is the maximum that the server accepts.
   */
  private static final String WAIT = "1h";

  public WatchOptions prefix(byte[] bytes) {
    return new WatchOptions(bytes, since, values, part, waits);
  }

  /**
   * Resumes the feed from the cursor of a {@link FeedEvent.Mark}. A cursor is valid on any node.
   */
  public WatchOptions since(String cursor) {
    return new WatchOptions(prefix, cursor, values, part, waits);
  }

  /** Starts the feed with every existing key, followed by the changes. */
  public WatchOptions sinceBeginning() {
    return since("0");
  }

  public WatchOptions withValues() {
    return new WatchOptions(prefix, since, true, part, waits);
  }

  /**
   * Watches one of {@code of} partitions of the bucket, so that several consumers can share the
   * work.
   *
   * @param number the partition, from 1 to {@code of}
   */
  public WatchOptions part(int number, int of) {
    return new WatchOptions(prefix, since, values, number + "/" + of, waits);
  }

  /**
   * Sets whether the feed waits for new changes (the default) or completes once it has caught up.
   */
  public WatchOptions waits(boolean forMore) {
    return new WatchOptions(prefix, since, values, part, forMore);
  }

  HttpCall call(String bucket) {
    TargetBuilder target =
        TargetBuilder.bucket(bucket)
            .then("/changes")
            .with("prefix", prefix)
            .with("since", since)
            .with("values", values ? true : null)
            .with("part", part)
            .with("wait", waits ? WAIT : null);
    return HttpCall.read(target.toString()).with("Accept", HttpCall.LINES);
  }
}
