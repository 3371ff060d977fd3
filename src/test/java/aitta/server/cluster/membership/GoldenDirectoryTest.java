package aitta.server.cluster.membership;

import static aitta.server.cluster.membership.MembershipSamples.at;
import static aitta.server.cluster.membership.MembershipSamples.id;
import static aitta.server.cluster.membership.MembershipSamples.roles;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.FeatureLevel;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.directory.DataDirectoryException;
import aitta.server.cluster.membership.directory.DirectoryClaims;
import aitta.server.cluster.membership.directory.KnownPeer;
import aitta.server.cluster.membership.directory.OrphanedFolders;
import aitta.server.cluster.membership.directory.RingVote;
import aitta.server.cluster.membership.directory.RunMark;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests compatibility with sample files of a data directory. Later versions must read the format 2
 * files, which {@link #main} generated. One format 1 file is kept to test that this format is
 * rejected.
 */
class GoldenDirectoryTest {
  private static final List<String> FILES =
      List.of(
          "identity",
          "ring",
          "claims",
          "secrets",
          "peers",
          "vote",
          "start",
          "damaged-tables",
          "heard",
          "settings",
          "running",
          "level");

  private static final Ring RING =
      Ring.create("r", List.of(new RingMember(id(1), "default", 1.0)), 16, 1);
  private static final KnownPeer PEER = KnownPeer.of(roles(2, 1, ""), at(2));
  private static final RingVote VOTE = new RingVote(id(2), "q");

  @TempDir Path home;

  @Test
  void format1IsRefusedBeforeAnythingIsChanged() throws IOException {
    copy("directory-1", "identity");
    Set<PosixFilePermission> mode = PosixFilePermissions.fromString("rwxr-xr-x");
    Files.setPosixFilePermissions(home, mode);
    assertThatThrownBy(() -> DataDirectory.open(home, id(1), "test"))
        .isInstanceOf(DataDirectoryException.class)
        .hasMessageContainingAll(home.toString(), "format 1", "aitta export", "aitta import");
    assertThat(home.toFile().list()).containsExactly("identity");
    assertThat(Files.getPosixFilePermissions(home)).isEqualTo(mode);
  }

  @Test
  void orphanedDataInFormat1IsRefused() throws IOException {
    copy("directory-1", "identity");
    // The wrong file name does not matter, because the format is checked first.
    Files.move(home.resolve("identity"), home.resolve("ring"));
    assertThatThrownBy(() -> OrphanedFolders.ring(home))
        .isInstanceOf(DataDirectoryException.class)
        .hasMessageContainingAll("format 1", "aitta export");
  }

  private void copy(String samples, String name) throws IOException {
    try (InputStream file = getClass().getResourceAsStream(samples + "/" + name)) {
      Files.copy(file, home.resolve(name));
    }
  }

  @Test
  void format2IsRead() throws IOException {
    for (String name : FILES) {
      copy("directory-2", name);
    }
    try (DataDirectory directory = DataDirectory.open(home, id(1), "test")) {
      assertThat(directory.hasMadeRanges()).isTrue();
      assertThat(directory.isCopied()).isTrue(); // because the test copied the sample files
      assertThat(directory.start()).isEqualTo(1);
      assertThat(directory.ring()).contains(RING);
      assertThat(directory.claims().isHeldBy(id(1), "dir1")).isTrue();
      assertThat(directory.secrets()).containsExactly(new byte[] {1, 2}, new byte[] {3});
      assertThat(directory.peers()).containsExactly(PEER);
      assertThat(directory.vote()).contains(VOTE);
      assertThat(directory.damagedTables()).contains(List.of("r-1-1"));
      assertThat(directory.peerPositions()).hasValue(new byte[] {4});
      assertThat(directory.settings()).hasValue(new byte[] {5});
      assertThat(directory.level()).isEqualTo(FeatureLevel.FIRST);
      assertThat(RunMark.begin(home, true, "boot-1", true).isSuspect()).isFalse();
    }
  }

  /** Writes samples of the current format into the directory {@code args[0]}. */
  public static void main(String[] args) throws IOException {
    Path target = Path.of(args[0]);
    try (DataDirectory directory = DataDirectory.open(target, id(1), "test")) {
      directory.keepRing(RING);
      directory.keepClaims(DirectoryClaims.NONE.claimedBy(id(1), "dir1"));
      directory.keepSecrets(List.of(new byte[] {1, 2}, new byte[] {3}));
      directory.keepPeers(List.of(PEER));
      directory.keepVote(VOTE);
      directory.nextStart();
      directory.keepDamagedTables(List.of("r-1-1"));
      directory.keepPeerPositions(new byte[] {4});
      directory.keepSettings(new byte[] {5});
      directory.keepLevel(FeatureLevel.FIRST);
      RunMark.begin(target, false, "boot-1", true);
      directory.markRangesMade();
    }
  }
}
