package aitta.server.persistence.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Tests how I/O errors are classified. {@code DamageCampaignIT} causes real ones. */
class ReadErrorsTest {
  private static final String READ = "While pread offset 8192 len 4096: /state/000012.sst: ";

  @Test
  void readErrorIsDamageOnlyIfItRepeats() throws RocksDBException {
    assertThat(canRead(READ + "Input/output error", 1)).isTrue();
    assertThat(canRead(READ + "Input/output error", 2)).isFalse();
  }

  @Test
  void failedWriteOrLackOfMemoryIsNoDamage() {
    assertThatThrownBy(() -> canRead(READ + "Cannot allocate memory", 2))
        .isInstanceOf(RocksDBException.class);
    assertThatThrownBy(
            () -> canRead("While appending to file: /state/000012.sst: Input/output error", 2))
        .isInstanceOf(RocksDBException.class);
  }

  private static boolean canRead(String error, int failures) throws RocksDBException {
    AtomicInteger reads = new AtomicInteger();
    return RocksErrors.canRead(() -> {
      if (reads.incrementAndGet() <= failures) {
        throw new RocksDBException(
            error, new Status(Status.Code.IOError, Status.SubCode.None, error));
      }
    });
  }
}
