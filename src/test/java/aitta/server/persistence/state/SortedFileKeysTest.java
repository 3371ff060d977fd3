package aitta.server.persistence.state;

import static java.util.Arrays.compareUnsigned;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SortedFileKeysTest {
  @Test
  void gapEndsAtAnExclusiveBoundAndJustAfterAnInclusiveOne() {
    byte[] start = {1, 2, 3};
    byte[] bound = {1, 5, -1, 8};
    assertThat(SortedFileKeys.endOfGap(start, key -> compareUnsigned(key, bound) >= 0))
        .isEqualTo(bound);
    assertThat(SortedFileKeys.endOfGap(start, key -> compareUnsigned(key, bound) > 0))
        .containsExactly(1, 5, -1, 8, 0);
  }
}
