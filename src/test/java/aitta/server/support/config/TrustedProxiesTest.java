package aitta.server.support.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedProxiesTest {
  private static final TrustedProxies PROXIES =
      TrustedProxies.of(List.of("10.0.0.9", "172.16.0.0/12", "fd00::/8"));
  private static final InetSocketAddress PROXY = new InetSocketAddress("10.0.0.9", 4000);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1.2.3.4                          | 1.2.3.4     | 0
          1.2.3.4:55                       | 1.2.3.4     | 55
          6.6.6.6, 1.2.3.4                 | 1.2.3.4     | 0
          junk,10.0.0.9,1.2.3.4            | 1.2.3.4     | 0
          6.6.6.6, 1.2.3.4, 172.31.255.255 | 1.2.3.4     | 0
          6.6.6.6, 172.32.0.0              | 172.32.0.0  | 0
          6.6.6.6, 10.0.0.8                | 10.0.0.8    | 0
          172.16.0.1, 172.16.0.2           | 172.16.0.1  | 0
          6.6.6.6, unknown, 172.16.0.2     | 172.16.0.2  | 0
          2001:db8::1, fd12::1             | 2001:db8::1 | 0
          [2001:db8::1]:55                 | 2001:db8::1 | 55
          [2001:db8::1]                    | 2001:db8::1 | 0
          1.2.3.4, ::ffff:172.16.0.1       | 1.2.3.4     | 0
          """)
  void clientIsTheRightmostAddressThatIsNotTrusted(String header, String host, int port) {
    assertThat(PROXIES.clientOf(PROXY, header)).isEqualTo(new InetSocketAddress(host, port));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        ",",
        "localhost",
        "[localhost]",
        "cafe",
        "1234",
        "1.2.3",
        "1.2.3.4.",
        "1.2.3.256",
        "01.2.3.4",
        "1.2.3.4:65536",
        "1.2.3.4:",
        ":::",
        "fe80::1%lo",
        "1.2.3.4 5.6.7.8"
      })
  void proxyThatForwardsNoAddressIsTheClient(String entry) {
    assertThat(PROXIES.clientOf(PROXY, entry)).isEqualTo(PROXY);
    assertThat(PROXIES.clientOf(PROXY, "6.6.6.6, " + entry)).isEqualTo(PROXY);
  }

  @Test
  void headerOfAnyOtherPeerIsIgnored() {
    InetSocketAddress client = new InetSocketAddress("1.2.3.4", 4000);

    assertThat(PROXIES.clientOf(client, "6.6.6.6, 10.0.0.9")).isEqualTo(client);
    assertThat(TrustedProxies.of(List.of()).clientOf(PROXY, "6.6.6.6")).isEqualTo(PROXY);
    assertThat(TrustedProxies.of(List.of("::/0")).clientOf(PROXY, "6.6.6.6")).isEqualTo(PROXY);
  }

  @ParameterizedTest
  @ValueSource(strings = {"localhost", "10.0.0.0/33", "::/129", "10.0.0.0/", "10/8", "1.2.3.4:80"})
  void settingAcceptsOnlyAddressesAndRanges(String word) {
    assertThatThrownBy(() -> TrustedProxies.of(List.of(word)))
        .isInstanceOf(InvalidSettingException.class)
        .hasMessageContaining("CIDR");
  }
}
