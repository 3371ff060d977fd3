package aitta.server.support.config;

import aitta.core.model.ExplainedFailure;

/**
 * An invalid setting. The message tells an operator which setting and value it is, where the value
 * came from, and what is allowed.
 */
public final class InvalidSettingException extends RuntimeException implements ExplainedFailure {
  private final String setting;
  private final String value;
  private final String wanted;

  /**
   * Describes an invalid value.
   *
   * @param setting full key, such as {@code aitta.ring.ranges}
   * @param wanted what is allowed, read after a colon: "must be …"
   */
  public InvalidSettingException(String setting, Object value, String wanted) {
    this(setting, String.valueOf(value), wanted, setting + " = " + value);
  }

  private InvalidSettingException(String setting, String value, String wanted, String subject) {
    super(subject + ": " + wanted);
    this.setting = setting;
    this.value = value;
    this.wanted = wanted;
  }

  /** Fails with this exception unless the value is {@code right}. */
  static void unless(boolean right, String setting, Object value, String wanted) {
    if (!right) {
      throw new InvalidSettingException(setting, value, wanted);
    }
  }

  @Override
  public boolean isWrongUse() {
    return true;
  }

  public String setting() {
    return setting;
  }

  /** Copy of this exception that names the origin of the value. */
  InvalidSettingException from(SettingOrigin origin) {
    return new InvalidSettingException(setting, value, wanted, origin.subject(setting, value));
  }
}
