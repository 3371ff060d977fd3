package aitta.server.frontend.http.message;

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

  /**
   * Kind of a request.
   *
   * @param template of the resource; null where the path names none
   */
  public static RequestKind of(String template, String method) {
    if (template == null) {
      return OTHER;
    }
    return switch (template) {
      case "/v1/buckets/{bucket}/keys/{key}" -> ofObject(method);
      case "/v1/buckets/{bucket}/keys/{key}/touch" -> TOUCH;
      case "/v1/buckets/{bucket}/keys", "/v1/buckets" -> LIST;
      case "/v1/buckets/{bucket}/changes" -> FEED;
      case "/v1/buckets/{bucket}" -> BUCKET;
      case "/v1/batch" -> BATCH;
      case "/metrics" -> METRICS;
      default -> below(template, method);
    };
  }

  private static RequestKind ofObject(String method) {
    return switch (method) {
      case "GET", "HEAD" -> READ;
      case "PUT", "POST" -> WRITE;
      case "DELETE" -> DELETE;
      default -> OTHER;
    };
  }

  private static RequestKind below(String template, String method) {
    if (template.startsWith("/v1/buckets/{bucket}/keys/{key}/")) {
      return ofObject(method);
    }
    if (template.startsWith("/v1/cluster")) {
      return CLUSTER;
    }
    return template.startsWith("/health/") ? HEALTH : OTHER;
  }
}
