package aitta.server.store.feed;

import aitta.core.feed.FeedPart;
import aitta.core.feed.FeedPosition;
import java.time.Duration;
import java.util.List;

/**
 * A client's request to open a change feed on a bucket.
 *
 * @param strong whether the bucket is strong
 * @param prefix the key prefix to follow; empty for all keys
 * @param part the subset of the ring's ranges to follow
 * @param ranges the indexes of the ranges in that subset
 * @param places for each of these ranges, the position in its changes at which the feed starts
 * @param values whether to include values in the changes
 * @param quiet the idle time after which the feed ends; if zero, the feed ends as soon as it has
 *     caught up
 * @param timeout how long to wait for the first response for each range
 */
public record FeedRequest(
    String bucket,
    boolean strong,
    byte[] prefix,
    FeedPart part,
    List<Integer> ranges,
    List<FeedPosition> places,
    boolean values,
    Duration quiet,
    Duration timeout) {
  public FeedRequest {
    ranges = List.copyOf(ranges);
    places = List.copyOf(places);
    if (places.size() != ranges.size()) {
      throw new IllegalArgumentException(
          "expected one start position per range, but got %s positions for %s ranges"
              .formatted(places.size(), ranges.size()));
    }
  }
}
