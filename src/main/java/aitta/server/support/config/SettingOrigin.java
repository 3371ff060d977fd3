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
    // The defaults are a resource, which also has a file name when the node does not run from a
    // jar.
    if (origin.resource() != null || origin.filename() == null) {
      return DEFAULT;
    }
    return new SettingOrigin(Kind.FILE, origin.filename() + ", line " + origin.lineNumber());
  }

  /**
   * Returns the start of an error message: the setting and its value, under the name that the
   * operator used to set it.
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
