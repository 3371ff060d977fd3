package aitta.server.support.config;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * All settings of a node, read once at the start. Each record checks itself; rules across records
 * are checked here.
 *
 * @param pekko the file's part under {@code pekko}, with that root kept; overrides the node's own
 *     configuration of Pekko; may be empty
 * @param warnings one line for each environment variable with our prefix and no effect
 */
public record Settings(
    NodeSettings node,
    ClusterSettings cluster,
    RingSettings ring,
    HttpSettings http,
    RedisSettings redis,
    LimitSettings limits,
    RequestSettings request,
    StorageSettings storage,
    JournalSettings journal,
    HintSettings hint,
    RepairSettings repair,
    HandoffSettings handoff,
    TombstoneSettings tombstone,
    BackupSettings backup,
    ClockSettings clock,
    SecuritySettings security,
    LogSettings log,
    Config pekko,
    List<String> warnings) {

  public Settings {
    warnings = List.copyOf(warnings);
    InvalidSettingException.unless(
        http.port() != cluster.port(),
        "aitta.http.port",
        http.port(),
        "must differ from aitta.cluster.port, which peers use");
    InvalidSettingException.unless(
        redis.port() != cluster.port() && redis.port() != http.port(),
        "aitta.redis.port",
        redis.port(),
        "must differ from aitta.cluster.port and aitta.http.port");
    InvalidSettingException.unless(
        redis.clusterPort() == 0
            || !List.of(cluster.port(), http.port(), redis.port()).contains(redis.clusterPort()),
        "aitta.redis.cluster-port",
        redis.clusterPort(),
        "must differ from aitta.cluster.port, aitta.http.port and aitta.redis.port");
    InvalidSettingException.unless(
        http.maxBytesInFlight() >= limits.maxValueBytes(),
        "aitta.http.max-bytes-in-flight",
        Sizes.format(http.maxBytesInFlight()),
        "must be at least aitta.limits.max-value-size = " + Sizes.format(limits.maxValueBytes()));
    InvalidSettingException.unless(
        2L * journal.segmentBytes() >= 9L * limits.maxSiblingsBytes(),
        "aitta.journal.segment-size",
        Sizes.format(journal.segmentBytes()),
        "must be at least four and a half times aitta.limits.max-siblings-size = "
            + Sizes.format(limits.maxSiblingsBytes())
            + ", so that the siblings that three owners took while they were apart fit into one"
            + " event");
    InvalidSettingException.unless(
        journal.queueBytes() >= limits.maxSiblingsBytes(),
        "aitta.journal.queue-bytes",
        Sizes.format(journal.queueBytes()),
        "must be at least aitta.limits.max-siblings-size = "
            + Sizes.format(limits.maxSiblingsBytes()));
  }

  /**
   * Reads the three layers: {@code environment} over {@code file} over the packed defaults.
   *
   * @param file HOCON, needs to name only what differs
   * @throws InvalidSettingException if a value is invalid, a key is unknown, the file cannot be
   *     read, or strangers could use the node or join it
   */
  public static Settings load(Optional<Path> file, Map<String, String> environment) {
    Config merged = ConfigLayers.merge(file, environment);
    SettingReader reader = new SettingReader(merged);
    try {
      Settings settings = read(reader, merged, environment);
      Exposure.refuseStrangers(settings.cluster(), settings.security());
      return settings;
    } catch (InvalidSettingException e) {
      throw e.from(reader.origin(e.setting()));
    }
  }

  static Settings read(SettingReader reader, Config merged, Map<String, String> environment) {
    return new Settings(
        NodeSettings.read(reader),
        ClusterSettings.read(reader),
        RingSettings.read(reader),
        HttpSettings.read(reader),
        RedisSettings.read(reader),
        LimitSettings.read(reader),
        RequestSettings.read(reader),
        StorageSettings.read(reader),
        JournalSettings.read(reader),
        HintSettings.read(reader),
        RepairSettings.read(reader),
        HandoffSettings.read(reader),
        TombstoneSettings.read(reader),
        BackupSettings.read(reader),
        ClockSettings.read(reader),
        SecuritySettings.read(reader),
        LogSettings.read(reader),
        ConfigLayers.pekko(merged),
        EnvironmentVariable.unknownIn(environment));
  }

  /** Address at which clients reach this node. */
  public HostPort httpAddress() {
    return new HostPort(cluster.host(), http.port());
  }

  /** What strangers could do or read, if they reach the node from other machines; a line each. */
  public List<String> exposures() {
    return Exposure.of(this);
  }
}
