package aitta.server.frontend.redis.command;

import java.util.Locale;

/** Commands that metrics count together. */
public enum CommandFamily {
  /** About the connection, the server and the cluster. */
  CONNECTION,
  /** About objects of any type. */
  KEY,
  STRING,
  LIST,
  HASH,
  SET,
  SORTED_SET,
  STREAM,
  /** About those who publish and listen. */
  CHANNEL,
  /** Unknown or refused by name. */
  OTHER;

  private final String label = name().toLowerCase(Locale.ROOT);

  public String label() {
    return label;
  }
}
