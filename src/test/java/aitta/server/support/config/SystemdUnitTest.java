package aitta.server.support.config;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.Installed;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks conf/aitta.service as far as is possible without running systemd. */
class SystemdUnitTest {
  private static final Path UNIT = Path.of("conf", "aitta.service");

  @Test
  void unitWaitsForTheNetworkAndRestartsWithADelay() throws Exception {
    assertThat(Files.readAllLines(UNIT))
        .contains("Wants=network-online.target", "Restart=on-failure", "RestartSec=5")
        .anyMatch(line -> line.startsWith("After=network-online.target"));
  }

  @Test
  void unitNeitherRestartsAMisconfiguredNodeNorFailsOnAnEarlyStop() throws Exception {
    assertThat(Files.readAllLines(UNIT))
        .contains("RestartPreventExitStatus=2", "SuccessExitStatus=143");
  }

  @Test
  @Tag("external")
  void systemdRatesTheExposureOfTheUnitAtMostThreeOfTen() throws Exception {
    Installed.requireProgram("systemd-analyze", "systemd");
    Process rating =
        new ProcessBuilder(
                "systemd-analyze", "security", "--offline=true", "--threshold=30", UNIT.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(rating.getInputStream().readAllBytes());
    assertThat(rating.waitFor()).as(output).isZero();
  }

  @Test
  @Tag("external")
  void systemdAcceptsTheUnitWithoutWarnings(@TempDir Path folder) throws Exception {
    Installed.requireProgram("systemd-analyze", "systemd");
    // The tool requires the executable to exist, and Aitta is not installed on this machine.
    String unit = Files.readString(UNIT).replace("=/opt/aitta/bin/aitta ", "=/bin/true ");
    Path copy = Files.writeString(folder.resolve("aitta.service"), unit);
    Process verify =
        new ProcessBuilder("systemd-analyze", "verify", copy.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(verify.getInputStream().readAllBytes());
    assertThat(verify.waitFor()).as(output).isZero();
    assertThat(output).doesNotContain("aitta.service");
  }
}
