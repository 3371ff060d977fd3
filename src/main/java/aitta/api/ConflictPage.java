package aitta.api;

import aitta.api.text.KeyText;
import aitta.core.model.Key;
import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the keys that have siblings, returned by {@code GET /v1/conflicts}.
 *
 * @param next the {@code cursor} of the next page, or null on the last page
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record ConflictPage(List<Conflict> conflicts, @Nullable String next) {
  public ConflictPage {
    conflicts = List.copyOf(conflicts);
  }

  /**
   * A key with siblings. A streamed listing has one such record per line.
   *
   * @param key the percent-encoded key
   * @param siblings the number of versions, including tombstones
   */
  public record Conflict(String bucket, String key, int siblings) {
    public Key toKey() {
      return new Key(bucket, KeyText.decode(key));
    }
  }
}
