package aitta.server.cluster.settings;

import aitta.api.BackupSchedule;
import aitta.server.support.config.LogSettings.Level;
import aitta.server.support.config.Settings;
import aitta.server.support.config.Sizes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Settings that can be changed at runtime, named as in the configuration. */
public enum RuntimeSetting {
  HINT_RATE("hint.rate", Form.RATE),
  HINT_BATCH_COUNT("hint.batch-count", Form.HINTS),
  REPAIR_RATE("repair.rate", Form.RATE),
  REPAIR_CONCURRENCY("repair.concurrency", Form.CONCURRENCY),
  HANDOFF_RATE("handoff.rate", Form.RATE),
  HANDOFF_CONCURRENCY("handoff.concurrency", Form.CONCURRENCY),
  LOG_LEVEL("log.level", Form.LEVEL),
  /** Which changes of keys are told to clients of Redis. */
  KEY_EVENTS("redis.notify-keyspace-events", Form.EVENTS),
  /** Continuous backup, see {@link BackupSchedule}; empty for none. */
  BACKUP_SCHEDULE("backup.schedule", Form.SCHEDULE);

  /** Prefix of the settings for single loggers, such as {@code log.level.aitta.hint}. */
  public static final String LOGGER = "log.level.";

  private static final Pattern LOGGER_NAME = Pattern.compile("[A-Za-z0-9_.$-]{1,128}");

  private enum Form {
    RATE,
    HINTS,
    CONCURRENCY,
    LEVEL,
    EVENTS,
    SCHEDULE
  }

  private final String key;
  private final Form form;

  RuntimeSetting(String key, Form form) {
    this.key = key;
    this.form = form;
  }

  public String key() {
    return key;
  }

  /** Values from the node's own configuration. */
  static Map<String, String> of(Settings settings) {
    Map<String, String> own = new TreeMap<>();
    own.put(HINT_RATE.key, Sizes.format(settings.hint().rateBytesPerSecond()));
    own.put(HINT_BATCH_COUNT.key, Integer.toString(settings.hint().batchCount()));
    own.put(REPAIR_RATE.key, Sizes.format(settings.repair().rateBytesPerSecond()));
    own.put(REPAIR_CONCURRENCY.key, Integer.toString(settings.repair().concurrency()));
    own.put(HANDOFF_RATE.key, Sizes.format(settings.handoff().rateBytesPerSecond()));
    own.put(HANDOFF_CONCURRENCY.key, Integer.toString(settings.handoff().concurrency()));
    own.put(KEY_EVENTS.key, "");
    own.put(BACKUP_SCHEDULE.key, "");
    own.put(LOG_LEVEL.key, settings.log().level().name().toLowerCase(Locale.ROOT));
    return own;
  }

  /** Whether the setting's values are numbers. */
  public static boolean isNumber(String key) {
    return find(key)
        .filter(one -> one.form == Form.HINTS || one.form == Form.CONCURRENCY)
        .isPresent();
  }

  /** Name of {@link #KEY_EVENTS} for one database, where each has its own. */
  public static String keyEventsOf(String bucket) {
    return KEY_EVENTS.key + "." + bucket;
  }

  /** Whether the setting exists. */
  public static boolean isKnown(String key) {
    return find(key).isPresent() || isLogger(key);
  }

  private static boolean isLogger(String key) {
    return key.startsWith(LOGGER) && LOGGER_NAME.matcher(key.substring(LOGGER.length())).matches();
  }

  private static Optional<RuntimeSetting> find(String key) {
    return key.startsWith(keyEventsOf(""))
            && BucketProperties.isOfRedis(key.substring(keyEventsOf("").length()))
        ? Optional.of(KEY_EVENTS)
        : Arrays.stream(values()).filter(one -> one.key.equals(key)).findFirst();
  }

  /** Names of all settings, for error messages. */
  public static List<String> keys() {
    List<String> keys =
        new ArrayList<>(Arrays.stream(values()).map(one -> one.key).sorted().toList());
    keys.add(LOGGER + "<logger>");
    keys.add(keyEventsOf("<bucket>"));
    return keys;
  }

  /**
   * Checks a value.
   *
   * @param key an existing setting
   * @return what is allowed; null where {@code value} is valid
   */
  public static String wrong(String key, String value) {
    Form form = find(key).map(one -> one.form).orElse(Form.LEVEL);
    return switch (form) {
      case RATE ->
          isWithin(bytes(value), 64L << 10, 10L << 30)
              ? null
              : "a size from 64KiB to 10GiB, such as 16MiB";
      case HINTS -> isWithin(number(value), 1, 10_000) ? null : "a number from 1 to 10000";
      case CONCURRENCY -> isWithin(number(value), 1, 64) ? null : "a number from 1 to 64";
      case EVENTS ->
          value.matches("[KEAg$lshzxetdmn]{0,32}") ? null : "letters of KEA g$lshzxetd mn, or none";
      case SCHEDULE ->
          value.isEmpty() || BackupSchedule.parse(value) != null
              ? null
              : "such as 'shop every 1m keep 7d', or empty for none";
      default ->
          level(value) != null
              ? null
              : "one of "
                  + Arrays.stream(Level.values())
                      .map(level -> level.name().toLowerCase(Locale.ROOT))
                      .collect(Collectors.joining(", "));
    };
  }

  private static boolean isWithin(long value, long least, long most) {
    return value >= least && value <= most;
  }

  private static long number(String text) {
    return text.matches("[0-9]{1,9}") ? Long.parseLong(text) : -1;
  }

  private static long bytes(String text) {
    try {
      return Sizes.parse(text);
    } catch (IllegalArgumentException e) {
      return -1;
    }
  }

  private static Level level(String text) {
    return Arrays.stream(Level.values())
        .filter(level -> level.name().toLowerCase(Locale.ROOT).equals(text))
        .findFirst()
        .orElse(null);
  }
}
