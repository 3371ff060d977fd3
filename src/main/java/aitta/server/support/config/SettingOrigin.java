package aitta.server.support.config;

import com.typesafe.config.ConfigOrigin;

/**
 * Records where a setting's value came from, for error messages.
 *
 * @param kind the configuration layer
 * @param name the environment variable, or the file and line; empty for a default
 */
record SettingOrigin(Kind kind, String name) {
  enum Kind {
    DEFAULT,
    FILE,
    ENVIRONMENT
  }

  static final SettingOrigin DEFAULT = new SettingOrigin(Kind.DEFAULT, "");

  static SettingOrigin of(ConfigOrigin origin) {
    if (EnvironmentVariable.isVariable(origin.description())) {
      return new SettingOrigin(Kind.ENVIRONMENT, origin.description());
    }
    // The built-in defaults are a classpath resource. Check for that first, because outside a jar a
    // resource also has a file name.
    if (origin.resource() != null || origin.filename() == null) {
      return DEFAULT;
    }
    return new SettingOrigin(Kind.FILE, origin.filename() + ", line " + origin.lineNumber());
  }

  /**
   * Returns the beginning of an error message, which names the setting, its value and the source of
   * the value. An example is {@code AITTA_RANGES = 100 (sets aitta.ring.ranges)}.
   */
  String subject(String setting, String value) {
    String given = value.isEmpty() ? "" : " = " + value;
    return switch (kind) {
      case ENVIRONMENT -> name + given + " (sets " + setting + ")";
      case FILE -> setting + given + " (" + name + ")";
      case DEFAULT -> setting + given;
    };
  }
}
