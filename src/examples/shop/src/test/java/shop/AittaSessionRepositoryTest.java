package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.client.AittaClient;
import aitta.client.BucketChange;
import aitta.client.ReadResult;
import aitta.client.StoredVersion;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.client.error.RefusedException;
import aitta.core.model.Key;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import shop.AittaSessionRepository.AittaSession;

/** Two requests are parallel if both load the session before either saves it. */
class AittaSessionRepositoryTest {
  private static final Duration WAIT = Duration.ofMinutes(2);
  private static final Duration IDLE = Duration.ofHours(1);
  private static final Duration LIFETIME = Duration.ofHours(12);

  private static ThrowawayCluster cluster;
  private static AittaClient client;

  private final String bucket = "sessions-" + UUID.randomUUID();
  private final AittaSessionRepository sessions = serverWithClockAheadBy(Duration.ZERO);

  record Address(String town) {}

  @BeforeAll
  static void startNode(@TempDir Path folder) throws Exception {
    cluster = new ThrowawayCluster(folder, 1);
    client = AittaClient.builder().node(cluster.urls.get(0)).deadline(WAIT).build();
  }

  @AfterAll
  static void stopNode() {
    if (cluster != null) {
      client.close();
      cluster.close();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"siblings", "latest", "strong"})
  void logoutWinsAgainstRequestsThatSaveAfterIt(String kind) {
    String property = kind.equals("strong") ? "consistency" : "conflicts";
    client.buckets().change(bucket, BucketChange.nothing().with(property, kind));
    String id = logIn();
    AittaSession slow = load(id);
    AittaSession slower = load(id);
    slower.setAttribute("language", "fi");

    sessions.deleteById(id);
    assertThat(client.get(key(id)).values()).isEmpty();
    for (AittaSession request : List.of(slow, slower)) {
      sessions.save(request);
      assertThat(client.get(key(id)).values()).isNotEmpty();
      assertThat(sessions.findById(id)).isNull();
    }
  }

  @Test
  void logoutWinsAtTheSiblingLimit() {
    String id = logIn();
    AittaSession slow = load(id);
    Value stored = stored(id);
    fillWithSiblings(id, stored);
    sessions.deleteById(id);
    fillWithSiblings(id, stored);
    sessions.save(slow);
    assertThat(sessions.findById(id)).isNull();
  }

  @ParameterizedTest
  @ValueSource(ints = {-11, 11})
  void markerOutlivesARefreshByAServerWithAWrongClock(int hours) {
    AittaSessionRepository skewed = serverWithClockAheadBy(Duration.ofHours(hours));
    String id = logIn();
    AittaSession slow = skewed.findById(id);
    slow.setMaxInactiveInterval(Duration.ZERO);
    sessions.deleteById(id);
    skewed.save(slow);
    assertThat(skewed.findById(id)).isNull();
    assertThat(expiry(Key.of(bucket, "logout:" + id))).isAfter(expiry(key(id)));
  }

  @Test
  void parallelRequestsKeepEachOthersAttributes() {
    String id = logIn();
    AittaSession first = load(id);
    AittaSession second = load(id);
    AittaSession reader = load(id);
    first.setAttribute("user", "Anna");
    second.setAttribute("address", new Address("Oulu"));
    List.of(first, second, reader).forEach(sessions::save);
    assertThat(load(id).<String>getAttribute("user")).isEqualTo("Anna");
    assertThat(load(id).<Address>getAttribute("address")).isEqualTo(new Address("Oulu"));
  }

  @Test
  void removedAttributeStaysRemovedUntilALaterRequestSetsIt() {
    String id = logIn();
    request(id, session -> session.setAttribute("coupon", "rye"));
    AittaSession reader = load(id);
    AittaSession writer = load(id);
    writer.setAttribute("coupon", "oats");
    request(id, session -> session.removeAttribute("coupon"));
    List.of(reader, writer).forEach(sessions::save);
    assertThat(load(id).getAttributeNames()).containsExactly("user");

    request(id, session -> session.setAttribute("coupon", "flax"));
    assertThat(load(id).<String>getAttribute("coupon")).isEqualTo("flax");
  }

  /** Restores the session in between, so that neither request sees the other's write. */
  @Test
  void siblingsFromBothSidesOfAPartitionAreMerged() {
    String id = logIn();
    request(id, session -> session.setAttribute("coupon", "rye"));
    Value before = stored(id);
    request(id, session -> session.removeAttribute("coupon"));
    Value otherSide = stored(id);
    client.put(key(id), before);
    request(id, session -> session.setAttribute("language", "fi"));
    client.put(key(id), otherSide, WriteOptions.DEFAULT.beside());
    assertThat(load(id).getAttributeNames()).containsExactlyInAnyOrder("user", "language");
  }

  @Test
  void expiredSiblingDoesNotEndALiveSession() {
    String id = logIn();
    client.put(key(id), stored(id), WriteOptions.DEFAULT.beside().ttl(Duration.ofSeconds(1)));
    await()
        .atMost(WAIT)
        .until(() ->
            client.get(key(id)) instanceof ReadResult.Siblings siblings
                && siblings.versions().stream().anyMatch(StoredVersion::isDeleted));
    request(id, session -> assertThat(session.<String>getAttribute("user")).isEqualTo("anna"));
    assertThat(client.get(key(id))).isInstanceOf(ReadResult.Found.class);
  }

  @Test
  void changeOfIdEndsTheOldIdDespiteParallelRequests() {
    String id = logIn();
    AittaSession slow = load(id);
    List<AittaSession> logins = List.of(load(id), load(id));
    logins.forEach(AittaSession::changeSessionId);
    logins.forEach(sessions::save);
    sessions.save(slow);
    assertThat(sessions.findById(id)).isNull();
    for (AittaSession login : logins) {
      assertThat(load(login.getId()).<String>getAttribute("user")).isEqualTo("anna");
    }
  }

  @Test
  void logoutAfterAnUnsavedChangeOfIdAlsoEndsTheOldId() {
    String id = logIn();
    sessions.deleteById(load(id).changeSessionId());
    assertThat(sessions.findById(id)).isNull();
  }

  @Test
  void requestThatChangesNothingRenewsTheExpiry() {
    String id = logIn();
    client.put(key(id), stored(id), WriteOptions.DEFAULT.ttl(IDLE.dividedBy(2)));
    request(id, session -> {});
    assertThat(timeLeft(id)).isCloseTo(IDLE, WAIT);
  }

  @Test
  void idleSessionExpires() {
    String id = logIn();
    request(id, session -> session.setMaxInactiveInterval(Duration.ofSeconds(1)));
    await().atMost(WAIT).until(() -> sessions.findById(id) == null);
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 0, 1_000_000})
  void longerIdleTimeoutSurvivesAParallelRequestButEndsWithTheLifetime(int seconds) {
    String id = logIn();
    AittaSession slow = load(id);
    request(id, session -> session.setMaxInactiveInterval(Duration.ofSeconds(seconds)));
    sessions.save(slow);
    assertThat(timeLeft(id)).isCloseTo(LIFETIME, WAIT);
    assertThat(serverWithClockAheadBy(LIFETIME.plus(WAIT)).findById(id)).isNull();
  }

  @Test
  void bucketThatDropsConcurrentWritesIsRefused() {
    client.buckets().change(bucket, BucketChange.nothing().latestWins());
    assertThatThrownBy(() -> serverWithClockAheadBy(Duration.ZERO))
        .hasMessageContaining("set conflicts=siblings");
  }

  @Test
  void unlistedClassIsNeitherStoredNorInstantiated() {
    String id = logIn();
    assertThatThrownBy(() -> load(id).setAttribute("text", new StringBuilder()))
        .hasMessageContaining("cannot hold a java.lang.StringBuilder");
    String forged = stored(id).asText().replace("java.lang.String", "java.lang.StringBuilder");
    client.put(key(id), Value.text(forged));
    assertThatThrownBy(() -> load(id).getAttribute("user"))
        .hasMessageContaining("cannot hold a java.lang.StringBuilder");
  }

  @Test
  void forgedIdIsNoSession() {
    assertThat(sessions.findById(UUID.randomUUID().toString())).isNull();
    assertThat(sessions.findById("a".repeat(2000))).isNull();
  }

  private AittaSessionRepository serverWithClockAheadBy(Duration skew) {
    return new AittaSessionRepository(
        client.buckets(),
        () -> client,
        new AittaSessionRepository.Settings(bucket, IDLE, LIFETIME),
        Set.of(String.class, Address.class),
        Clock.offset(Clock.systemUTC(), skew));
  }

  private String logIn() {
    AittaSession session = sessions.createSession();
    session.setAttribute("user", "anna");
    sessions.save(session);
    return session.getId();
  }

  /** Begins a request, as the filter of Spring Session does. */
  private AittaSession load(String id) {
    AittaSession session = sessions.findById(id);
    session.setLastAccessedTime(Instant.now());
    return session;
  }

  private void request(String id, Consumer<AittaSession> controller) {
    AittaSession session = load(id);
    controller.accept(session);
    sessions.save(session);
  }

  private void fillWithSiblings(String id, Value value) {
    assertThatThrownBy(
            () -> {
              for (int i = 0; i <= 100; i++) {
                client.put(key(id), value, WriteOptions.DEFAULT.beside());
              }
            })
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("siblings");
  }

  private Key key(String id) {
    return Key.of(bucket, "session:" + id);
  }

  private Value stored(String id) {
    return client.get(key(id)).single().orElseThrow();
  }

  private Instant expiry(Key key) {
    return ((ReadResult.Found) client.get(key)).version().expires();
  }

  private Duration timeLeft(String id) {
    return Duration.between(Instant.now(), expiry(key(id)));
  }
}
