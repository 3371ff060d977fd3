package aitta.api;

import com.fasterxml.jackson.annotation.JsonProperty;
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
   * @param role the source of {@link #fallback}, which nodes of every release send
   * @param answered false if the node did not respond, in which case its versions are unknown
   * @param catchingUp whether the replica is still catching up and therefore does not count towards
   *     strict reads
   */
  public record Replica(
      String node, String role, boolean answered, boolean catchingUp, List<HeldVersion> versions) {
    public Replica {
      versions = List.copyOf(versions);
    }

    /** Returns whether the node is a fallback node instead of an owner. */
    @JsonProperty(access = JsonProperty.Access.READ_ONLY)
    public boolean fallback() {
      return !role.equals("owner");
    }

    /**
     * Returns {@code owner}, or {@code stand-in} for a fallback node.
     *
     * @deprecated Use {@link #fallback}.
     */
    @Deprecated(since = "2.1.0")
    @Override
    public String role() {
      return role;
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
