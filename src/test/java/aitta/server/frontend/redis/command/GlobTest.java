package aitta.server.frontend.redis.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Key;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GlobTest {
  private static Glob glob(String pattern) {
    return new Glob(pattern.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static boolean matches(String pattern, String name) {
    return glob(pattern).matches(name.getBytes(StandardCharsets.ISO_8859_1));
  }

  @ParameterizedTest
  @CsvSource({
    "h?llo, hello, true",
    "h?llo, hllo, false",
    "h*llo, heeello, true",
    "h[ae]llo, hallo, true",
    "h[ae]llo, hillo, false",
    "h[^e]llo, hallo, true",
    "h[^e]llo, hello, false",
    "h[a-b]llo, hbllo, true",
    "h[b-a]llo, hbllo, true",
    "h[a-b]llo, hcllo, false",
    "h\\*llo, h*llo, true",
    "h\\*llo, hello, false",
    "[\\]], ], true",
    "*, anything, true",
    "[^a]*[0-9], b12, true",
    "[^a]*[0-9], a12, false",
    "user:*:name, user:1:2:name, true",
    "user:*:name, user:1:name:x, false"
  })
  void globPatternsMatchTheSameKeysAsInRedis(String pattern, String name, boolean expected) {
    assertThat(matches(pattern, name)).isEqualTo(expected);
  }

  @Test
  void randomGlobPatternsMatchTheSameKeysAsTheEquivalentRegularExpression() {
    long seed = new Random().nextLong();
    Random random = new Random(seed);
    for (int i = 0; i < 50_000; i++) {
      String pattern = text(random, "ab*?", 7);
      String name = text(random, "ab", 9);
      String regex = pattern.replace("*", ".*").replace('?', '.');
      assertThat(matches(pattern, name))
          .as("%s on %s, seed %s", pattern, name, seed)
          .isEqualTo(Pattern.matches(regex, name));
      if (matches(pattern, name)) {
        assertThat(name)
            .startsWith(new String(glob(pattern).prefix(), StandardCharsets.ISO_8859_1));
      }
    }
  }

  @Test
  void veryLongPatternsAreMatchedWithoutTruncation() {
    String common = "c".repeat(2_000);
    Random random = new Random(1);
    for (int i = 0; i < 500; i++) {
      String pattern = text(random, "ab*?", 7);
      String name = text(random, "ab", 9);
      assertThat(matches(common + pattern, common + name))
          .as("%s on %s", pattern, name)
          .isEqualTo(matches(pattern, name));
    }
    assertThatThrownBy(() -> matches("*" + common + "d", "c".repeat(100_000)))
        .hasMessageContaining("too expensive");
  }

  @Test
  void literalPrefixOfAPatternIsTruncatedToTheMaximumKeyLength() {
    assertThat(glob("a".repeat(5000)).prefix()).hasSize(1024);
  }

  @Test
  void manyStarsDoNotCauseExponentialBacktracking() {
    assertThat(matches("a*".repeat(500) + "b", "a".repeat(1000))).isFalse();
  }

  @Test
  void longPatternsDoNotSlowDownKeyMatching() {
    Assertions.assertTimeoutPreemptively(TestLimits.WAIT, GlobTest::matchLongPatterns);
  }

  private static void matchLongPatterns() {
    byte[] name = "a".repeat(Key.MAX_NAME_BYTES).getBytes(StandardCharsets.US_ASCII);
    for (String pattern :
        List.of(
            "*[" + "b".repeat(64 << 10) + "]",
            "*" + "a".repeat(600) + "b*",
            "?".repeat(64 << 10))) {
      Glob glob = glob(pattern);
      for (int i = 0; i < 10_000; i++) {
        assertThat(glob.matches(name)).isFalse();
      }
    }
  }

  private static String text(Random random, String alphabet, int most) {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(most); i > 0; i--) {
      text.append(alphabet.charAt(random.nextInt(alphabet.length())));
    }
    return text.toString();
  }
}
