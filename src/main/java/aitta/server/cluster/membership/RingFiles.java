package aitta.server.cluster.membership;

import aitta.core.model.NodeId;
import aitta.core.ring.Ring;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.view.RingState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * How a ring and its secrets get into the data directory. What a method stores is on disk when it
 * returns. For one thread.
 */
final class RingFiles {
  /** Upper limit of secrets; a damaged context is checked against each. */
  private static final int MAX_SECRETS = 32;

  private final NodeId self;
  private final DataDirectory directory;
  private List<byte[]> secrets;

  RingFiles(NodeId self, DataDirectory directory) throws IOException {
    this.self = self;
    this.directory = directory;
    this.secrets = directory.secrets();
  }

  List<byte[]> secrets() {
    return secrets;
  }

  /** The ring that this node had when it stopped; empty if it has none yet. */
  Optional<RingState> read() throws IOException {
    Optional<Ring> kept = directory.ring();
    return kept.isEmpty()
        ? Optional.empty()
        : Optional.of(new RingState(kept.get(), claimed(directory.claims()), directory.level()));
  }

  /** Adds the claim of this data directory. Each directory makes its claim once. */
  private DirectoryClaims claimed(DirectoryClaims known) throws IOException {
    if (directory.hasClaimed()) {
      return directory.claims().join(known);
    }
    DirectoryClaims more = known.claimedBy(self, directory.id());
    directory.keepClaims(more);
    return more;
  }

  /**
   * Stores the first ring of this node.
   *
   * @param taken whether the node's place in the ring is older than its data directory
   * @return the ring with the claim of this directory
   */
  RingState adopt(RingState given, List<byte[]> itsSecrets, boolean taken) throws IOException {
    // Each is on disk before the next. After a crash there must be no ring without secrets, and
    // no empty directory that counts as complete.
    directory.keepSecrets(itsSecrets);
    secrets = itsSecrets;
    if (taken) {
      directory.markNew();
    }
    DirectoryClaims claims = claimed(given.claims());
    directory.keepLevel(given.level());
    directory.keepRing(given.ring());
    return new RingState(given.ring(), claims, given.level());
  }

  /**
   * Adds secrets to those of the ring.
   *
   * @return false if they would be too many
   */
  boolean add(List<byte[]> more) throws IOException {
    List<byte[]> all = new ArrayList<>(secrets);
    for (byte[] one : more) {
      if (all.stream().noneMatch(known -> Arrays.equals(known, one))) {
        all.add(one);
      }
    }
    if (all.size() > MAX_SECRETS) {
      return false;
    }
    if (all.size() > secrets.size()) {
      directory.keepSecrets(all);
      secrets = List.copyOf(all);
    }
    return true;
  }
}
