package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Invariant;
import aitta.core.model.NodeId;
import aitta.core.quorum.HistoryRound;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Verifies the convergence guarantee: the join is a least upper bound for all {@linkplain
 * ReachableStates states that replicas can reach}. Repeat a run with {@code -Daitta.seed}, and
 * extend it with {@code -Daitta.histories}.
 */
class SiblingsLawsTest {
  private static final long SEED = Long.getLong("aitta.seed", System.nanoTime());
  private static final int HISTORIES = Integer.getInteger("aitta.histories", 200);

  /**
   * The most histories that are added while a case is missing. The rarest case occurs in about one
   * history of 40, so 200 histories alone would miss it in one run of 130.
   */
  private static final int EXTRA_HISTORIES = 2_000;

  private static final int STEPS = 150;
  private static final int TRIPLES = 200;
  private static final List<ReachableStates> histories = new ArrayList<>();
  private static final Set<ReachableStates.Case> missing =
      EnumSet.allOf(ReachableStates.Case.class);

  private interface Law {
    void check(Siblings x, Siblings y, Siblings z);
  }

  @BeforeAll
  static void generate() {
    System.out.println("laws of siblings: -Daitta.seed=" + SEED);
    SplittableRandom random = new SplittableRandom(SEED);
    while (histories.size() < HISTORIES + (missing.isEmpty() ? 0 : EXTRA_HISTORIES)) {
      histories.add(new ReachableStates(random.split(), STEPS));
      missing.removeAll(histories.getLast().cases);
    }
  }

  @Test
  void reusedDotAndMissingHistoryViolateInvariants() {
    Version version = Version.tombstone(new Dot(1 << 20, 2), 1, false);
    assertThatThrownBy(() -> Siblings.of(version).write(Context.EMPTY, version))
        .isInstanceOf(Invariant.Violation.class)
        .hasMessageContaining("two versions");
    Siblings alone = new Siblings(Context.ofDot(version.dot()), List.of(version), Newest.NONE);
    Siblings other = Siblings.of(Version.tombstone(new Dot(2 << 20, 1), 1, false));
    assertThatThrownBy(() -> alone.join(other))
        .isInstanceOf(Invariant.Violation.class)
        .hasMessageContaining("causal history");
  }

  @Test
  void randomHistoryGeneratorProducesEveryRequiredScenario() {
    assertThat(missing).as("-Daitta.seed=%d", SEED).isEmpty();
  }

  @Test
  void joinIsCommutative() {
    forTriples((x, y, z) -> assertThat(x.join(y)).isEqualTo(y.join(x)));
  }

  @Test
  void joinIsAssociative() {
    forTriples((x, y, z) -> assertThat(x.join(y).join(z)).isEqualTo(x.join(y.join(z))));
  }

  @Test
  void joinIsIdempotent() {
    // The copy bypasses the shortcut that join takes for the same instance.
    forStates(x -> assertThat(x.join(decoded(x))).isEqualTo(x));
    forTriples((x, y, z) -> assertThat(x.join(y).join(y)).isEqualTo(x.join(y)));
  }

  @Test
  void emptyStateIsTheIdentityOfJoin() {
    forStates(
        x -> assertThat(x.join(Siblings.EMPTY)).isEqualTo(Siblings.EMPTY.join(x)).isEqualTo(x));
  }

  @Test
  void statesAndTheirJoinsSurviveEncoding() {
    forStates(x -> assertThat(decoded(x)).isEqualTo(x));
    forTriples((x, y, z) -> assertThat(decoded(x.join(y))).isEqualTo(x.join(y)));
  }

  @Test
  void stateIncludesAnotherExactlyWhenJoiningThemChangesNothing() {
    forTriples((x, y, z) -> {
      assertThat(x.includes(y)).isEqualTo(x.join(y).equals(x));
      assertThat(x.join(y).includes(x) && x.join(y).includes(y)).isTrue();
      assertThat(x.join(z).join(y).includes(y.join(z))).isTrue();
      assertThat(x.includes(y) && y.includes(x)).isEqualTo(x.equals(y));
    });
  }

  @Test
  void mergingADigestEqualsAFullJoinIfAllItsVersionsAreKnown() {
    forTriples((x, y, z) ->
        assertThat(x.informedBy(y.digest()))
            .isEqualTo(x.digest().lacksVersionOf(y.digest()) ? x : x.join(y)));
  }

  @Test
  void causalContextFromAReadCoversAllReturnedVersionsAndNoUnseenWrites() {
    forStates(x -> {
      for (ClientContext seen : List.of(x.seen(), x.abbreviated())) {
        assertThat(x.versions()).allMatch(version -> seen.context().covers(version.dot()));
        assertThat(x.context().covers(seen.context())).isTrue();
      }
    });
  }

  /**
   * A client has read state x, and the coordinator of its write completes the abbreviated context
   * from an owner in state y.
   */
  @Test
  void expandingAShortenedCausalContextNeverSupersedesAdditionalLiveVersions() {
    NodeId owner = new NodeId("owner");
    forTriples((x, y, z) -> {
      HistoryRound round = new HistoryRound(x.abbreviated(), owner, List.of(owner));
      round.replied(owner, y.digest());
      for (Version version : y.join(z).versions()) {
        assertThat(round.context().context().covers(version.dot()))
            .isEqualTo(x.abbreviated().context().covers(version.dot()));
      }
    });
  }

  @Test
  void sizeLivenessAndTimestampAccessorsAgreeWithTheStoredVersions() {
    forStates(x -> {
      List<Version> versions = x.versions();
      assertThat(x.valueBytes())
          .isEqualTo(versions.stream().mapToLong(version -> version.value().length).sum());
      assertThat(x.hasLive(0)).isEqualTo(versions.stream().anyMatch(v -> !v.deleted()));
      assertThat(versions).allMatch(version -> x.find(version.dot()) == version);
      assertThat(versions).allMatch(v -> v.timestamp() <= x.highestTimestamp());
      assertThat(versions.stream().filter(Version::latest).count()).isLessThanOrEqualTo(1);
    });
  }

  private static Siblings decoded(Siblings siblings) {
    return SiblingsFormat.decode(SiblingsFormat.encode(siblings));
  }

  private static void forStates(Consumer<Siblings> law) {
    for (ReachableStates history : histories) {
      history.states.forEach(state -> check((x, y, z) -> law.accept(x), state, state, state));
    }
  }

  /**
   * Checks a law on random triples of states. Half of the triples are close together in their
   * history, where states conflict most often.
   */
  private static void forTriples(Law law) {
    SplittableRandom random = new SplittableRandom(SEED);
    for (ReachableStates history : histories) {
      for (int i = 0; i < TRIPLES; i++) {
        int all = history.states.size();
        int size = random.nextBoolean() ? all : Math.min(all, 12);
        int from = random.nextInt(all - size + 1);
        List<Siblings> three =
            random.ints(3, from, from + size).mapToObj(history.states::get).toList();
        check(law, three.get(0), three.get(1), three.get(2));
      }
    }
  }

  private static void check(Law law, Siblings x, Siblings y, Siblings z) {
    try {
      law.check(x, y, z);
    } catch (AssertionError | RuntimeException e) {
      throw new AssertionError(
          String.format("-Daitta.seed=%d%nx = %s%ny = %s%nz = %s", SEED, x, y, z), e);
    }
  }
}
