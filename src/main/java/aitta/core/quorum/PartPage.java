package aitta.core.quorum;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import java.util.List;

/**
 * A page of the fields of an object in a strong bucket, in the requested order.
 *
 * @param last the {@linkplain PartOrder sort position} of the page's last field; empty if no more
 *     fields follow
 */
public record PartPage(List<Part> parts, byte[] last) {
  /**
   * One field and its current version. In a strong bucket a field never has more than one version.
   */
  public record Part(Key key, Siblings siblings) {}

  public PartPage {
    parts = List.copyOf(parts);
  }

  public boolean hasMore() {
    return last.length > 0;
  }
}
