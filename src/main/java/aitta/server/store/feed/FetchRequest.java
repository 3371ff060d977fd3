package aitta.server.store.feed;

import aitta.core.feed.FeedPosition;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RangeMessage.FetchChanges;

/**
 * A request to one owner for the changes of one range. Instances are compared by identity, so that
 * a late response cannot be mistaken for the response to a newer request.
 */
final class FetchRequest {
  /**
   * Maximum number of changes in a response. A cursor can point only between two responses, so this
   * limit must not exceed the maximum number of changes between two cursors.
   */
  private static final int MAX_CHANGES = BucketReader.CURSOR_CHANGES;

  /**
   * Maximum number of changes in a response while a feed is opening. The limit is low because an
   * opening feed queries all of its ranges before the client reads anything.
   */
  private static final int FEW_CHANGES = 16;

  private static final byte[] ANY = new byte[0];

  /** Estimated sizes of one change without its value, and of a large response with values. */
  private static final long USUAL_BYTES = 256;

  private static final long LARGE_BYTES = 512 << 10;

  private final RangeFetcher fetcher;
  private final NodeId owner;
  private final int max;

  /**
   * Creates a request for the changes after those that {@code fetcher} has already fetched.
   *
   * @param isProbe whether to fetch no changes and only learn the position from which this owner
   *     would continue
   */
  FetchRequest(RangeFetcher fetcher, NodeId owner, boolean isProbe) {
    this.fetcher = fetcher;
    this.owner = owner;
    this.max = isProbe ? 0 : fetcher.isEstablished() ? MAX_CHANGES : FEW_CHANGES;
  }

  RangeFetcher fetcher() {
    return fetcher;
  }

  NodeId owner() {
    return owner;
  }

  int range() {
    return fetcher.range();
  }

  /** Builds the peer message for this request. */
  FetchChanges message(
      long id, int epoch, String bucket, boolean strong, boolean latest, boolean values) {
    return new FetchChanges(
        id, range(), epoch, strong, bucket, prefix(), after(), max(), latest, values);
  }

  FeedPosition after() {
    return fetcher.position();
  }

  byte[] prefix() {
    return fetcher.reader() == null ? ANY : fetcher.reader().request().prefix();
  }

  /** Returns the estimated size of the response, in bytes. */
  long bytes(boolean values) {
    return max == 0 ? 0 : values ? LARGE_BYTES : max * USUAL_BYTES;
  }

  /** Returns the maximum number of changes in the response. */
  int max() {
    return max;
  }
}
