package aitta.server.frontend.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.fairness.Tenant;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.frontend.connection.AdmissionQueue;
import aitta.server.frontend.connection.TestAdmission;
import aitta.server.support.memory.Permit;
import aitta.server.support.metrics.AdmissionRefusal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests load shedding when the limits on concurrent requests and on memory are reached. */
class OverloadTest {
  private static final String GET = TestHttpServer.request("GET /v1/buckets/b/keys/k", "");
  private static final String PUT = "PUT /v1/buckets/b/keys/k";
  private static final Tenant CLIENT = new Tenant("127.0.0.1");
  private static final int REQUESTS = 4;

  private final Queue<Runnable> held = new ConcurrentLinkedQueue<>();

  @RegisterExtension
  final TestHttpServer http =
      TestHttpServer.withMemory(
              TestHttpServer.options().maxRequests(REQUESTS).build(), 2L * TestHttpServer.MAX_VALUE)
          .forOneTest();

  private CompletableFuture<Outcome> hold(Request request) {
    CompletableFuture<Outcome> response = new CompletableFuture<>();
    held.add(() -> response.complete(http.backend.execute(request)));
    return response;
  }

  private void release() {
    held.forEach(Runnable::run);
    held.clear();
  }

  private static void isOverloaded(RawConnection.Response response) {
    assertThat(response.status()).isEqualTo(429);
    assertThat(response.header("retry-after")).isEqualTo("1");
    assertThat(response.text()).contains("/problems/overloaded", "nothing was done");
  }

  private void timesOutInTheQueue(String request) throws Exception {
    try (RawConnection connection = http.connect().send(request)) {
      Awaitility.await().until(() -> http.admission.queued() == 1);
      http.advance(Duration.ofMillis(101));
      RawConnection.Response response = connection.read();
      isOverloaded(response);
      assertThat(response.text()).contains(AdmissionRefusal.TIMEOUT.detail());
    }
  }

  @Test
  void requestsBeyondTheLimitGet429WhileHealthChecksSucceed() throws Exception {
    http.backend.script = this::hold;
    List<RawConnection> waiting = new ArrayList<>();
    for (int i = 0; i < REQUESTS; i++) {
      waiting.add(http.connect().send(GET));
    }
    Awaitility.await().until(() -> held.size() == REQUESTS);
    String shortWait = " /v1/buckets/b/keys/k?timeout=100ms";
    timesOutInTheQueue(TestHttpServer.request("GET" + shortWait, ""));
    timesOutInTheQueue(TestHttpServer.request("PUT" + shortWait, "x"));
    // The 429 arrives although no body was sent.
    timesOutInTheQueue(TestHttpServer.request("PUT" + shortWait, "", "Content-Length: 90000"));
    assertThat(http.send("GET /health/live").status()).isEqualTo(200);
    assertThat(http.send("GET /health/ready").status()).isEqualTo(200);
    release();
    for (RawConnection connection : waiting) {
      assertThat(connection.read().status()).isEqualTo(404);
      connection.close();
    }
    http.backend.script = null;
    assertThat(http.send("GET /v1/buckets/b/keys/k").status()).isEqualTo(404);
    assertThat(http.admission.usedSlots()).isZero();
  }

  @Test
  void quietTenantIsServedWhileAnotherTenantsRequestsAreQueued() throws Exception {
    Queue<AdmissionQueue.Slot> greedy = new ConcurrentLinkedQueue<>();
    Stream.generate(() -> TestAdmission.occupy(http.admission)).limit(100).forEach(greedy::add);
    String patientGet = TestHttpServer.request("GET /v1/buckets/b/keys/k?timeout=60s", "");
    try (RawConnection quiet = http.connect().send(patientGet)) {
      Awaitility.await().until(() -> http.admission.queued() == 100 - REQUESTS + 1);
      greedy.remove().leave();
      assertThat(quiet.read().status()).isEqualTo(404);
    }
    greedy.forEach(AdmissionQueue.Slot::leave);
  }

  @Test
  void queuedRequestRunsOnlyIfItsClientIsStillWaiting() throws Exception {
    List<AdmissionQueue.Slot> running =
        Stream.generate(() -> TestAdmission.occupy(http.admission)).limit(REQUESTS).toList();
    String patientGet = TestHttpServer.request("GET /v1/buckets/b/keys/k?timeout=60s", "");
    try (RawConnection staying = http.connect().send(patientGet)) {
      RawConnection leaving = http.connect().send(patientGet);
      Awaitility.await().until(() -> http.admission.queued() == 2);
      leaving.close();
      Awaitility.await().until(() -> http.admission.queued() == 1);
      running.forEach(AdmissionQueue.Slot::leave);
      assertThat(staying.read().status()).isEqualTo(404);
    }
    assertThat(http.backend.requests).hasSize(1);
  }

  @Test
  void timeInTheQueueCountsTowardsTheTimeout() throws Exception {
    List<AdmissionQueue.Slot> running =
        Stream.generate(() -> TestAdmission.occupy(http.admission)).limit(REQUESTS).toList();
    long arrivalNanos = http.nanos();
    String patientGet = TestHttpServer.request("GET /v1/buckets/b/keys/k?timeout=60s", "");
    try (RawConnection queued = http.connect().send(patientGet)) {
      Awaitility.await().until(() -> http.admission.queued() == 1);
      http.advance(Duration.ofSeconds(20));
      running.forEach(AdmissionQueue.Slot::leave);
      assertThat(queued.read().status()).isEqualTo(404);
    }
    assertThat(http.backend.scope.startNanos()).hasValue(arrivalNanos);
  }

  @Test
  void busyNodeNeverRunsTheBodyOfAnAmbiguousRequest() throws Exception {
    List<AdmissionQueue.Slot> running =
        Stream.generate(() -> TestAdmission.occupy(http.admission)).limit(REQUESTS).toList();
    String hidden = TestHttpServer.request("DELETE /v1/buckets/b/keys/k", "");
    try (RawConnection client = http.connect()) {
      client.send(
          TestHttpServer.request(
              "PUT /v1/buckets/b/keys/k?timeout=100ms",
              "",
              "X: y\rContent-Length: " + hidden.length()));
      RawConnection.Response response = client.read();
      assertThat(response.status()).isEqualTo(400);
      assertThat(response.header("connection")).isEqualTo("close");
      running.forEach(AdmissionQueue.Slot::leave);
      assertThat(client.send(hidden).readToEnd()).doesNotContain("HTTP/1.1");
    }
    assertThat(http.backend.requests).isEmpty();
  }

  @Test
  void writeThatMayHaveWaitedOutItsTimeoutInAPauseIsRefused() throws Exception {
    http.unseen = Duration.ofSeconds(6);
    isOverloaded(http.sendWithBody("PUT /v1/buckets/b/keys/k?timeout=2s", "old"));
    assertThat(http.backend.requests).isEmpty();
    assertThat(http.sendWithBody("PUT /v1/buckets/b/keys/k?timeout=9s", "patient").status())
        .isEqualTo(204);
    assertThat(http.backend.scope.startNanos()).hasValue(http.nanos() - http.unseen.toNanos());
  }

  @ParameterizedTest
  @CsvSource({"/v1/buckets", "/v1/buckets/b/keys"})
  void listingGetsOnlyTheRemainderOfItsTimeout(String path) throws Exception {
    http.unseen = Duration.ofSeconds(20);
    assertThat(http.send("GET " + path + "?timeout=60s").status()).isEqualTo(200);
    assertThat(http.backend.lists.remove().timeout()).isLessThanOrEqualTo(Duration.ofSeconds(40));
  }

  @ParameterizedTest
  @CsvSource({"0, 204", "6, 429"})
  void timeoutOfAnUploadCountsFromWhenItsLastByteMayHaveArrived(int pauseSeconds, int status)
      throws Exception {
    try (RawConnection upload = http.connect()) {
      upload.send(
          TestHttpServer.request("PUT /v1/buckets/b/keys/k?timeout=2s", "", "Content-Length: 2")
              + "a");
      Awaitility.await().until(() -> http.server.bodyBytes() > 0);
      http.advance(Duration.ofSeconds(6));
      http.unseen = Duration.ofSeconds(pauseSeconds);
      assertThat(upload.send("b").read().status()).isEqualTo(status);
    }
  }

  @Test
  void uploadThatEndsWhileAllSlotsAreInUseWaitsForOne() throws Exception {
    try (RawConnection upload = http.connect()) {
      upload.send(
          TestHttpServer.request("PUT /v1/buckets/b/keys/k?timeout=60s", "", "Content-Length: 2"));
      upload.send("a");
      Awaitility.await().until(() -> http.server.open() == 1 && http.admission.usedSlots() == 0);
      List<AdmissionQueue.Slot> running =
          Stream.generate(() -> TestAdmission.occupy(http.admission)).limit(REQUESTS).toList();
      upload.send("b");
      Awaitility.await().until(() -> http.admission.queued() == 1);
      assertThat(http.backend.requests).isEmpty();
      running.forEach(AdmissionQueue.Slot::leave);
      assertThat(upload.read().status()).isEqualTo(204);
    }
    assertThat(http.admission.usedSlots()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, Integer.MAX_VALUE})
  void batchRunsOnlyAsManyOperationsAtOnceAsTheSlotsAndThePaceAllow(int pace) throws Exception {
    http.backend.bulkConcurrency = pace;
    int allowed = Math.min(pace, REQUESTS);
    http.backend.script = this::hold;
    String body =
        IntStream.range(0, 3 * REQUESTS)
            .mapToObj(key -> "{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"" + key + "\"}")
            .collect(Collectors.joining(",", "{\"operations\":[", "]}"));
    try (RawConnection batch = http.connect()) {
      batch.send(
          TestHttpServer.request(
                  "POST /v1/batch?timeout=60s",
                  "",
                  "Content-Type: application/json",
                  "Content-Length: " + body.length())
              + body);
      Awaitility.await().until(() -> held.size() >= allowed);
      assertThat(http.admission.usedSlots()).isEqualTo(allowed);
      assertThat(http.backend.scope.isBulk()).isTrue();
      http.backend.script = null;
      release();
      RawConnection.Response response = batch.read();
      assertThat(response.status()).isEqualTo(200);
      assertThat(response.text()).doesNotContain("overloaded");
    }
    assertThat(http.backend.requests).hasSize(3 * REQUESTS);
    assertThat(http.admission.usedSlots()).isZero();
  }

  @Test
  void bodyWaitsForMemoryUntilAStalledUploadIsDisconnected() throws Exception {
    int size = 1 << 20;
    TestHttpServer large =
        TestHttpServer.withMemory(TestHttpServer.options().maxValueBytes(size).build(), 8 << 20);
    large.accounts.requests().newPermit(CLIENT).adjust(large.accounts.requests().capacity());
    String head = TestHttpServer.request(PUT, "", "Content-Length: " + size);
    try (RawConnection stalled = large.connect();
        RawConnection waiting = large.connect()) {
      stalled.send(head).send(new byte[size - 1]);
      Awaitility.await().until(() -> large.server.bodyBytes() == size);
      assertThat(large.sendWithBody(PUT, "x").status()).isEqualTo(204);

      waiting.send(head).send(new byte[size]);
      Awaitility.await().until(() -> large.accounts.requests().waiting() == 1);
      assertThat(large.advanceUntilResponse(waiting).status()).isEqualTo(204);

      Awaitility.await().until(() -> large.server.bodyBytes() == 0);
    }
    large.afterAll(null);
  }

  @Test
  void unfinishedUploadsThatFitHoldUpNoOtherUploadAndAreNotDisconnected() throws Exception {
    int size = 1 << 20;
    TestHttpServer large =
        TestHttpServer.withMemory(TestHttpServer.options().maxValueBytes(size).build(), 8 << 20);
    String head = TestHttpServer.request(PUT, "", "Content-Length: " + size);
    List<RawConnection> slow = new ArrayList<>();
    for (int i = 0; i < 11; i++) {
      slow.add(large.connect().send(head).send(new byte[size / 2]));
    }
    Awaitility.await().until(() -> large.server.bodyBytes() == 11L * size);

    assertThat(large.sendWithBody(PUT, "x".repeat(300_000)).status()).isEqualTo(204);

    assertThat(large.accounts.requests().contention().shortages()).isZero();
    for (RawConnection upload : slow) {
      assertThat(upload.send(new byte[size / 2]).read().status()).isEqualTo(204);
      upload.close();
    }
    large.afterAll(null);
  }

  @Test
  void largeWriteAndReadSucceedWhileAnotherTenantFillsTheAccounts() throws Exception {
    TestHttpServer large =
        TestHttpServer.withMemory(TestHttpServer.options().maxValueBytes(1 << 20).build(), 4 << 20);
    Tenant greedy = new Tenant("greedy");
    Permit greedyReplies = large.accounts.replies().newPermit(greedy);
    Permit greedyRequests = large.accounts.requests().newPermit(greedy);
    greedyRequests.adjust(greedyRequests.account().capacity());
    String value = "x".repeat(300_000);

    assertThat(large.sendWithBody(PUT, value).status()).isEqualTo(204);
    greedyRequests.release();
    greedyReplies.adjust(2 * greedyReplies.account().capacity());
    assertThat(large.send("GET /v1/buckets/b/keys/k").text()).isEqualTo(value);
    assertThat(large.sendWithBody(PUT + "?return=body", value).text()).isEqualTo(value);
    large.afterAll(null);
  }

  @Test
  void requestThatDeclaresAContentLengthButSendsNoBodyReservesNoMemory() throws Exception {
    String path = "PUT /v1/buckets/b/keys/k?timeout=60s";
    String head = TestHttpServer.request(path, "", "Content-Length: " + TestHttpServer.MAX_VALUE);
    List<RawConnection> announced = new ArrayList<>();
    for (int i = 0; i < 100; i++) { // more than the limit on concurrent requests
      announced.add(http.connect().send(head));
    }
    Awaitility.await()
        .until(() ->
            http.server.open() == announced.size()
                && http.admission.queued() + http.admission.usedSlots() == 0);
    byte[] value = new byte[TestHttpServer.MAX_VALUE];
    try (RawConnection other = http.connect()) {
      assertThat(other.send(head).send(value).read().status()).isEqualTo(204);
    }
    for (RawConnection connection : announced) {
      connection.close();
    }
  }

  @Test
  void partiallyReceivedHttpChunkCountsAgainstTheMemoryLimit() throws Exception {
    int size = 16 * 1024 * 1024;
    TestHttpServer large =
        TestHttpServer.withMemory(TestHttpServer.options().maxValueBytes(size).build(), 20_000_000);
    String put = "PUT /v1/buckets/b/keys/k";
    try (RawConnection slow = large.connect()) {
      slow.send(TestHttpServer.request(put, "", "Transfer-Encoding: chunked"));
      slow.send(Integer.toHexString(size) + "\r\n").send(new byte[size - 1]);
      Awaitility.await().until(() -> large.server.bodyBytes() > 15_000_000);
      assertThat(large.accounts.requests().used()).isGreaterThan(15_000_000);
      assertThat(slow.send("x\r\n0\r\n\r\n").read().status()).isEqualTo(204);
    }
    Awaitility.await().until(() -> large.server.bodyBytes() == 0);
    large.afterAll(null);
  }

  @Test
  void responsesToWritesOverdrawTheAccountOnlyAsFarAsTheyLeaveRoomForOthers() throws Exception {
    String put = "PUT /v1/buckets/b/keys/k";
    String value = "x".repeat(LargeResponses.CHUNK_BYTES + 1);
    TestHttpServer large =
        TestHttpServer.withMemory(TestHttpServer.options().maxValueBytes(1 << 20).build(), 4 << 20);
    Permit unread = large.accounts.replies().newPermit(CLIENT);
    unread.adjust(6 << 20); // The pool has 10 MiB.
    assertThat(large.sendWithBody(put + "?return=body", value).text()).isEqualTo(value);

    unread.adjust(1 << 20);
    RawConnection.Response dropped = large.sendWithBody(put + "?return=body", value);
    assertThat(dropped.status()).isEqualTo(503);
    assertThat(dropped.text()).contains("quorum-not-met", "may have been done");
    assertThat(large.accounts.replies().contention().shortages())
        .as("makes slow clients yield")
        .isPositive();
    assertThat(large.sendWithBody(put, value).status()).isEqualTo(204);
    large.afterAll(null);
  }

  @Test
  void unreadResponsesCountAgainstTheMemoryLimit() throws Exception {
    int size = 16 * 1024 * 1024;
    TestHttpServer large =
        TestHttpServer.withMemory(TestHttpServer.options().maxValueBytes(size).build(), 20_000_000);
    large.backend.script =
        request -> CompletableFuture.completedFuture(FakeStore.valueOf(new byte[size]));
    try (RawConnection slow = large.connect()) {
      slow.send(GET);
      Awaitility.await().until(() -> large.server.bodyBytes() == size);
      isOverloaded(large.send("GET /v1/buckets/b/keys/k"));
      assertThat(large.send("HEAD /v1/buckets/b/keys/k").status()).isEqualTo(200);
      RawConnection.Response response = slow.read();
      assertThat(response.status()).isEqualTo(200);
      assertThat(response.body()).hasSize(size);
      Awaitility.await().until(() -> large.server.bodyBytes() == 0);
      slow.send(GET);
      Awaitility.await().until(() -> large.server.bodyBytes() == size);
    }
    Awaitility.await().until(() -> large.server.bodyBytes() == 0);
    large.afterAll(null);
  }
}
