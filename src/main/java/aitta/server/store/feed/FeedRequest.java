package aitta.server.store.feed;

import aitta.core.feed.FeedPart;
import aitta.core.feed.Place;
import java.time.Duration;
import java.util.List;

/**
 * Request of a client to follow a bucket.
 *
 * @param strong whether it is a strong bucket
 * @param prefix of the names of the objects; empty for all
 * @param part the ranges that it follows
 * @param ranges the same, by their indexes
 * @param places where to begin in each of these
 * @param values whether to tell values, too
 * @param quiet time without a change after which the feed ends; zero for as soon as all is told
 * @param timeout for the first answer of each range
 */
public record FeedRequest(
    String bucket,
    boolean strong,
    byte[] prefix,
    FeedPart part,
    List<Integer> ranges,
    List<Place> places,
    boolean values,
    Duration quiet,
    Duration timeout) {
  public FeedRequest {
    ranges = List.copyOf(ranges);
    places = List.copyOf(places);
    if (places.size() != ranges.size()) {
      throw new IllegalArgumentException(places.size() + " places in " + ranges.size() + " ranges");
    }
  }
}
