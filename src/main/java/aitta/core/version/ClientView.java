package aitta.core.version;

import aitta.core.model.Md5;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The siblings of a key as they are presented to a client.
 *
 * <p>Under the conflict policy {@code siblings}, a client sees nothing if no version is live, and
 * otherwise all versions, with tombstones and expired versions marked as deleted. Under the policy
 * {@code latest} (last write wins), it sees only the newest version, regardless of the policy under
 * which that version was written.
 */
public sealed interface ClientView {
  /** The key reads as absent, because it was never written, is deleted, or has expired. */
  enum Nothing implements ClientView {
    INSTANCE;

    @Override
    public List<Version> versions() {
      return List.of();
    }

    @Override
    public @Nullable String currentEtag() {
      return null;
    }
  }

  /** A single live version. */
  record One(Version version) implements ClientView {
    @Override
    public List<Version> versions() {
      return List.of(version);
    }

    @Override
    public String currentEtag() {
      return version.etag();
    }
  }

  /**
   * Two or more siblings, of which at least one is live, ordered by dot. Expired versions appear as
   * tombstones.
   */
  record Several(List<Version> versions) implements ClientView {
    public Several {
      versions = List.copyOf(versions);
    }

    @Override
    public String currentEtag() {
      return etag();
    }

    /**
     * Returns an entity tag for the whole set of siblings. It changes whenever a version is added,
     * removed or expires.
     */
    public String etag() {
      MessageDigest digest = Md5.start();
      for (Version version : versions) {
        String line = version.etag() + (version.deleted() ? " deleted\n" : "\n");
        digest.update(line.getBytes(StandardCharsets.US_ASCII));
      }
      return "s-" + HexFormat.of().formatHex(digest.digest());
    }
  }

  /**
   * Resolves siblings according to the bucket's conflict policy.
   *
   * @param latest whether the policy is {@code latest} (last write wins)
   * @param nowMillis the wall-clock time, used only to check expiry
   */
  static ClientView of(Siblings siblings, boolean latest, long nowMillis) {
    List<Version> versions = siblings.versions();
    if (latest && versions.size() > 1) {
      Version winner = versions.get(0);
      for (Version version : versions) {
        winner = version.isNewerThan(winner) ? version : winner;
      }
      versions = List.of(winner);
    }
    if (versions.size() == 1) {
      return versions.get(0).isLive(nowMillis) ? new One(versions.get(0)) : Nothing.INSTANCE;
    }
    return siblings.hasLive(nowMillis)
        ? new Several(versions.stream().map(version -> version.at(nowMillis)).toList())
        : Nothing.INSTANCE;
  }

  /** Returns the versions that the client sees, which are none if the key reads as absent. */
  List<Version> versions();

  /** Returns the entity tag without quotes, or null if the key reads as absent. */
  @Nullable String currentEtag();
}
