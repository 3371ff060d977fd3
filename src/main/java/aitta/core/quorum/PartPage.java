package aitta.core.quorum;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import java.util.List;

/**
 * Fields that an owner has, deleted ones included, in their order; before them the object itself,
 * if it has siblings.
 *
 * @param last position up to which it was read; empty if there are no more
 */
public record PartPage(List<Part> parts, byte[] last) {
  /** One field with its siblings. */
  public record Part(Key key, Siblings siblings) {}

  public PartPage {
    parts = List.copyOf(parts);
  }

  /**
   * @param nowMillis wall clock: decides what has expired
   */
  public boolean hasLive(long nowMillis) {
    return parts.stream().anyMatch(part -> part.siblings().hasLive(nowMillis));
  }

  public boolean hasMore() {
    return last.length > 0;
  }
}
