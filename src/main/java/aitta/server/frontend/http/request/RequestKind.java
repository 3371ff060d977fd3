package aitta.server.frontend.http.request;

import java.util.Locale;

/** Kinds of requests that metrics tell apart; each has a series of its own. */
public enum RequestKind {
  READ,
  WRITE,
  DELETE,
  TOUCH,
  LIST,
  FEED,
  BATCH,
  BUCKET,
  CLUSTER,
  HEALTH,
  METRICS,
  /** All other resources, and paths that name none. */
  OTHER;

  private final String label = name().toLowerCase(Locale.ROOT);

  public String label() {
    return label;
  }
}
