package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.Installed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the store on a full disk: a small tmpfs in a mount namespace of the child process. */
@Tag("external")
class DiskFullIT {
  private static final String MOUNT_AND_RUN =
      "mount -t tmpfs -o size=48m none \"$0\" || exit 77; exec \"$@\"";

  @TempDir Path disk;

  @Test
  void storeAcceptsWritesAgainOnceAFullDiskHasFreeSpace() throws Exception {
    List<String> lines = new ArrayList<>();
    List<String> inNamespace =
        List.of("unshare", "--user", "--map-root-user", "--mount", "sh", "-c", MOUNT_AND_RUN);
    Installed.requireProgram("unshare", "util-linux");
    assertThat(canMount(inNamespace))
        .withFailMessage("Cannot mount a tmpfs. Allow user namespaces, or run this test as root.")
        .isTrue();
    List<String> before = new ArrayList<>(inNamespace);
    before.add(disk.toString());
    try (KilledJvm writer = KilledJvm.start(before, FullDiskWriter.class, disk.toString())) {
      for (String line = writer.line(); line != null; line = writer.line()) {
        lines.add(line);
      }
      assertThat(writer.exitCode()).as("%s", lines).isZero();
    }
    assertThat(lines)
        .containsExactly(
            "events missing when the disk filled up: 0",
            "first row kept",
            "flush finds the disk full",
            "last row kept",
            "recovered true",
            "flush succeeds",
            "all events survived reopening: true");
  }

  private boolean canMount(List<String> inNamespace) throws Exception {
    List<String> command = new ArrayList<>(inNamespace);
    command.addAll(List.of(disk.toString(), "true"));
    return new ProcessBuilder(command).start().waitFor() == 0;
  }
}
