package aitta.server.frontend.connection;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstBytesTest {
  /** Takes a request in which a semicolon ends a line. */
  private static boolean isOneRequest(String lines) {
    String input = lines.replace(";", "\r\n");
    String head = input.substring(0, input.indexOf("\r\n\r\n") + 4);
    return FirstBytes.isOneKeepAliveRequest(head, input.length());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /v1/a HTTP/1.1;;",
        "GET /v1/a:b HTTP/1.1;Host: a:80;Connection: Keep-Alive;;",
        "PUT /v1/a HTTP/1.1;content-LENGTH:  3;;abc"
      })
  void recognizesOneCompleteRequest(String request) {
    assertThat(isOneRequest(request)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GET /v1/a HTTP/1.0;;",
        "GET /v1/a HTTP/1.1;Connection: close;;",
        "GET /v1/a HTTP/1.1;;GET /v1/b HTTP/1.1;;",
        "PUT /v1/a HTTP/1.1;Content-Length: 3;;ab",
        "PUT /v1/a HTTP/1.1;Content-Length: 3;;abcd",
        "PUT /v1/a HTTP/1.1;Content-Length: 9;Content-Length: 3;;abc",
        "PUT /v1/a HTTP/1.1;Content-Length: 3; 0;;abc",
        "PUT /v1/a HTTP/1.1;Content-Length: three;;abc",
        "PUT /v1/a HTTP/1.1;Content-Length: 0;Expect: 100-continue;;",
        "PUT /v1/a HTTP/1.1;Transfer-Encoding: chunked;;",
        "PUT /v1/a HTTP/1.1;Transfer-Encoding : chunked;Content-Length: 3;;abc"
      })
  void distrustsEverythingElse(String request) {
    assertThat(isOneRequest(request)).isFalse();
  }
}
