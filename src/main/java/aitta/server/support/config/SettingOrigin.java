package aitta.server.support.config;

import com.typesafe.config.ConfigOrigin;

/**
 * Origin of a setting's value.
 *
 * @param kind the layer
 * @param name the variable, or the file and line; empty for a default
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
    // The packed file is a resource, but has a file name when classes are run unpacked.
    if (origin.resource() != null || origin.filename() == null) {
      return DEFAULT;
    }
    return new SettingOrigin(Kind.FILE, origin.filename() + ", line " + origin.lineNumber());
  }

  /**
   * Subject of an error message: the setting with its value, by the name that the operator used.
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
