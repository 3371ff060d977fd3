package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListOutcome;
import aitta.server.node.ConsistencyChange.Keys;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class ConsistencyChangeTest {
  private static final ListOutcome ONLY_TOMBSTONES = new ListOutcome.Page(List.of(), "next");

  private static Keys keysOf(Function<String, ListOutcome> pages) {
    return ConsistencyChange.keys(
            from -> CompletableFuture.completedStage(pages.apply(from)), "", 5)
        .toCompletableFuture()
        .join();
  }

  @Test
  void keyBehindAnEmptyPageIsFound() {
    ListOutcome key =
        new ListOutcome.Page(List.of(new ListEntry("b\0k", List.of(), List.of(), null, 0)), null);
    assertThat(keysOf(from -> from.isEmpty() ? ONLY_TOMBSTONES : key)).isEqualTo(Keys.SOME);
  }

  @Test
  void bucketIsEmptyOnceItsLastPageIs() {
    ListOutcome last = new ListOutcome.Page(List.of(), null);
    assertThat(keysOf(from -> from.isEmpty() ? ONLY_TOMBSTONES : last)).isEqualTo(Keys.NONE);
  }

  @Test
  void listingThatFailsOrDoesNotEndProvesNothing() {
    assertThat(keysOf(from -> new ListOutcome.Incomplete("down"))).isEqualTo(Keys.UNKNOWN);
    assertThat(keysOf(from -> ONLY_TOMBSTONES)).isEqualTo(Keys.UNKNOWN);
  }
}
