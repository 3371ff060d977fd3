package aitta.server.frontend.http.syntax;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MediaRangesTest {

  @ParameterizedTest
  @ValueSource(
      strings = {
        "*/*",
        "",
        "application/json",
        "Application/JSON;q=0.1",
        "application/*",
        "text/html, application/xhtml+xml, */*;q=0.8",
        "text/html, application/*;q=0, application/json",
        "text/plain;x=\",\", application/json",
        "application/json;q=high"
      })
  void jsonIsAcceptableIfTheMostSpecificAcceptHeaderEntryAllowsIt(String accept) {
    assertThat(MediaRanges.acceptsJson(accept)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "text/html",
        "application/json;q=0",
        "application/json; q=0.0, */*",
        "application/*;q=0, */*",
        "multipart/mixed",
        "text/plain;x=\"application/json,application/json\""
      })
  void jsonIsUnacceptableIfTheAcceptHeaderOmitsItOrGivesItQualityZero(String accept) {
    assertThat(MediaRanges.acceptsJson(accept)).isFalse();
  }

  @Test
  void acceptsJsonWithoutAnAcceptHeader() {
    assertThat(MediaRanges.acceptsJson(null)).isTrue();
  }
}
