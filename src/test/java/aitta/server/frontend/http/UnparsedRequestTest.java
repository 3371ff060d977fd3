package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.http.limit.BodyMemory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnparsedRequestTest {
  private static final Duration USUAL = Duration.ofSeconds(2);
  private static final UnparsedRequest.Prepared OVERLOADED =
      UnparsedRequest.Prepared.of(BodyMemory.overloaded("too many"));

  @Test
  void requestMayWaitInTheAdmissionQueueForThreeQuartersOfItsTimeout() {
    assertThat(new UnparsedRequest("GET /v1/a?r=1&timeout=8s HTTP/1.1\r\n\r\n").maxWait(USUAL))
        .hasSeconds(6);
    assertThat(new UnparsedRequest("GET /v1/a HTTP/1.1\r\nA: ?timeout=8s\r\n\r\n").maxWait(USUAL))
        .hasMillis(1500);
  }

  @Test
  void overloadRejectionIsACompleteHttp429ResponseWithHeadersAndBody() {
    String[] answer =
        new UnparsedRequest("PUT /v1/a HTTP/1.1\r\nx-request-id: mine\r\n\r\n")
            .answer(OVERLOADED, List.of(), true)
            .utf8String()
            .split("\r\n\r\n");
    assertThat(answer[0].lines())
        .startsWith("HTTP/1.1 429 Too Many Requests")
        .contains(
            "Retry-After: 1",
            "X-Request-Id: mine",
            "Content-Type: application/problem+json",
            "Content-Length: " + answer[1].length(),
            "Connection: close");
    assertThat(answer[1]).contains("/problems/overloaded", "nothing was done");
  }

  @Test
  void recognizesAChangeFeedRequestThatAsksForServerSentEvents() {
    String events = " HTTP/1.1\r\naccept: text/event-stream\r\n\r\n";
    String feed = "GET /v1/buckets/b/changes?wait=1h";
    assertThat(new UnparsedRequest(feed + events).isEventStream()).isTrue();
    assertThat(new UnparsedRequest(feed + " HTTP/1.1\r\n\r\n").isEventStream()).isFalse();
    assertThat(new UnparsedRequest("GET /v1/buckets/b/keys/changes" + events).isEventStream())
        .isFalse();
  }

  @Test
  void overloadResponseToAHeadRequestHasNoBody() {
    assertThat(
            new UnparsedRequest("HEAD /v1/a HTTP/1.1\r\n\r\n")
                .answer(OVERLOADED, List.of(), true)
                .utf8String())
        .endsWith("\r\n\r\n");
  }
}
