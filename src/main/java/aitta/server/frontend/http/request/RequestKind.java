package aitta.server.frontend.http.request;

import java.util.Locale;

/** The request categories by which HTTP metrics are labeled. */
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
  /** All other endpoints, and unknown paths. */
  OTHER;

  private final String label = name().toLowerCase(Locale.ROOT);

  public String label() {
    return label;
  }
}
