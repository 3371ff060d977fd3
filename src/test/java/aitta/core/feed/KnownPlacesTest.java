package aitta.core.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KnownPlacesTest {
  private static final String BARN = "barn";
  private static final long OWN = -1;
  private static final long PEER = -2;

  private static KnownPlaces started() {
    return KnownPlaces.NONE.started(OWN, 0);
  }

  /** Adds a sync point at which both owners had the same change number. */
  private static KnownPlaces matched(KnownPlaces places, long number) {
    return places.with(new Match(new Place(PEER, number), number));
  }

  @Test
  void redundantSyncPointIsNotRecorded() {
    KnownPlaces places = matched(started(), 100);
    assertThat(matched(places, 100)).isSameAs(places);
    assertThat(places.with(new Match(new Place(PEER, 120), 90))).isSameAs(places);
    assertThat(places.with(new Match(new Place(PEER, 100), 110)).matches()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void redeliveryAfterFailoverIsProportionalToTheReadersLag(long seed) {
    Random random = new Random(seed);
    KnownPlaces places = started();
    long now = 0;
    for (int i = 0; i < 20_000; i++) {
      now += 1 + random.nextInt(100);
      places = matched(places, now);
    }
    assertThat(places.matches()).hasSize(KnownPlaces.MAX_MATCHES);
    for (long at = now; at > now / 100; at -= 1 + now / 1000) {
      long repeated = at - places.goOn(BARN, new Place(PEER, at), now).number();
      assertThat(repeated).isBetween(0L, 200 + (now - at) / 2);
    }
  }

  @Test
  void positionsFromManyPeerIncarnationsCanBeResumed() {
    KnownPlaces places = started();
    for (int i = 1; i <= 1_000; i++) {
      // The peer restarts after every 50 sync points.
      places = places.with(new Match(new Place(i / 50, 7 * i), i));
    }
    assertThat(places.goOn(BARN, new Place(20, 7_000), 1_000).number()).isEqualTo(1_000);
    assertThat(places.goOn(BARN, new Place(19, 7_000), 1_000).number()).isBetween(950L, 999L);
    assertThat(places.goOn(BARN, new Place(15, 7_000), 1_000).number()).isBetween(700L, 799L);
  }

  @Test
  void initialReadIsUnaffectedByCollectionOfEarlierDeletes() {
    KnownPlaces places = started().forgotten(BARN, 50);
    Place begun = places.goOn(BARN, Place.BEGINNING, 100);
    assertThat(begun).isEqualTo(new Place(OWN, 0, 100));
    assertThat(places.goOn(BARN, begun.movedTo(20), 120)).isEqualTo(new Place(OWN, 20, 100));
    assertThat(places.forgotten(BARN, 110).goOn(BARN, begun.movedTo(20), 120)).isNull();
    assertThat(begun.movedTo(100)).isEqualTo(new Place(OWN, 100));
    assertThat(places.goOn(BARN, new Place(OWN, 50), 100)).isNull();
    assertThat(places.goOn(BARN, new Place(OWN, 51), 100)).isEqualTo(new Place(OWN, 51));
  }

  @Test
  void collectedTombstoneExpiresOnlyPositionsOfItsBucket() {
    KnownPlaces places = started().forgotten("busy", 50);
    assertThat(places.goOn(BARN, new Place(OWN, 10), 100)).isNotNull();
    assertThat(places.goOn("busy", new Place(OWN, 10), 100)).isNull();
    for (int i = 0; i < 200; i++) {
      places = places.forgotten("bucket" + i, 100 + i);
    }
    assertThat(places.floors()).hasSize(KnownPlaces.MAX_FLOORS);
    assertThat(places.floor()).isEqualTo(101 + 200 - KnownPlaces.MAX_FLOORS - 1);
    assertThat(places.highestFloor()).isEqualTo(300);
  }

  @Test
  void positionFromBeforeACrashIsCappedAtTheSurvivingChanges() {
    KnownPlaces places = started().started(OWN - 9, 149);
    assertThat(places.goOn(BARN, new Place(OWN, 150), 160)).isEqualTo(new Place(OWN - 9, 149));
    assertThat(places.goOn(BARN, new Place(OWN, 140), 160)).isEqualTo(new Place(OWN - 9, 140));
  }

  @Test
  void laggingReaderKeepsItsProgressOnlyWithinTheSameIncarnation() {
    KnownPlaces places = matched(matched(started(), 10), 40);
    Place here = new Place(OWN, 20).pausedAt(30).pausedAt(50);
    Place there = new Place(PEER, 20).pausedAt(50);
    assertThat(places.goOn(BARN, here, 100)).isEqualTo(here);
    assertThat(places.started(7, 90).goOn(BARN, here, 100)).isEqualTo(new Place(7, 20));
    assertThat(places.goOn(BARN, there, 100)).isEqualTo(new Place(OWN, 10));
    assertThat(places.goOn(BARN, there.movedTo(60), 100)).isEqualTo(new Place(OWN, 40));
  }

  @Test
  void stateRoundTripsThroughEncoding() {
    KnownPlaces places = matched(started().forgotten(2).forgotten(BARN, 3), 100);
    assertThat(KnownPlaces.decode(places.encode())).isEqualTo(places);
    assertThat(KnownPlaces.decode(null)).isEqualTo(KnownPlaces.NONE);
  }
}
