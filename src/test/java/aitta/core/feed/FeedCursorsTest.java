package aitta.core.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.feed.FeedCursors.FeedCursor;
import aitta.core.feed.FeedCursors.InvalidCursorException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FeedCursorsTest {
  private static final FeedCursors CURSORS = new FeedCursors(new byte[16]);

  private static FeedCursor random(long seed, int ranges) {
    Random random = new Random(seed);
    List<FeedPosition> positions = new ArrayList<>();
    for (int i = 0; i < ranges; i++) {
      long start = random.nextInt(4) == 0 ? random.nextInt(3) : random.nextLong();
      FeedPosition position =
          new FeedPosition(start, random.nextLong() >>> 30, random.nextInt(2) * 300L);
      positions.add(position.pausedAt(position.number() + random.nextInt(3)));
    }
    return new FeedCursor(random.nextBoolean(), new FeedPart(3, 32), positions);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 16, 256})
  void cursorRoundTrips(int ranges) throws Exception {
    FeedCursor cursor = random(ranges, ranges);
    assertThat(CURSORS.decode("b", CURSORS.encode("b", cursor))).isEqualTo(cursor);
  }

  @Test
  void cursorOfTheFirstReleaseIsAccepted() throws Exception {
    assertThat(
            CURSORS.decode(
                "b", "AgEDIAIAGbic2Gj7Dm_KzN-JGgP3vtnUtfMIaMirjjKsAsnM34kaAMLwaKiaZS_1OZecXSmS7D8"))
        .isEqualTo(random(1, 2));
  }

  @Test
  void largestCursorFitsIntoAUrlOrHttpHeader() {
    String text = CURSORS.encode("b", random(1, FeedPart.MAX_RANGES));
    assertThat(text).matches("[A-Za-z0-9_-]+").hasSizeLessThan(7000);
  }

  @Test
  void cursorOfAnotherBucketOrClusterIsRefused() {
    String text = CURSORS.encode("b", random(1, 16));
    byte[] other = new byte[16];
    other[0] = 1;
    assertThatThrownBy(() -> CURSORS.decode("c", text))
        .isInstanceOf(InvalidCursorException.class)
        .hasMessageContaining("another bucket");
    assertThatThrownBy(() -> new FeedCursors(other).decode("b", text))
        .isInstanceOf(FeedCursors.OtherClusterException.class);
  }

  @Test
  void cursorCorruptedAtAnyOffsetIsRejected() {
    String text = CURSORS.encode("b", random(1, 2));
    for (int i = 0; i < text.length(); i++) {
      String damaged =
          text.substring(0, i) + (text.charAt(i) == 'A' ? 'B' : 'A') + text.substring(i + 1);
      String cut = text.substring(0, i);
      for (String wrong : List.of(damaged, cut, text + "A", text + "=", "now", "ä")) {
        assertThatThrownBy(() -> CURSORS.decode("b", wrong))
            .as(wrong)
            .isInstanceOf(InvalidCursorException.class);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 16, 257, 8192})
  void splittingAChangeFeedAssignsEachKeyRangeToExactlyOnePart(int count) {
    List<Integer> all = IntStream.range(0, count).boxed().toList();
    for (int of : new int[] {FeedPart.minimumParts(count), count}) {
      List<Integer> found = new ArrayList<>();
      for (int number = 1; number <= of; number++) {
        List<Integer> part = new FeedPart(number, of).among(all);
        assertThat(part).hasSizeBetween(1, FeedPart.MAX_RANGES);
        found.addAll(part);
      }
      assertThat(found).isEqualTo(all);
    }
  }
}
