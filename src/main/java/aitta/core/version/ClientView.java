package aitta.core.version;

import aitta.core.model.Md5;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/**
 * View that a client gets of a key's siblings.
 *
 * <p>Under the conflict policy {@code siblings}: nothing if no version is live, the version if it
 * is the only one, else all of them, tombstones and expired ones as deleted. Under {@code latest}:
 * the newest version, whatever policy it was written under.
 */
public sealed interface ClientView {
  /** No version is live. */
  enum Nothing implements ClientView {
    INSTANCE
  }

  /** A single live version. */
  record One(Version version) implements ClientView {}

  /**
   * At least two versions, one of them live, in the order of their dots. Expired ones appear as
   * tombstones.
   */
  record Several(List<Version> versions) implements ClientView {
    public Several {
      versions = List.copyOf(versions);
    }

    /** Entity tag of all versions together; changes whenever one comes, goes or expires. */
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
   * Resolves siblings by the bucket's conflict policy.
   *
   * @param latest whether the policy is {@code latest}
   * @param nowMillis wall clock, only for times to live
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
    if (versions.stream().noneMatch(version -> version.isLive(nowMillis))) {
      return Nothing.INSTANCE;
    }
    return versions.size() == 1
        ? new One(versions.get(0))
        : new Several(versions.stream().map(version -> version.at(nowMillis)).toList());
  }

  /** Entity tag, without quotes; null if there is nothing. */
  default String currentEtag() {
    if (this instanceof One one) {
      return one.version().etag();
    }
    return this instanceof Several several ? several.etag() : null;
  }
}
