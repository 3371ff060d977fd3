package aitta.server.support.config;

import aitta.core.model.ExplainedFailure;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigOrigin;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a setting is invalid. The message gives the setting, its value, where the value came
 * from, and which values are allowed.
 */
public final class InvalidSettingException extends RuntimeException implements ExplainedFailure {
  private final String setting;
  private final String value;
  private final @Nullable String requirement;

  /**
   * Creates an exception for an invalid value.
   *
   * @param setting the full key, such as {@code aitta.ring.ranges}
   * @param requirement the requirement, which follows a colon in the message, such as "must be a
   *     whole number"
   */
  public InvalidSettingException(
      String setting, @Nullable Object value, @Nullable String requirement) {
    this(setting, String.valueOf(value), requirement, setting + " = " + value);
  }

  private InvalidSettingException(
      String setting, String value, @Nullable String requirement, String subject) {
    super(subject + ": " + requirement);
    this.setting = setting;
    this.value = value;
    this.requirement = requirement;
  }

  /** Throws an {@code InvalidSettingException} unless {@code isValid} is true. */
  static void unless(boolean isValid, String setting, Object value, String requirement) {
    if (!isValid) {
      throw new InvalidSettingException(setting, value, requirement);
    }
  }

  @Override
  public boolean isWrongUse() {
    return true;
  }

  /**
   * Returns this error with the source of the value in its message, such as {@code AITTA_RANGES =
   * 100 (sets aitta.ring.ranges)}.
   */
  InvalidSettingException from(Config merged) {
    String given = value.isEmpty() ? "" : " = " + value;
    String subject = setting + given;
    if (merged.hasPath(setting)) {
      ConfigOrigin origin = merged.getValue(setting).origin();
      if (EnvironmentVariable.isVariable(origin.description())) {
        subject = origin.description() + given + " (sets " + setting + ")";
      } else if (origin.resource() == null && origin.filename() != null) {
        // The built-in defaults are a resource, which also has a file name outside a jar.
        subject += " (" + origin.filename() + ", line " + origin.lineNumber() + ")";
      }
    }
    return new InvalidSettingException(setting, value, requirement, subject);
  }
}
