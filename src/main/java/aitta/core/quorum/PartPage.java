package aitta.core.quorum;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import java.util.List;

/**
 * A page of the fields of an object in a strong bucket, in the requested order.
 *
 * @param last position up to which it was read; empty if there are no more
 */
public record PartPage(List<Part> parts, byte[] last) {
  /** One field with its only version. */
  public record Part(Key key, Siblings siblings) {}

  public PartPage {
    parts = List.copyOf(parts);
  }

  public boolean hasMore() {
    return last.length > 0;
  }
}
