package aitta.api;

import java.util.List;

/**
 * The versions of a key that each owner and fallback node holds, without merging. Returned by
 * {@code GET …/keys/{key}?explain=true}.
 *
 * @param key the percent-encoded key
 */
public record ExplainReport(String key, int range, List<Replica> replicas) {
  public ExplainReport {
    replicas = List.copyOf(replicas);
  }

  /**
   * The state of the key on one node.
   *
   * @param role {@code owner} or {@code stand-in} (a fallback node)
   * @param answered false if the node did not respond, in which case its versions are unknown
   * @param catchingUp whether the replica is still catching up and therefore does not count towards
   *     strict reads
   */
  public record Replica(
      String node, String role, boolean answered, boolean catchingUp, List<HeldVersion> versions) {
    public Replica {
      versions = List.copyOf(versions);
    }
  }

  /**
   * One version of the key that a node holds.
   *
   * @param etag the ETag, without quotes
   * @param lastModified the time of the write (RFC 3339)
   * @param size the size of the value in bytes
   * @param dot the writer id and counter, which together identify the version uniquely
   */
  public record HeldVersion(
      String etag, boolean deleted, String lastModified, long size, String dot) {}
}
