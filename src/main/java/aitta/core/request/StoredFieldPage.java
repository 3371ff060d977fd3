package aitta.core.request;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import java.util.List;

/**
 * A page of the fields of an object in a strong bucket, in the requested order.
 *
 * @param last the {@linkplain FieldOrder sort position} of the page's last field; empty if no more
 *     fields follow
 */
public record StoredFieldPage(List<Field> fields, byte[] last) {
  /**
   * One field and its current version. In a strong bucket a field never has more than one version.
   */
  public record Field(Key key, Siblings siblings) {}

  public StoredFieldPage {
    fields = List.copyOf(fields);
  }

  public boolean hasMore() {
    return last.length > 0;
  }
}
