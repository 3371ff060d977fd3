package aitta.server.support.config;

import aitta.core.model.ExplainedFailure;

/**
 * Thrown when a setting is invalid. The message gives the setting, its value, where the value came
 * from, and which values are allowed.
 */
public final class InvalidSettingException extends RuntimeException implements ExplainedFailure {
  private final String setting;
  private final String value;
  private final String requirement;

  /**
   * Creates an exception for an invalid value.
   *
   * @param setting the full key, such as {@code aitta.ring.ranges}
   * @param requirement the requirement, which follows a colon in the message, such as "must be a
   *     whole number"
   */
  public InvalidSettingException(String setting, Object value, String requirement) {
    this(setting, String.valueOf(value), requirement, setting + " = " + value);
  }

  private InvalidSettingException(
      String setting, String value, String requirement, String subject) {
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

  public String setting() {
    return setting;
  }

  /** Returns a copy of this exception whose message also says where the value came from. */
  InvalidSettingException from(SettingOrigin origin) {
    return new InvalidSettingException(setting, value, requirement, origin.subject(setting, value));
  }
}
