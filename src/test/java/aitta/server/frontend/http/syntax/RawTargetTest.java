package aitta.server.frontend.http.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RawTargetTest {

  @Test
  void splitsPathAndQueryAtTheFirstQuestionMark() {
    assertThat(RawTarget.of("/v1/a%3Fb?r=1?2")).isEqualTo(new RawTarget("/v1/a%3Fb", "r=1?2"));
    assertThat(RawTarget.of("/v1")).isEqualTo(new RawTarget("/v1", null));
    assertThat(RawTarget.of("/v1?")).isEqualTo(new RawTarget("/v1", ""));
  }

  @Test
  void doesNotNormalizeThePath() {
    assertThat(RawTarget.of("/a/../b/./c//d/%2e%2E").path()).isEqualTo("/a/../b/./c//d/%2e%2E");
    assertThat(RawTarget.of("/a://b").path()).isEqualTo("/a://b");
  }

  @Test
  void stripsSchemeAndHostFromAnAbsoluteUri() {
    assertThat(RawTarget.of("http://host:80/v1/x?y")).isEqualTo(new RawTarget("/v1/x", "y"));
    assertThat(RawTarget.of("HTTP://host?y")).isEqualTo(new RawTarget("/", "y"));
    assertThat(RawTarget.of("http://host")).isEqualTo(new RawTarget("/", null));
  }

  @Test
  void asteriskRequestUriIsParsedAsAnAsteriskPath() {
    assertThat(RawTarget.of("*")).isEqualTo(new RawTarget("*", null));
  }
}
