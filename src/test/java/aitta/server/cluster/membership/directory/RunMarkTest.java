package aitta.server.cluster.membership.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RunMarkTest {
  @TempDir Path folder;

  private RunMark begin(String boot, boolean periodic) throws IOException {
    return RunMark.begin(folder, true, boot, periodic);
  }

  @Test
  void journalCountsAsAppliedOnlyDirectlyAfterAShutdownThatSaidSo() throws IOException {
    RunMark.begin(folder, false, "boot-1", false).close(true);
    assertThat(begin("boot-1", false).wasJournalApplied()).isTrue();
    RunMark afterCrash = begin("boot-1", false);
    assertThat(afterCrash.wasJournalApplied()).isFalse();
    afterCrash.close(false);
    assertThat(begin("boot-1", false).wasJournalApplied()).isFalse();
  }

  @Test
  void startupAssumesNoDataLossInANewDataDirectory() throws IOException {
    assertThat(RunMark.begin(folder, false, "boot-1", true).isSuspect()).isFalse();
  }

  @Test
  void startupAssumesNoDataLossAfterAProcessCrashWithoutAReboot() throws IOException {
    RunMark.begin(folder, false, "boot-1", true);
    assertThat(begin("boot-1", true).isSuspect()).isFalse();
  }

  @Test
  void startupSuspectsDataLossAfterAMachineCrashInPeriodicFsyncMode() throws IOException {
    RunMark.begin(folder, false, "boot-1", true);
    assertThat(begin("boot-2", true).isSuspect()).isTrue();
  }

  @Test
  void startupSuspectsDataLossAfterAMachineCrashEvenIfFsyncModeIsNowSynchronous()
      throws IOException {
    RunMark.begin(folder, false, "boot-1", true);
    assertThat(begin("boot-2", false).isSuspect()).isTrue();
  }

  @Test
  void startupAssumesNoDataLossAfterARebootIfAllWritesWereFsynced() throws IOException {
    RunMark.begin(folder, false, "boot-1", false);
    assertThat(begin("boot-2", true).isSuspect()).isFalse();
    begin("boot-2", true).close(true);
    assertThat(begin("boot-3", true).isSuspect()).isFalse();
  }

  @Test
  void possibleDataLossFlagPersistsAcrossRestartsUntilItIsCleared() throws IOException {
    RunMark.begin(folder, false, "boot-1", true);
    begin("boot-2", true).close(true);
    RunMark again = begin("boot-2", false);
    assertThat(again.isSuspect()).isTrue();
    again.clear();
    assertThat(again.isSuspect()).isFalse();
    assertThat(begin("boot-2", true).isSuspect()).isFalse();
  }

  @Test
  void startupTreatsEveryCrashAsAMachineCrashIfTheOsProvidesNoBootId() throws IOException {
    RunMark.begin(folder, false, "", true);
    assertThat(begin("", true).isSuspect()).isTrue();
  }

  @Test
  void startupSuspectsDataLossIfTheShutdownMarkerFileIsMissingOrCorrupt() throws IOException {
    assertThat(begin("boot-1", false).isSuspect()).isTrue();
    Files.writeString(folder.resolve("running"), "no mark");
    assertThat(begin("boot-1", false).isSuspect()).isTrue();
    assertThat(folder.resolve("running.damaged")).exists();
  }
}
