package aitta.core.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KnownFeedPositionsTest {
  private static final String BARN = "barn";
  private static final long OWN = -1;
  private static final long PEER = -2;

  private static KnownFeedPositions started() {
    return KnownFeedPositions.NONE.started(OWN, 0);
  }

  /** Adds a sync point at which both owners had the same change number. */
  private static KnownFeedPositions matched(KnownFeedPositions known, long number) {
    return known.with(new FeedSyncPoint(new FeedPosition(PEER, number), number));
  }

  @Test
  void mappingBetweenTwoReplicasFeedOffsetsIsNotRecordedIfRedundant() {
    KnownFeedPositions known = matched(started(), 100);
    assertThat(matched(known, 100)).isSameAs(known);
    assertThat(known.with(new FeedSyncPoint(new FeedPosition(PEER, 120), 90))).isSameAs(known);
    assertThat(known.with(new FeedSyncPoint(new FeedPosition(PEER, 100), 110)).matches())
        .hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void redeliveryAfterFailoverIsProportionalToTheClientsLag(long seed) {
    Random random = new Random(seed);
    KnownFeedPositions known = started();
    long now = 0;
    for (int i = 0; i < 20_000; i++) {
      now += 1 + random.nextInt(100);
      known = matched(known, now);
    }
    assertThat(known.matches()).hasSize(KnownFeedPositions.MAX_MATCHES);
    for (long at = now; at > now / 100; at -= 1 + now / 1000) {
      long repeated = at - known.resumePosition(BARN, new FeedPosition(PEER, at), now).number();
      assertThat(repeated).isBetween(0L, 200 + (now - at) / 2);
    }
  }

  @Test
  void changeFeedResumesFromACursorIssuedByAPeerThatRestartedManyTimes() {
    KnownFeedPositions known = started();
    for (int i = 1; i <= 1_000; i++) {
      // The peer restarts after every 50 sync points.
      known = known.with(new FeedSyncPoint(new FeedPosition(i / 50, 7 * i), i));
    }
    assertThat(known.resumePosition(BARN, new FeedPosition(20, 7_000), 1_000).number())
        .isEqualTo(1_000);
    assertThat(known.resumePosition(BARN, new FeedPosition(19, 7_000), 1_000).number())
        .isBetween(950L, 999L);
    assertThat(known.resumePosition(BARN, new FeedPosition(15, 7_000), 1_000).number())
        .isBetween(700L, 799L);
  }

  @Test
  void newChangeFeedCursorIsNotExpiredByTombstonesPurgedBeforeItWasCreated() {
    KnownFeedPositions known = started().withCollectedTombstone(BARN, 50);
    FeedPosition begun = known.resumePosition(BARN, FeedPosition.BEGINNING, 100);
    assertThat(begun).isEqualTo(new FeedPosition(OWN, 0, 100));
    assertThat(known.resumePosition(BARN, begun.movedTo(20), 120))
        .isEqualTo(new FeedPosition(OWN, 20, 100));
    assertThat(known.withCollectedTombstone(BARN, 110).resumePosition(BARN, begun.movedTo(20), 120))
        .isNull();
    assertThat(begun.movedTo(100)).isEqualTo(new FeedPosition(OWN, 100));
    assertThat(known.resumePosition(BARN, new FeedPosition(OWN, 50), 100)).isNull();
    assertThat(known.resumePosition(BARN, new FeedPosition(OWN, 51), 100))
        .isEqualTo(new FeedPosition(OWN, 51));
  }

  @Test
  void purgingATombstoneExpiresChangeFeedCursorsOnlyInItsOwnBucket() {
    KnownFeedPositions known = started().withCollectedTombstone("busy", 50);
    assertThat(known.resumePosition(BARN, new FeedPosition(OWN, 10), 100)).isNotNull();
    assertThat(known.resumePosition("busy", new FeedPosition(OWN, 10), 100)).isNull();
    for (int i = 0; i < 200; i++) {
      known = known.withCollectedTombstone("bucket" + i, 100 + i);
    }
    assertThat(known.floors()).hasSize(KnownFeedPositions.MAX_FLOORS);
    assertThat(known.floor()).isEqualTo(101 + 200 - KnownFeedPositions.MAX_FLOORS - 1);
    assertThat(known.highestFloor()).isEqualTo(300);
  }

  @Test
  void changeFeedCursorIsRewoundIfItPointsPastChangesLostInACrash() {
    KnownFeedPositions known = started().started(OWN - 9, 149);
    assertThat(known.resumePosition(BARN, new FeedPosition(OWN, 150), 160))
        .isEqualTo(new FeedPosition(OWN - 9, 149));
    assertThat(known.resumePosition(BARN, new FeedPosition(OWN, 140), 160))
        .isEqualTo(new FeedPosition(OWN - 9, 140));
  }

  @Test
  void laggingClientRereadsChangesAfterARestartOrFailover() {
    KnownFeedPositions known = matched(matched(started(), 10), 40);
    FeedPosition here = new FeedPosition(OWN, 20).pausedAt(30).pausedAt(50);
    FeedPosition there = new FeedPosition(PEER, 20).pausedAt(50);
    assertThat(known.resumePosition(BARN, here, 100)).isEqualTo(here);
    assertThat(known.started(7, 90).resumePosition(BARN, here, 100))
        .isEqualTo(new FeedPosition(7, 20));
    assertThat(known.resumePosition(BARN, there, 100)).isEqualTo(new FeedPosition(OWN, 10));
    assertThat(known.resumePosition(BARN, there.movedTo(60), 100))
        .isEqualTo(new FeedPosition(OWN, 40));
  }

  @Test
  void stateRoundTripsThroughEncoding() {
    KnownFeedPositions known =
        matched(started().withCollectedTombstone(2).withCollectedTombstone(BARN, 3), 100);
    assertThat(KnownFeedPositions.decode(known.encode())).isEqualTo(known);
    assertThat(KnownFeedPositions.decode(null)).isEqualTo(KnownFeedPositions.NONE);
  }
}
