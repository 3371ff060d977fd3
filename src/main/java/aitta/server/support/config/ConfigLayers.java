package aitta.server.support.config;

import aitta.core.model.NearestName;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Merges environment variables, the configuration file and the built-in defaults into one
 * configuration. Substitutions are resolved last, so a default that refers to another setting uses
 * that setting's final value.
 */
final class ConfigLayers {
  /**
   * The resource with the built-in defaults, which the build copies from {@code conf/aitta.conf}.
   */
  private static final String DEFAULTS_RESOURCE = "aitta.conf";

  private static final String OWN_ROOT = "aitta";
  private static final String PEKKO_ROOT = "pekko";

  /** Settings of release 1.1 that are ignored, so that its files keep working. */
  private static final Set<String> OBSOLETE =
      Set.of("aitta.cluster.fallback-ports", "aitta.cluster.join-timeout");

  private ConfigLayers() {}

  /** Returns the built-in defaults with their comments, without resolving substitutions. */
  static Config defaults() {
    return ConfigFactory.parseResources(
        ConfigLayers.class.getClassLoader(),
        DEFAULTS_RESOURCE,
        ConfigParseOptions.defaults().setAllowMissing(false));
  }

  /**
   * Merges the three layers. The environment overrides the file, and the file overrides the
   * defaults.
   *
   * @throws InvalidSettingException if the file cannot be read or contains an unknown setting
   */
  static Config merge(Optional<Path> file, Map<String, String> environment) {
    Config packed = defaults();
    Config given = file.map(ConfigLayers::parse).orElse(ConfigFactory.empty());
    try {
      Config merged = variables(environment).withFallback(given).withFallback(packed).resolve();
      refuseUnknown(merged, packed.resolve());
      return merged;
    } catch (ConfigException.UnresolvedSubstitution e) {
      throw new InvalidSettingException(
          "--config",
          file.orElse(Path.of(DEFAULTS_RESOURCE)),
          "contains a substitution that cannot be resolved: " + e.getMessage());
    }
  }

  private static Config parse(Path file) {
    if (!Files.isRegularFile(file)) {
      throw new InvalidSettingException("--config", file, "there is no such file");
    }
    try {
      return ConfigFactory.parseFile(
          file.toFile(),
          ConfigParseOptions.defaults().setAllowMissing(false).setSyntax(ConfigSyntax.CONF));
    } catch (ConfigException e) {
      throw new InvalidSettingException("--config", file, "cannot be read: " + e.getMessage());
    }
  }

  private static Config variables(Map<String, String> environment) {
    Config config = ConfigFactory.empty();
    for (EnvironmentVariable variable : EnvironmentVariable.values()) {
      Optional<String> value = variable.in(environment);
      if (value.isPresent()) {
        config =
            config.withValue(
                variable.setting(), ConfigValueFactory.fromAnyRef(value.get(), variable.name()));
      }
    }
    return config;
  }

  private static void refuseUnknown(Config merged, Config packed) {
    Set<String> known = keys(packed);
    for (String root : merged.root().keySet()) {
      if (!root.equals(OWN_ROOT) && !root.equals(PEKKO_ROOT)) {
        refuse(merged, firstKeyUnder(merged, root), known);
      }
    }
    for (String key : keys(merged)) {
      if (!known.contains(key) && !OBSOLETE.contains(key)) {
        refuse(merged, key, known);
      }
    }
  }

  private static void refuse(Config merged, String key, Set<String> known) {
    Object value = merged.hasPath(key) ? merged.getValue(key).unwrapped() : "";
    String wanted = "is not a setting" + NearestName.hint(key, known);
    throw new InvalidSettingException(key, value, wanted).from(merged);
  }

  private static String firstKeyUnder(Config merged, String root) {
    String path = ConfigUtil.joinPath(root);
    return merged.withOnlyPath(path).entrySet().stream()
        .map(Map.Entry::getKey)
        .sorted()
        .findFirst()
        .orElse(path);
  }

  /** Returns the full paths of all settings under {@code aitta} in {@code config}. */
  static Set<String> keys(Config config) {
    return config.entrySet().stream()
        .map(Map.Entry::getKey)
        .filter(key -> key.equals(OWN_ROOT) || key.startsWith(OWN_ROOT + "."))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Returns the settings under {@code pekko}, with their full paths. The result may be empty. */
  static Config pekko(Config merged) {
    return merged.hasPath(PEKKO_ROOT) ? merged.withOnlyPath(PEKKO_ROOT) : ConfigFactory.empty();
  }
}
