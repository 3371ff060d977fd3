package aitta.server.support.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.NearestName;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ValueFormsTest {
  @ParameterizedTest
  @ValueSource(
      strings = {"0B", "1B", "1023B", "8KiB", "1MiB", "1025MiB", "16GiB", "2TiB", "2048TiB"})
  void sizeSurvivesParsingAndFormatting(String text) {
    assertThat(Sizes.format(Sizes.parse(text))).isEqualTo(text);
  }

  @Test
  void sizeUnitsArePowersOf1024() {
    assertThat(Sizes.parse("8KiB")).isEqualTo(8192);
    assertThat(Sizes.parse("1TiB")).isEqualTo(1L << 40);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "10", "KiB", "1.5MiB", "-1B", "1 KiB", "1MB", "1M", "99999999999TiB"})
  void malformedSizeIsRefused(String text) {
    assertThatThrownBy(() -> Sizes.parse(text)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void addressSurvivesParsingAndFormatting() {
    for (String text : List.of("n1:7600", "10.0.0.1:1", "[::1]:65535", "[fe80::1%eth0]:7600")) {
      assertThat(HostPort.parse(text)).hasToString(text);
    }
    assertThat(HostPort.parse("N1.Farm:7600")).isEqualTo(new HostPort("n1.farm", 7600));
  }

  @ParameterizedTest
  @CsvSource({
    "2001:db8:0:0::10, 2001:db8::10",
    "2001:0DB8:0:0:0:0:0:10, 2001:db8::10",
    "2001:0:0:1:0:0:0:1, 2001:0:0:1::1",
    "1:0:2:3:4:5:6:7, 1:0:2:3:4:5:6:7",
    "0:0:0:0:0:0:0:1, ::1",
    "1:0:0:0:0:0:0:0, 1::",
    "0:0:0:0:0:0:0:0, ::",
    "fe80:0::1%eth0, fe80::1%eth0",
    "::ffff:10.0.0.1, 10.0.0.1"
  })
  void ipv6AddressIsCanonicalized(String spelling, String form) {
    assertThat(HostPort.canonical(spelling)).isEqualTo(form);
    assertThat(HostPort.parse("[" + spelling + "]:7600")).isEqualTo(new HostPort(form, 7600));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "n1",
        "n1:",
        ":1",
        "n1:x",
        "n1:65536",
        "n1:-1",
        "::1",
        "[n1]:1",
        "[1::2::3]:1",
        "[1:2:3]:1",
        "a b:1",
        "/:1"
      })
  void malformedAddressIsRefused(String text) {
    assertThatThrownBy(() -> HostPort.parse(text)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void closestKnownNameIsSuggestedForAMisspelledSetting() {
    List<String> known = List.of("aitta.ring.ranges", "aitta.ring.replicas", "aitta.http.port");
    assertThat(NearestName.nearest("aitta.ring.range", known)).contains("aitta.ring.ranges");
    assertThat(NearestName.nearest("http-port.port", known)).contains("aitta.http.port");
    assertThat(NearestName.nearest("aitta.weather", known)).isEmpty();
    assertThat(NearestName.nearest("anything", List.of())).isEmpty();
  }
}
