package aitta.server.frontend.redis.command;

import java.util.Locale;

/** The groups by which the metrics count Redis commands. */
public enum CommandFamily {
  /** Connection, server and cluster commands. */
  CONNECTION,
  /** Commands that apply to keys of any type, such as DEL and EXPIRE. */
  KEY,
  STRING,
  LIST,
  HASH,
  SET,
  SORTED_SET,
  STREAM,
  /** Publish/subscribe commands. */
  CHANNEL,
  /** Unknown and unsupported commands. */
  OTHER;

  private final String label = name().toLowerCase(Locale.ROOT);

  public String label() {
    return label;
  }
}
