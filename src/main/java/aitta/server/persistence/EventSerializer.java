package aitta.server.persistence;

import aitta.server.support.serialization.ManifestSerializer;
import java.util.List;

/** Serializes {@link RowsChanged}, the event in the journal. */
public final class EventSerializer extends ManifestSerializer {
  public EventSerializer() {
    super(
        7_600_001,
        List.of(new Format<>("r", RowsChanged.class, RowsChanged::encode, RowsChanged::decode)));
  }
}
