package aitta.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of buckets with their sizes, returned by {@code GET /v1/buckets?include=size}.
 *
 * @param next the {@code cursor} of the next page, or null on the last page
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BucketSizePage(List<BucketSize> buckets, @Nullable String next) {
  public BucketSizePage {
    buckets = List.copyOf(buckets);
  }

  /**
   * The size of a bucket, which may be a few seconds old. Expired keys are counted until their
   * space is reclaimed.
   *
   * @param bytes the total size of the values, counting one replica of each
   */
  public record BucketSize(String bucket, long keys, long bytes) {}
}
