package aitta.core.model;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.strong.row.Notice;
import aitta.core.version.Precondition;
import org.junit.jupiter.api.Test;

class InvariantTest {
  @Test
  void unexpectedTypeIsNamedWithoutItsData() {
    Notice notice = Notice.Changed.expired(Key.of("carts", "anna"));
    assertThat(Invariant.unexpectedType(Notice.class, notice))
        .hasMessageContaining("Notice$Changed")
        .hasMessageNotContainingAny("carts", "anna");
  }

  @Test
  void unexpectedConstantOrNullIsNamed() {
    assertThat(Invariant.unexpectedType(Precondition.class, Precondition.NothingLive.INSTANCE))
        .hasMessageContaining("NothingLive.INSTANCE");
    assertThat(Invariant.unexpectedType(Precondition.class, null)).hasMessageContaining("null is");
  }
}
