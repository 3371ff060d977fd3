package aitta.server.cluster.settings;

import aitta.api.BackupSchedule;
import aitta.server.support.config.Settings;
import aitta.server.support.config.Sizes;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The runtime settings that are in effect on this node. This class is thread-safe, and reading a
 * setting takes no lock.
 */
public final class RuntimeSettings {

  private final Map<String, String> own;
  private final Consumer<Map<String, String>> listener;
  private volatile Map<String, String> values;

  /**
   * Creates an instance with the values from the node's configuration.
   *
   * @param listener is notified after each change of the values
   */
  public RuntimeSettings(Settings settings, Consumer<Map<String, String>> listener) {
    this.own = RuntimeSetting.of(settings);
    this.listener = listener;
    this.values = Map.copyOf(own);
  }

  /**
   * Returns the current values by key. Levels of individual loggers appear only if they were set.
   */
  public Map<String, String> values() {
    return new TreeMap<>(values);
  }

  /**
   * Returns the sorted keys of the rates, limits and log levels that differ from the configuration.
   */
  public Set<String> overriddenKeys() {
    Map<String, String> changed = values();
    changed.entrySet().removeAll(own.entrySet());
    // These settings exist only at runtime, and they name backups and buckets.
    changed.remove(RuntimeSetting.BACKUP_SCHEDULE.key());
    changed.keySet().removeIf(key -> key.startsWith(RuntimeSetting.KEY_EVENTS.key()));
    return changed.keySet();
  }

  /**
   * Replaces the set of overrides that apply on top of the node's configuration.
   *
   * @param changes all overridden values by key
   */
  public void publish(Map<String, String> changes) {
    Map<String, String> all = new TreeMap<>(own);
    all.putAll(changes);
    if (!all.equals(values)) {
      values = Map.copyOf(all);
      listener.accept(all);
    }
  }

  public long bytesPerSecond(RuntimeSetting rate) {
    return Sizes.parse(Objects.requireNonNull(values.get(rate.key())));
  }

  /**
   * Returns the flags that select Redis keyspace notifications, or an empty string if they are
   * disabled.
   */
  public String keyEvents(String name) {
    return values.getOrDefault(name, "");
  }

  /** Returns the schedule of the continuous backup, or null if it is disabled. */
  public @Nullable BackupSchedule backupSchedule() {
    return BackupSchedule.parse(
        Objects.requireNonNull(values.get(RuntimeSetting.BACKUP_SCHEDULE.key())));
  }

  public int number(RuntimeSetting setting) {
    return Integer.parseInt(values.get(setting.key()));
  }
}
