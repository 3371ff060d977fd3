package aitta.api;

/**
 * A condition that needs an operator. {@code aitta status}, the web console and the metric {@code
 * aitta_alerts} all show the same list, {@link ClusterReport#alerts}.
 *
 * @param kind a stable name such as {@code disk-full}; later releases may add kinds
 * @param severity {@code critical} or {@code warning}
 * @param node the affected node, or an empty string if the alert concerns the whole cluster
 * @param message says what is wrong and what to do. Every client may read it, so it names no token,
 *     bucket, backup or key.
 */
public record Alert(String kind, String severity, String node, String message) {
  /** The kind of alert for a disk that is much slower than those of other nodes. */
  public static final String DISK_SLOW = "disk-slow";

  /** The name of the alert for a node that has no space for the ranges that should move to it. */
  public static final String HANDOFF_SPACE = "handoff-space";

  /** Creates an alert for a condition in which requests fail or data is at risk. */
  public static Alert critical(String kind, String node, String message) {
    return new Alert(kind, "critical", node, message);
  }

  /** Creates an alert for a condition that needs attention if it lasts. */
  public static Alert warning(String kind, String node, String message) {
    return new Alert(kind, "warning", node, message);
  }
}
