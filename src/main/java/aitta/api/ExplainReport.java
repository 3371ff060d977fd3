package aitta.api;

import java.util.List;

/**
 * State of a key on each owner and fallback node, not merged: {@code GET
 * …/keys/{key}?explain=true}.
 *
 * @param key percent-encoded
 */
public record ExplainReport(String key, int range, List<Replica> replicas) {
  public ExplainReport {
    replicas = List.copyOf(replicas);
  }

  /**
   * State on one node.
   *
   * @param role {@code owner} or {@code stand-in} (a fallback node)
   * @param answered false if the node did not answer; its versions are unknown then
   * @param catchingUp whether its replica has not caught up, and does not count for strict reads
   */
  public record Replica(
      String node, String role, boolean answered, boolean catchingUp, List<HeldVersion> versions) {
    public Replica {
      versions = List.copyOf(versions);
    }
  }

  /**
   * Version on that node.
   *
   * @param etag without quotes
   * @param lastModified RFC 3339
   * @param size of the value, in bytes
   * @param dot writer and counter: unique id of the version
   */
  public record HeldVersion(
      String etag, boolean deleted, String lastModified, long size, String dot) {}
}
