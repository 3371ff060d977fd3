package aitta.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.DiskSpace;
import aitta.server.persistence.state.table.StorageException;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DiskMonitorTest {
  private final StorageException error = new DiskFullException("flushing", null);
  private long free = 200;
  private boolean fails = true;
  private final DiskMonitor disk =
      new DiskMonitor(
          () -> new DiskSpace(free, 1000, 100),
          () -> fails ? Optional.of(error) : Optional.empty(),
          () -> {
            if (fails) {
              throw error;
            }
          });

  private int checksUntilReopen() {
    for (int checks = 1; checks <= 100; checks++) {
      disk.checkFreeSpace();
      if (disk.needsReopen()) {
        return checks;
      }
    }
    return 0;
  }

  @Test
  void monitorAsksToReopenTheStoreIfFlushesStillFailAfterSpaceIsFreed() {
    free = 50;
    assertThat(checksUntilReopen()).as("while the disk is full").isZero();
    free = 200;
    assertThat(checksUntilReopen()).isEqualTo(DiskMonitor.MAX_FAILURES);
  }

  @Test
  void monitorDoesNotAskToReopenTheStoreOnceFlushesSucceedAgain() {
    disk.needsReopen();
    fails = false;
    assertThat(checksUntilReopen()).isZero();
  }
}
