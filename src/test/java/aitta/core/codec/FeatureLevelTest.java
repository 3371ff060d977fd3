package aitta.core.codec;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FeatureLevelTest {
  private static final FeatureLevel ONE = new FeatureLevel(1, "1.0.0", "first");
  private static final FeatureLevel TWO = new FeatureLevel(2, "1.1.0", "second");

  @Test
  void mergingTwoLevelsYieldsTheHigherOne() {
    assertThat(ONE.join(TWO)).isEqualTo(TWO);
    assertThat(TWO.join(ONE)).isEqualTo(TWO);
  }

  @Test
  void thisBuildSupportsEveryLevelUpToItsNewest() {
    assertThat(FeatureLevel.SECOND.isKnown()).isTrue();
    assertThat(FeatureLevel.NEWEST.isKnown()).isTrue();
    int next = FeatureLevel.NEWEST.number() + 1;
    assertThat(new FeatureLevel(next, "9.1.0", "later").isKnown()).isFalse();
  }
}
