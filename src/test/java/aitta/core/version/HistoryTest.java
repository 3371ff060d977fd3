package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares {@link Siblings} with {@link Knowledge} over random histories of a key. */
class HistoryTest {
  private static final int HISTORIES = 100;

  @ParameterizedTest
  @EnumSource(History.Policy.class)
  void everyReplicaEqualsTheModelAfterEachStep(History.Policy policy) {
    for (long seed = 1; seed <= HISTORIES; seed++) {
      new History(seed, policy).run(80);
    }
  }

  @ParameterizedTest
  @EnumSource(History.Policy.class)
  void replicasConvergeWhateverTheOrderOfMessages(History.Policy policy) {
    for (long seed = 1; seed <= HISTORIES; seed++) {
      History history = new History(seed, policy).run(40);
      assertThat(history.settled().real()).as(history.where()).isEqualTo(history.settled().real());
    }
  }

  @ParameterizedTest
  @EnumSource(History.Policy.class)
  void versionIsDroppedOnlyIfSupersededOrBeatenByLastWriteWins(History.Policy policy) {
    for (long seed = 1; seed <= HISTORIES; seed++) {
      History history = new History(seed, policy).run(40);
      History.State settled = history.settled();
      Set<Dot> alive = settled.model().alive(history.ledger);
      assertThat(history.ledger.past(alive)).as(history.where()).isEqualTo(history.ledger.dots());
      if (policy == History.Policy.LATEST && !history.ledger.dots().isEmpty()) {
        assertThat(alive).as(history.where()).hasSize(1);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(History.Policy.class)
  void digestReportsAMissingVersionOnlyIfItsDotWasNeverSeen(History.Policy policy) {
    for (long seed = 1; seed <= 20; seed++) {
      History history = new History(seed, policy).run(60);
      for (History.State x : history.states) {
        for (History.State y : history.states) {
          boolean lacks = !x.model().known().containsAll(y.model().alive(history.ledger));
          assertThat(x.real().digest().lacksVersionOf(y.real().digest()))
              .as(history.where())
              .isEqualTo(lacks);
          assertThat(lacks && x.real().includes(y.real())).as(history.where()).isFalse();
        }
      }
    }
  }
}
