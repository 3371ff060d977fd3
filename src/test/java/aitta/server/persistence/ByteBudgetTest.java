package aitta.server.persistence;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ByteBudgetTest {
  @Test
  void budgetAboveItsLimitIsExhaustedUntilBytesAreReleased() {
    ByteBudget budget = new ByteBudget(100);
    budget.use(99);
    assertThat(budget.isExhausted()).isFalse();
    // A single large use, such as loading all values of one key, may exceed the limit.
    budget.use(500);
    assertThat(budget.isExhausted()).isTrue();
    budget.use(-500);
    assertThat(budget.isExhausted()).isFalse();
    assertThat(budget.used()).isEqualTo(99);
  }
}
