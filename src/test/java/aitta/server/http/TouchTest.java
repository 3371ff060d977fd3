package aitta.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.PartPage;
import aitta.core.quorum.Request;
import aitta.core.version.Precondition;
import aitta.core.version.Related;
import aitta.core.version.Siblings;
import aitta.server.replica.Writes;
import aitta.server.settings.BucketSamples;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests of new times to live for stored values. */
class TouchTest {
  private static final String KEY = "/v1/buckets/b/keys/k";
  private static final String TOUCH = "POST " + KEY + "/touch";

  @RegisterExtension static final RunningEdge edge = RunningEdge.start();

  private static Instant expiry() throws Exception {
    String text = edge.ask("GET " + KEY).header("aitta-expires");
    return ZonedDateTime.parse(text, DateTimeFormatter.RFC_1123_DATE_TIME).toInstant();
  }

  @Test
  void keepsTheValueAndItsTypeAndMovesTheExpiry() throws Exception {
    edge.askWithBody("PUT " + KEY + "?ttl=5s", "v", "Content-Type: a/b", "Content-Encoding: br");
    RawConnection.Answer touched = edge.ask(TOUCH + "?ttl=1h&timeout=5s");
    assertThat(touched.status()).isEqualTo(204);
    assertThat(touched.header("aitta-context")).isNotEmpty();
    RawConnection.Answer now = edge.ask("GET " + KEY);
    assertThat(now.text()).isEqualTo("v");
    assertThat(now.header("content-type")).isEqualTo("a/b");
    assertThat(now.header("content-encoding")).isEqualTo("br");
    assertThat(now.header("etag")).isEqualTo(touched.header("etag"));
    assertThat(expiry()).isAfter(Instant.now().plus(Duration.ofMinutes(59)));
    edge.ask(TOUCH + "?ttl=1m");
    assertThat(expiry()).isBefore(Instant.now().plus(Duration.ofMinutes(2)));
  }

  @Test
  void retriesWhenAnotherWriteWon() throws Exception {
    edge.askWithBody("PUT " + KEY, "old");
    AtomicInteger writes = new AtomicInteger();
    edge.backend.script =
        request -> {
          if (request instanceof Request.Write write && writes.incrementAndGet() == 1) {
            assertThat(write.precondition()).isInstanceOf(Precondition.Matches.class);
            edge.backend.done(overwrite("new"));
          }
          return CompletableFuture.completedFuture(edge.backend.done(request));
        };
    assertThat(edge.ask(TOUCH + "?ttl=1h").status()).isEqualTo(204);
    assertThat(writes).hasValue(2);
    assertThat(edge.ask("GET " + KEY).text()).isEqualTo("new");
    assertThat(expiry()).isAfter(Instant.now());
  }

  @Test
  void givesUpWhenOtherWritesKeepWinning() throws Exception {
    edge.askWithBody("PUT " + KEY, "old");
    edge.backend.script =
        request -> {
          if (request instanceof Request.Write) {
            edge.backend.done(overwrite("again"));
          }
          return CompletableFuture.completedFuture(edge.backend.done(request));
        };
    assertThat(edge.ask(TOUCH + "?ttl=1h").status()).isEqualTo(429);
  }

  private static Request.Write overwrite(String value) {
    return new Request.Write(
        Key.of("b", "k"),
        new Request.Content(value.getBytes(), "a/b", "", 0),
        Request.Supersedes.AllKnown.INSTANCE,
        null,
        ConsistencyLevel.QUORUM,
        false,
        false,
        Duration.ofSeconds(1));
  }

  @Test
  void needsOneLiveVersion() throws Exception {
    RawConnection.Answer nothing = edge.ask(TOUCH + "?ttl=1h");
    assertThat(nothing.status()).isEqualTo(404);
    assertThat(nothing.header("aitta-context")).isNotEmpty();
    edge.askWithBody("PUT " + KEY, "one");
    edge.askWithBody("PUT " + KEY, "two", "Aitta-Context: none");
    RawConnection.Answer several = edge.ask(TOUCH + "?ttl=1h");
    assertThat(several.status()).isEqualTo(409);
    assertThat(several.text()).contains("/problems/too-many-siblings");
    edge.ask("DELETE " + KEY);
    assertThat(edge.ask(TOUCH + "?ttl=1h").status()).isEqualTo(404);
  }

  /** One owner has missed that the object has ended, and a quorum has no field of it. */
  @Test
  void doesNotBringBackFieldsOfWhichOnlyOneOwnerSpeaks() throws Exception {
    edge.backend.script =
        request ->
            CompletableFuture.completedFuture(
                request instanceof Request.Read
                    ? new Outcome.ReadDone(Siblings.EMPTY, 2, 3, true)
                    : new Outcome.PartsRead(new PartPage(List.of(), new byte[0]), 2, 3));
    assertThat(edge.ask(TOUCH + "?ttl=1h").status()).isEqualTo(404);
    assertThat(edge.backend.requests).noneMatch(Request.Write.class::isInstance);
  }

  /** A weaker read could miss a key that is there. */
  @Test
  void asksAMajorityWhateverTheBucketSays() throws Exception {
    edge.backend.properties.put(
        "b", BucketSamples.of(ConsistencyLevel.ONE, ConsistencyLevel.QUORUM, false, false, null));
    assertThat(edge.ask(TOUCH + "?ttl=1h").status()).isEqualTo(404);
    Request.Read read = (Request.Read) edge.backend.requests.peek();
    assertThat(read.r()).isEqualTo(ConsistencyLevel.QUORUM);
    assertThat(read.strict()).isTrue();
  }

  @Test
  void usesTheBucketsTimeToLiveByDefault() throws Exception {
    edge.askWithBody("PUT " + KEY, "v");
    assertThat(edge.ask(TOUCH).text()).contains("'ttl' is missing");
    edge.backend.properties.put(
        "b",
        BucketSamples.of(
            ConsistencyLevel.QUORUM, ConsistencyLevel.QUORUM, false, false, Duration.ofHours(2)));
    assertThat(edge.ask(TOUCH).status()).isEqualTo(204);
    assertThat(expiry()).isAfter(Instant.now().plus(Duration.ofMinutes(119)));
  }

  @Test
  void refusesInvalidParametersAndConditions() throws Exception {
    edge.askWithBody("PUT " + KEY, "v");
    for (String query : new String[] {"?ttl=0s", "?ttl=x", "?ttl=1h&w=1", "?ttl=1h&timeout=2m"}) {
      assertThat(edge.ask(TOUCH + query).status()).as(query).isEqualTo(400);
    }
    assertThat(edge.ask(TOUCH + "?ttl=1h", "If-Match: *").status()).isEqualTo(400);
    assertThat(edge.ask("GET " + KEY + "/touch").status()).isEqualTo(405);
    assertThat(edge.ask("POST /v1/buckets/b/keys//touch?ttl=1h").status()).isEqualTo(400);
    edge.backend.script =
        request -> CompletableFuture.completedFuture(new Outcome.QuorumNotMet(2, 1, "few"));
    assertThat(edge.ask(TOUCH + "?ttl=1h").status()).isEqualTo(503);
  }

  @Test
  void keyNamedTouchIsAnOrdinaryKey() throws Exception {
    assertThat(edge.askWithBody("POST /v1/buckets/b/keys/touch", "v").status()).isEqualTo(204);
    assertThat(edge.askWithBody("PUT /v1/buckets/b/keys/k%2Ftouch", "w").status()).isEqualTo(204);
    assertThat(edge.backend.state).containsOnlyKeys(Key.of("b", "touch"), Key.of("b", "k/touch"));
  }

  /** A value and a field began at once; the leader finds the field newer. */
  @Test
  void writesNoValueOverFields() throws Exception {
    Siblings value = Writes.set(1L << 40, 1, "v");
    Siblings field = Writes.set(1L << 41, 2, "f");
    Siblings judged = value.with(Related.toFields(field.context(), field.versions().get(0)));
    edge.backend.script =
        request ->
            CompletableFuture.completedFuture(
                request instanceof Request.Write write
                    ? write.precondition() == null
                        ? edge.backend.done(overwrite("anything"))
                        : new Outcome.PreconditionFailed(judged)
                    : new Outcome.ReadDone(value, 2, 3, true));
    assertThat(edge.ask(TOUCH + "?ttl=1h").status()).isEqualTo(204);
    Request.Write last = (Request.Write) List.copyOf(edge.backend.requests).get(2);
    assertThat(last.givesTimeToLive()).isTrue();
    assertThat(last.replacesAll()).isFalse();
  }
}
