package aitta.server.eventual.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.EventualMessage;
import org.junit.jupiter.api.Test;

class LargeRowsTest {
  private static final Key KEY = Key.of("bucket", "key");

  private final LargeRows large = new LargeRows();

  private static Siblings of(int bytes) {
    Dot dot = new Dot(Dot.FIRST_RANDOM, 1);
    return Siblings.EMPTY.write(
        Context.EMPTY,
        new Version(dot, 1, false, false, 0, Version.DEFAULT_TYPE, "", new byte[bytes]));
  }

  private boolean isRefused(int maxBytes) {
    return large.isTooLargeFor(new EventualMessage.Fetch(1, KEY, maxBytes, 1));
  }

  @Test
  void readIsRefusedOnlyIfTheRowIsKnownToExceedTheReadsSizeLimit() {
    assertThat(isRefused(1 << 20)).isFalse();
    large.recordSize(KEY, of(3 << 20));
    assertThat(isRefused(1 << 20)).isTrue();
    assertThat(isRefused(4 << 20)).isFalse();
    assertThat(isRefused(0)).as("a digest-only read has no size limit").isFalse();
    large.recordSize(KEY, of(10));
    assertThat(isRefused(1 << 20)).isFalse();
  }
}
