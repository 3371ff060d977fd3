package aitta.server.store.reimport;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import org.junit.jupiter.api.Test;

/**
 * Tests that the siblings in a removed node's old data directory are re-imported, unless they may
 * have been deleted by a tombstone that has since been garbage-collected.
 */
class ReimportDecisionTest {
  private static final long CUT_OFF = 1; // writer id of the removed node
  private static final long OTHER = 2;
  private static final long THIRD = 3;
  private static final long KEPT_SINCE = 1_000_000;
  private static final long HORIZON = 2_000_000;
  private static final long OLD = KEPT_SINCE - 10;
  private static final long YOUNG = KEPT_SINCE + 10;

  private static Version value(Dot dot, long millis) {
    return new Version(
        dot, HybridTime.ofMillis(millis), false, false, 0, Version.DEFAULT_TYPE, "", new byte[3]);
  }

  private static Siblings written(Siblings before, Dot dot, long millis) {
    return before.write(before.context(), value(dot, millis));
  }

  private static Siblings deleted(Siblings before, Dot dot, long millis) {
    return before.write(
        before.context(), Version.tombstone(dot, HybridTime.ofMillis(millis), false));
  }

  private static ReimportDecision offer(
      Siblings held, Siblings known, long oldCollections, long collections) {
    return ReimportDecision.of(held, known, oldCollections, collections, KEPT_SINCE, HORIZON);
  }

  @Test
  void siblingsThatTheOwnersAlreadyHaveAreSkipped() {
    Siblings old = written(Siblings.EMPTY, new Dot(CUT_OFF, 1), OLD);
    assertThat(offer(old, old, 3, 9)).isEqualTo(ReimportDecision.KNOWN);
    assertThat(offer(old, written(old, new Dot(OTHER, 1), YOUNG), 3, 9))
        .isEqualTo(ReimportDecision.KNOWN);
    assertThat(offer(old, deleted(old, new Dot(OTHER, 1), YOUNG), 3, 9))
        .isEqualTo(ReimportDecision.KNOWN);
    assertThat(offer(Siblings.EMPTY, Siblings.EMPTY, 3, 9)).isEqualTo(ReimportDecision.KNOWN);
  }

  @Test
  void oldVersionIsReimportedIfNoTombstoneGcHasRunInTheMeantime() {
    Siblings old = written(Siblings.EMPTY, new Dot(CUT_OFF, 1), OLD);
    assertThat(offer(old, Siblings.EMPTY, 3, 3)).isEqualTo(ReimportDecision.WANTED);
    assertThat(offer(old, Siblings.EMPTY, 0, 0)).isEqualTo(ReimportDecision.WANTED);
  }

  /**
   * The owners may have stored the version, deleted it, and then garbage-collected the tombstone.
   */
  @Test
  void oldVersionIsNotReimportedIfItsTombstoneMayHaveBeenGarbageCollected() {
    Siblings old = written(Siblings.EMPTY, new Dot(OTHER, 1), OLD);
    assertThat(offer(old, Siblings.EMPTY, 3, 4)).isEqualTo(ReimportDecision.UNPROVEN);
    Siblings againHere = written(Siblings.EMPTY, new Dot(THIRD, 1), YOUNG);
    assertThat(offer(old, againHere, 3, 4)).isEqualTo(ReimportDecision.UNPROVEN);
  }

  @Test
  void versionIsReimportedIfItIsNewerThanAllGarbageCollectedTombstones() {
    Siblings old = written(Siblings.EMPTY, new Dot(OTHER, 1), OLD);
    Siblings overwritten = written(old, new Dot(CUT_OFF, 1), YOUNG);
    assertThat(offer(overwritten, old, 3, 4)).isEqualTo(ReimportDecision.WANTED);
    assertThat(offer(overwritten, Siblings.EMPTY, 3, 4)).isEqualTo(ReimportDecision.WANTED);
    Siblings concurrent = old.write(Context.EMPTY, value(new Dot(CUT_OFF, 1), YOUNG));
    assertThat(offer(concurrent, old, 3, 4)).isEqualTo(ReimportDecision.WANTED);
    assertThat(offer(concurrent, Siblings.EMPTY, 3, 4)).isEqualTo(ReimportDecision.UNPROVEN);
  }

  @Test
  void tombstonesAreAlwaysSafeToReimport() {
    Siblings old = written(Siblings.EMPTY, new Dot(OTHER, 1), OLD);
    Siblings gone = deleted(old, new Dot(CUT_OFF, 1), OLD);
    assertThat(offer(gone, old, 3, 4)).isEqualTo(ReimportDecision.WANTED);
    assertThat(offer(gone, Siblings.EMPTY, 3, 4)).isEqualTo(ReimportDecision.WANTED);
  }

  @Test
  void versionThatIsDatedFarAheadDoesNotCountAsYoung() {
    Siblings misdated = written(Siblings.EMPTY, new Dot(OTHER, 1), HORIZON + 1);
    assertThat(offer(misdated, Siblings.EMPTY, 3, 4)).isEqualTo(ReimportDecision.UNPROVEN);
  }
}
