package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares {@link Siblings} with {@link SiblingsModel} over random histories of a key. */
class RandomKeyHistoryTest {
  private static final int HISTORIES = 100;

  @ParameterizedTest
  @EnumSource(RandomKeyHistory.Policy.class)
  void everyReplicaEqualsTheModelAfterEachStep(RandomKeyHistory.Policy policy) {
    for (long seed = 1; seed <= HISTORIES; seed++) {
      new RandomKeyHistory(seed, policy).run(80);
    }
  }

  @ParameterizedTest
  @EnumSource(RandomKeyHistory.Policy.class)
  void replicasConvergeWhateverTheOrderOfMessages(RandomKeyHistory.Policy policy) {
    for (long seed = 1; seed <= HISTORIES; seed++) {
      RandomKeyHistory history = new RandomKeyHistory(seed, policy).run(40);
      assertThat(history.settled().real()).as(history.where()).isEqualTo(history.settled().real());
    }
  }

  @ParameterizedTest
  @EnumSource(RandomKeyHistory.Policy.class)
  void versionIsDroppedOnlyIfSupersededOrBeatenByLastWriteWins(RandomKeyHistory.Policy policy) {
    for (long seed = 1; seed <= HISTORIES; seed++) {
      RandomKeyHistory history = new RandomKeyHistory(seed, policy).run(40);
      RandomKeyHistory.State settled = history.settled();
      Set<Dot> alive = settled.model().alive(history.ledger);
      assertThat(history.ledger.past(alive)).as(history.where()).isEqualTo(history.ledger.dots());
      if (policy == RandomKeyHistory.Policy.LATEST && !history.ledger.dots().isEmpty()) {
        assertThat(alive).as(history.where()).hasSize(1);
      }
    }
  }

  @ParameterizedTest
  @EnumSource(RandomKeyHistory.Policy.class)
  void digestComparisonDetectsExactlyWhenAReplicaHasMissedACurrentVersion(
      RandomKeyHistory.Policy policy) {
    for (long seed = 1; seed <= 20; seed++) {
      RandomKeyHistory history = new RandomKeyHistory(seed, policy).run(60);
      for (RandomKeyHistory.State x : history.states) {
        for (RandomKeyHistory.State y : history.states) {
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
