package aitta.api.wire;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of bucket names, returned by {@code GET /v1/buckets}.
 *
 * @param next the {@code cursor} of the next page, or null on the last page
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BucketPage(List<String> buckets, @Nullable String next) {
  public BucketPage {
    buckets = List.copyOf(buckets);
  }
}
