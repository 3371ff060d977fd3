package aitta.core.ring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.IntStream;
import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

class FairSharesTest {
  private static final Offset<Double> EXACT = Offset.offset(1e-6);

  @Test
  void eachNodesShareOfRangesIsProportionalToItsWeight() {
    FairShares fair = new FairShares(128, 1, new double[] {1, 1, 2}, new int[] {0, 0, 0});
    assertThat(fair.share(0)).isCloseTo(32, EXACT);
    assertThat(fair.share(2)).isCloseTo(64, EXACT);
    assertThat(fair.bounds()).containsExactly(33, 33, 67);
  }

  @Test
  void otherNodesSplitTheRestByWeightWhenOneNodeAlreadyHoldsEveryRange() {
    FairShares fair = new FairShares(100, 2, new double[] {1, 3, 50}, new int[] {0, 0, 0});
    assertThat(fair.share(2)).isCloseTo(100, EXACT);
    assertThat(fair.share(1)).isCloseTo(75, EXACT);
    assertThat(fair.share(0)).isCloseTo(25, EXACT);
  }

  @Test
  void noZoneHoldsARangeTwiceIfThereAreEnoughZones() {
    FairShares fair =
        new FairShares(120, 2, new double[] {1, 1, 1, 1, 1, 1}, new int[] {0, 0, 0, 0, 1, 2});
    assertThat(fair.extras()).isZero();
    // By weight each node would get 40, but zone 0 can hold only 120 ranges, not 160.
    assertThat(fair.share(0)).isCloseTo(30, EXACT);
    assertThat(fair.share(4)).isCloseTo(60, EXACT);
  }

  @Test
  void everyZoneHoldsEveryRangeIfThereAreFewerZonesThanReplicas() {
    FairShares fair =
        new FairShares(120, 3, new double[] {1, 1, 1, 1, 1}, new int[] {0, 0, 0, 0, 1});
    assertThat(fair.extras()).isEqualTo(1);
    assertThat(fair.share(4)).isCloseTo(120, EXACT);
    assertThat(fair.share(0)).isCloseTo(60, EXACT);
  }

  @Test
  void perNodeRangeLimitIsRaisedSlightlyIfASmallZoneCannotHoldEveryRange() {
    // A bound of 1.05 × 161.7 = 169 lets a zone of six nodes hold only 1014 of 1024 ranges. With
    // 1.06, the bound is 171 and the zone can hold 1026.
    FairShares fair = new FairShares(1024, 3, equal(19), zones(7, 6, 6));
    assertThat(fair.bounds()).containsOnly(171);
  }

  @Test
  void perNodeRangeLimitIsComputedPerZoneIfOneZoneHasFarTooFewNodes() {
    // The fair share is 41.1. Even the raised bound of 43 is too low for a zone of four nodes to
    // hold all 192 ranges.
    FairShares fair = new FairShares(192, 3, equal(14), zones(5, 5, 4));
    assertThat(fair.share(13)).isCloseTo(48, EXACT);
    assertThat(fair.bounds()[13]).isEqualTo(50);
    assertThat(fair.share(0)).isCloseTo(38.4, EXACT);
    assertThat(fair.bounds()[0]).isEqualTo(40);
  }

  private static double[] equal(int nodes) {
    double[] weights = new double[nodes];
    Arrays.fill(weights, 1);
    return weights;
  }

  private static int[] zones(int... sizes) {
    return IntStream.range(0, sizes.length)
        .flatMap(zone -> IntStream.generate(() -> zone).limit(sizes[zone]))
        .toArray();
  }
}
