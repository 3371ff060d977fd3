package aitta.server.support.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokensFileTest {
  private static final String HASH = "0".repeat(64);

  @Test
  void onlyTheExactTokenAuthenticatesItsPrincipal() throws Exception {
    String shop = TokenText.fresh("shop", new Random(1));
    String ops = TokenText.fresh("ops", new Random(2));
    TokenTable table =
        TokensFile.parse(
            "# who may do what\n\n"
                + TokensFile.line(
                    "shop", TokenText.hash(shop), List.of(new Grant(Role.WRITER, "shop-")))
                + "\r\n"
                + TokensFile.line("ops", TokenText.hash(ops), List.of(new Grant(Role.ADMIN, ""))));
    assertThat(table.authenticate(shop))
        .isEqualTo(new Principal("shop", List.of(new Grant(Role.WRITER, "shop-"))));
    assertThat(table.authenticate(ops).id()).isEqualTo("ops");
    String secretOfAnother = "ops" + shop.substring("shop".length());
    for (String other :
        List.of(
            "",
            ".",
            "shop",
            "shop.",
            secretOfAnother,
            shop + "A",
            shop.substring(1),
            shop.substring(0, shop.length() - 1),
            "nobody." + "A".repeat(43),
            "shop." + HASH,
            "x".repeat(100_000) + ".y")) {
      assertThat(table.authenticate(other)).as(other).isNull();
    }
  }

  @Test
  void storedTokenEntryDoesNotContainThePlaintextSecret() {
    String token = TokenText.fresh("ci", new Random(3));
    String line = TokensFile.line("ci", TokenText.hash(token), List.of(new Grant(Role.READER, "")));
    assertThat(line).doesNotContain(token.substring(3));
    assertThat(token).matches("ci\\.[A-Za-z0-9_-]{43}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '!',
      value = {
        "hello!is not a JSON object",
        "{\"id\":\"a\"} {}!is not a JSON object",
        "[]!must be JSON objects",
        "{\"id\":\"a b\",\"sha256\":\"HASH\",\"grants\":[]}!field id",
        "{\"sha256\":\"HASH\",\"grants\":[]}!field id",
        "{\"id\":\"a\",\"sha256\":\"a.SECRET\",\"grants\":[]}!field sha256",
        "{\"id\":\"a\",\"sha256\":\"HASH\",\"grants\":[]}!1 to 32 entries",
        "{\"id\":\"a\",\"sha256\":\"HASH\",\"grants\":{}}!must be an array",
        "{\"id\":\"a\",\"sha256\":\"HASH\"}!must be an array",
        "{\"id\":\"a\",\"sha256\":\"HASH\",\"grants\":[],\"token\":\"SECRET\"}!a field other than",
        "{\"id\":\"a\",\"sha256\":\"HASH\",\"grants\":[{\"role\":\"root\",\"buckets\":\"\"}]}!role",
        "{\"id\":\"a\",\"sha256\":\"HASH\",\"grants\":[{\"role\":\"admin\"}]}!field buckets",
        "{\"id\":\"a\",\"sha256\":\"HASH\",\"grants\":[{\"role\":\"admin\",\"buckets\":\"*\"}]}!buckets",
        "{\"id\":\"a\",\"sha256\":\"HASH\",\"grants\":[{\"role\":\"admin\",\"bucket\":\"\"}]}!name of a bucket",
        "{\"id\":\"a\",\"sha256\":\"HASH\",\"grants\":[{\"role\":\"admin\",\"bucket\":\"a\",\"buckets\":\"\"}]}!either",
        "{\"id\":\"a\",\"sha256\":\"HASH\",\"grants\":[{\"role\":\"monitor\",\"buckets\":\"a\"}]}!takes no bucket",
        "{\"id\":\"a\",\"sha256\":\"HASH\",\"until\":\"noon\",\"grants\":[{\"role\":\"admin\",\"buckets\":\"\"}]}!until",
        "{\"id\":\"a\",\"id\":\"b\",\"sha256\":\"HASH\",\"grants\":[]}!is not a JSON object",
      })
  void invalidLineIsReportedWithoutQuotingSecrets(String line, String expectedError) {
    assertThatThrownBy(() -> TokensFile.parse("# first\n" + line.replace("HASH", HASH)))
        .isInstanceOf(BadCredentialsException.class)
        .hasMessageStartingWith("line 2: ")
        .hasMessageContaining(expectedError)
        .message()
        .doesNotContain("SECRET");
  }

  @Test
  void fileIsRejectedIfItHasDuplicateIdsOrNoTokens() {
    String line = TokensFile.line("a", new byte[32], List.of(new Grant(Role.READER, "")));
    assertThatThrownBy(() -> TokensFile.parse(line + "\n" + line))
        .hasMessageContaining("line 2: id 'a' occurs twice");
    assertThatThrownBy(() -> TokensFile.parse("# nobody\n")).hasMessageContaining("no token");
  }

  @Test
  void warnsOnlyOfPrefixesThatLookLikeWholeNames() throws Exception {
    List<Grant> grants =
        Stream.of("reader", "writer:shop", "writer:shop-", "writer:redis-1", "admin:bucket=stock")
            .map(Grant::parse)
            .toList();
    assertThat(TokensFile.parse(TokensFile.line("team", new byte[32], grants)).warnings())
        .singleElement()
        .asString()
        .startsWith("Token team: the grant writer:prefix=shop covers");
  }

  @Test
  void rotatedTokenStaysValidUntilItExpires() throws Exception {
    List<Grant> grants = List.of(new Grant(Role.READER, ""));
    String first = TokensFile.line("a", TokenText.hash("a.first"), grants) + "\n";
    Instant end = Instant.parse("2027-01-31T12:00:00Z");
    String both =
        TokensFile.withdraw(first, "a", end)
            + TokensFile.line("a", TokenText.hash("a.second"), grants);
    TokenTable table = TokensFile.parse(both);
    assertThat(table.at(end.minusMillis(1))).isSameAs(table);
    assertThat(table.authenticate("a.first")).isNotNull();
    assertThat(table.at(end).authenticate("a.first")).isNull();
    assertThat(table.at(end).authenticate("a.second")).isNotNull();
    assertThat(TokensFile.withdraw(first, "b", null)).isEqualTo(first);
  }

  /**
   * Every truncation of a line must be rejected, because a shortened bucket prefix would grant more
   * access.
   */
  @Test
  void truncatedLineIsRejected() throws Exception {
    String line =
        TokensFile.line(
            "a",
            TokenText.hash("a.b"),
            List.of(new Grant(Role.ADMIN, "shop-"), new Grant(Role.READER, "x")));
    TokensFile.parse(line);
    for (int end = 0; end < line.length(); end++) {
      String cut = line.substring(0, end);
      assertThatThrownBy(() -> TokensFile.parse(cut))
          .as(cut)
          .isInstanceOf(BadCredentialsException.class);
    }
  }
}
