package aitta.server.cluster.settings;

import aitta.api.BackupSchedule;
import aitta.server.support.config.Settings;
import aitta.server.support.config.Sizes;
import java.util.Map;
import java.util.TreeMap;

/** Runtime settings in force on this node. Thread-safe; reading one costs a volatile read. */
public final class RuntimeSettings {
  /** Receives all values whenever some have changed. */
  public interface Listener {
    void changed(Map<String, String> values);
  }

  private final Map<String, String> own;
  private final Listener listener;
  private volatile Map<String, String> values;

  /**
   * Starts with the node's own configuration.
   *
   * @param listener called at once with the initial values
   */
  public RuntimeSettings(Settings settings, Listener listener) {
    this.own = RuntimeSetting.of(settings);
    this.listener = listener;
    this.values = Map.copyOf(own);
  }

  /** Values by name; levels of single loggers only where they were set. */
  public Map<String, String> values() {
    return new TreeMap<>(values);
  }

  /**
   * Replaces the changes that override the node's own configuration.
   *
   * @param changes changed settings by name
   */
  public void publish(Map<String, String> changes) {
    Map<String, String> all = new TreeMap<>(own);
    all.putAll(changes);
    if (!all.equals(values)) {
      values = Map.copyOf(all);
      listener.changed(all);
    }
  }

  public long bytesPerSecond(RuntimeSetting rate) {
    return Sizes.parse(values.get(rate.key()));
  }

  /** Letters of the changes of keys that are told; empty for none. */
  public String keyEvents(String name) {
    return values.getOrDefault(name, "");
  }

  /** The continuous backup; null for none. */
  public BackupSchedule backupSchedule() {
    return BackupSchedule.parse(values.get(RuntimeSetting.BACKUP_SCHEDULE.key()));
  }

  public int number(RuntimeSetting setting) {
    return Integer.parseInt(values.get(setting.key()));
  }
}
