package aitta.multijvm.workload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class OrderedUpdateLedgerTest {
  private final OrderedUpdateLedger ledger = new OrderedUpdateLedger("k");

  private void expect(String text, int expectedViolations) {
    assertThat(ledger.violations(text.length(), position -> text.substring(position - 1, position)))
        .hasSize(expectedViolations);
  }

  @Test
  void reportsAFinalValueThatContradictsTheRecordedUpdates() {
    ledger.answered("a", 1, 0, 9);
    ledger.answered("b", 3, 5, 9);
    ledger.recordUnknownOutcome("c");
    ledger.recordUnknownOutcome("d");
    expect("acb", 0);
    expect("adbc", 0);
    expect("acbc", 1);
    expect("aeb", 1);
    expect("ac", 1);
    expect("bca", 2);
    assertThat(ledger.violations(4, position -> null)).isEmpty();
    assertThat(ledger.violations(5, position -> null)).hasSize(1);
  }

  @Test
  void reportsTwoUpdatesThatClaimTheSameSequenceNumber() {
    ledger.answered("a", 1, 0, 9);
    ledger.answered("b", 1, 0, 9);
    expect("b", 1);
  }

  @Test
  void reportsAReadThatMissesAnEarlierUpdateOrTheResultOfAnEarlierRead() {
    ledger.answered("a", 1, 0, 2);
    ledger.recordUnknownOutcome("b");
    ledger.read(0, 1, 3);
    ledger.read(2, 7, 8);
    ledger.read(2, 5, 6);
    expect("ab", 0);
    expect("a", 2);
    ledger.read(0, 3, 4);
    expect("ab", 1);
    ledger.read(1, 7, 9);
    expect("ab", 2);
  }

  @Test
  void reportsAnOrderThatContradictsRealTime() {
    ledger.answered("a", 1, 5, 9);
    ledger.answered("b", 2, 1, 4);
    expect("ab", 1);
  }
}
