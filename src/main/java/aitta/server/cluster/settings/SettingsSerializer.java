package aitta.server.cluster.settings;

import aitta.server.support.serialization.ManifestSerializer;
import java.util.List;

/** Serializes a {@link SettingsTable}. */
public final class SettingsSerializer extends ManifestSerializer {
  public SettingsSerializer() {
    super(
        7602,
        List.of(
            new Format<>(
                "settings", SettingsTable.class, SettingsTable::toBytes, SettingsTable::of)));
  }
}
