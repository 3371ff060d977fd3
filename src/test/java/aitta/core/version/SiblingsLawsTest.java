package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Laws of the join as a least upper bound, over all states of random histories. */
class SiblingsLawsTest {
  private static final int HISTORIES = 20;

  @ParameterizedTest
  @EnumSource(History.Policy.class)
  void joinIsCommutativeAssociativeAndIdempotent(History.Policy policy) {
    forTriples(
        policy,
        (history, states) -> {
          Siblings x = states.get(0).real();
          Siblings y = states.get(1).real();
          Siblings z = states.get(2).real();
          String where = history.where();
          assertThat(x.join(y)).as(where).isEqualTo(y.join(x));
          assertThat(x.join(y).join(z)).as(where).isEqualTo(x.join(y.join(z)));
          assertThat(x.join(x)).as(where).isEqualTo(x);
          assertThat(x.join(y).join(y)).as(where).isEqualTo(x.join(y));
          assertThat(x.join(Siblings.EMPTY)).isEqualTo(x);
          assertThat(Siblings.EMPTY.join(x)).isEqualTo(x);
        });
  }

  @ParameterizedTest
  @EnumSource(History.Policy.class)
  void includesIsTheOrderOfTheJoin(History.Policy policy) {
    forTriples(
        policy,
        (history, states) -> {
          Siblings x = states.get(0).real();
          Siblings y = states.get(1).real();
          Siblings z = states.get(2).real();
          String where = history.where();
          assertThat(x.includes(y)).as(where).isEqualTo(x.join(y).equals(x));
          assertThat(x.digest().includes(y.digest())).as(where).isEqualTo(x.includes(y));
          assertThat(x.join(y).includes(x)).as(where).isTrue();
          assertThat(x.join(y).includes(y)).as(where).isTrue();
          assertThat(x.join(z).join(y).includes(y.join(z))).as(where).isTrue();
          if (x.includes(y) && y.includes(x)) {
            assertThat(x).as(where).isEqualTo(y);
          }
        });
  }

  @ParameterizedTest
  @EnumSource(History.Policy.class)
  void aVersionIsLackingOnlyIfItsDotWasNeverSeen(History.Policy policy) {
    forTriples(
        policy,
        (history, states) -> {
          History.State x = states.get(0);
          History.State y = states.get(1);
          boolean lacks = !x.model().known().containsAll(y.model().alive(history.ledger));
          assertThat(x.real().digest().lacksVersionOf(y.real().digest()))
              .as(history.where())
              .isEqualTo(lacks);
          if (lacks) {
            assertThat(x.real().includes(y.real())).as(history.where()).isFalse();
          }
        });
  }

  @ParameterizedTest
  @EnumSource(History.Policy.class)
  void accessorsAgreeWithTheVersions(History.Policy policy) {
    forTriples(
        policy,
        (history, states) -> {
          Siblings x = states.get(0).real();
          List<Version> versions = x.versions();
          assertThat(x.valueBytes())
              .isEqualTo(versions.stream().mapToLong(version -> version.value().length).sum());
          assertThat(x.hasLive(0)).isEqualTo(versions.stream().anyMatch(v -> !v.deleted()));
          assertThat(versions).allMatch(version -> x.find(version.dot()) == version);
          assertThat(versions).allMatch(v -> v.timestamp() <= x.highestTimestamp());
          assertThat(versions.stream().filter(Version::latest).count()).isLessThanOrEqualTo(1);
        });
  }

  /** The one law that numbers lose: a marker is made only if no other version says the same. */
  @Test
  void joinOfNumbersIsAssociativeUpToMarkers() {
    forNumbers(
        (x, y, z) -> {
          assertThat(x.join(y)).isEqualTo(y.join(x));
          assertThat(x.join(x)).isEqualTo(x);
          assertThat(x.join(y).join(y)).isEqualTo(x.join(y));
          assertThat(x.includes(y)).isEqualTo(x.join(y).equals(x));
          assertThat(written(x.join(y).join(z))).isEqualTo(written(x.join(y.join(z))));
        });
  }

  @Test
  void oneExchangeMakesEqualWhatWasJoinedInAnotherOrder() {
    forNumbers(
        (x, y, z) -> {
          Siblings left = x.join(y).join(z);
          Siblings right = x.join(y.join(z));
          Siblings met = left.join(right);
          assertThat(right.join(left)).isEqualTo(met);
          for (Siblings late : List.of(x, y, z, left, right)) {
            assertThat(met.join(late)).isEqualTo(met);
          }
        });
  }

  /** Value, expiry and entity tag; also once the bucket's policy is {@code siblings}. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void clientsSeeTheSameNumberInAnyOrderOfJoins(boolean latest) {
    forNumbers(
        (x, y, z) -> {
          for (long now = 0; now <= 2 * NumberHistory.MILLIS; now += NumberHistory.MILLIS / 2) {
            assertThat(ClientView.of(x.join(y).join(z), latest, now))
                .isEqualTo(ClientView.of(x.join(y.join(z)), latest, now));
          }
        });
  }

  private static List<Version> written(Siblings siblings) {
    return siblings.versions().stream().filter(one -> NumberHistory.isWritten(one.dot())).toList();
  }

  private interface Law {
    void check(Siblings x, Siblings y, Siblings z);
  }

  private static void forNumbers(Law law) {
    int dependOnOrder = 0;
    for (long seed = 1; seed <= 10 * HISTORIES; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Siblings> states = NumberHistory.states(random);
      for (int i = 0; i < 200; i++) {
        Siblings x = states.get(random.nextInt(states.size()));
        Siblings y = states.get(random.nextInt(states.size()));
        Siblings z = states.get(random.nextInt(states.size()));
        try {
          law.check(x, y, z);
        } catch (AssertionError e) {
          throw new AssertionError("seed " + seed + " triple " + i + ": " + e.getMessage(), e);
        }
        dependOnOrder += x.join(y).join(z).equals(x.join(y.join(z))) ? 0 : 1;
      }
    }
    assertThat(dependOnOrder).as("rows that differ by their markers").isPositive();
  }

  private static void forTriples(
      History.Policy policy, BiConsumer<History, List<History.State>> law) {
    for (long seed = 1; seed <= HISTORIES; seed++) {
      History history = new History(seed, policy).run(60);
      SplittableRandom random = new SplittableRandom(seed);
      List<History.State> states = history.states;
      for (int i = 0; i < 200; i++) {
        law.accept(
            history,
            List.of(
                states.get(random.nextInt(states.size())),
                states.get(random.nextInt(states.size())),
                states.get(random.nextInt(states.size()))));
      }
    }
  }
}
