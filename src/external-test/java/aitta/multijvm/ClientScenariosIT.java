package aitta.multijvm;

import static aitta.multijvm.ClientDriver.Op.ADD_ITEM;
import static aitta.multijvm.ClientDriver.Op.COMPARE_AND_INCREMENT;
import static aitta.multijvm.ClientDriver.Op.DELETE;
import static aitta.multijvm.ClientDriver.Op.GET;
import static aitta.multijvm.ClientDriver.Op.INCREMENT;
import static aitta.multijvm.ClientDriver.Op.INCREMENT_IN_BATCH;
import static aitta.multijvm.ClientDriver.Op.LIST;
import static aitta.multijvm.ClientDriver.Op.PUT;
import static aitta.multijvm.ClientDriver.Op.PUT_IN_BATCH;
import static aitta.multijvm.ClientDriver.Op.WATCH;
import static aitta.multijvm.ClientDriver.Op.WATCHED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.ResponseLosingProxy;
import aitta.cluster.SecureNodes;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.cluster.Workers;
import aitta.core.model.Key;
import aitta.multijvm.ClientDriver.Language;
import aitta.multijvm.ClientDriver.Request;
import aitta.multijvm.ClientDriver.Response;
import aitta.multijvm.ClientDriver.Settings;
import aitta.server.support.security.TestAuthority;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Runs each scenario with the Java, Python and JavaScript clients at the same time, against three
 * nodes that require a token and TLS.
 *
 * <p>Attempts have the clients' default time limits, because a failover depends on them. Calls have
 * a deadline that they cannot reach, so a slow machine causes only more retries.
 */
@AcceptanceTest
@Tag("external")
class ClientScenariosIT {
  private static final int LANGUAGES = Language.values().length;
  private static final int CALLERS = 3 * LANGUAGES;
  private static final String STRONG = "scenarios-strong";

  /** The deadline of calls that cannot succeed. */
  private static final Duration SHORT = Duration.ofSeconds(1);

  @TempDir static Path folder;
  private static SecureNodes nodes;
  private static AittaClient admin;
  private static Settings settings;

  private final String bucket = Paths.fresh("scenarios");
  private final List<ClientDriver> opened = new ArrayList<>();

  @BeforeAll
  static void start() {
    String adminToken = token("ops", "admin");
    String writerToken = token("shop", "writer");
    TestCluster cluster =
        TestCluster.of("client-scenarios", 3)
            .with("AITTA_DRAIN_TIME", "3s")
            .config("aitta.request.timeout = 2s");
    nodes = new SecureNodes(cluster, folder, folder.resolve("tokens"));
    List<String> urls = IntStream.range(0, 3).mapToObj(nodes::url).toList();
    settings = new Settings(urls, writerToken, nodes.authority.authorities(), TestLimits.WAIT);
    admin = nodes.client(adminToken);
    admin.buckets().createStrong(STRONG);
  }

  @AfterEach
  void closeClients() {
    opened.forEach(ClientDriver::close);
  }

  @AfterAll
  static void stop() {
    if (admin != null) {
      admin.close();
    }
    if (nodes != null) {
      nodes.close();
    }
  }

  /** Each fault hits another node. */
  enum Fault {
    FROZEN(TestNode::pause, TestNode::resume),
    KILLED(TestNode::kill, TestNode::start),
    DRAINED(TestNode::term, TestNode::start);

    private final Consumer<TestNode> inject;
    private final Consumer<TestNode> repair;

    Fault(Consumer<TestNode> inject, Consumer<TestNode> repair) {
      this.inject = inject;
      this.repair = repair;
    }
  }

  @ParameterizedTest
  @EnumSource
  void callersContinueAndLoseNothingWhileANodeIs(Fault fault) throws IOException {
    TestNode node = nodes.cluster.node(fault.ordinal());
    List<ClientDriver> clients = connect(settings);
    List<CompletableFuture<Response>> feeds =
        clients.stream().map(client -> client.start(Request.of(WATCH, bucket))).toList();
    Shop shop = new Shop();
    await().until(() -> admin.cluster().okToStop(node.id()).ok());

    try (Workers.Running<Void> callers =
        Workers.start(CALLERS, caller -> shop.run(clients.get(caller % LANGUAGES), caller))) {
      shop.awaitRounds(2, callers);
      fault.inject.accept(node);
      try {
        shop.awaitRounds(5, callers);
        shop.isOpen = false;
        callers.join();
        List<String> onlyThatNode = List.of(nodes.url(fault.ordinal()));
        assertAllFail(
            new Settings(onlyThatNode, settings.token(), settings.authorities(), SHORT),
            Request.of(GET, shop.cart),
            "NoAnswer");
      } finally {
        fault.repair.accept(node);
        await()
            .ignoreExceptionsInstanceOf(IOException.class)
            .until(() -> nodes.ask(node, "GET /health/serving", null).startsWith("HTTP/1.1 200"));
      }
    }

    inEachLanguage(clients, (language, client) -> shop.verify(client));
    inEachLanguage(
        clients,
        (language, client) ->
            await()
                .failFast(() -> assertThat(feeds.get(language.ordinal())).isNotDone())
                .untilAsserted(() ->
                    assertThat(client.call(Request.of(WATCHED, bucket)).values())
                        .containsAll(shop.items)));
  }

  /** A cart and three counters that the callers of all languages share. */
  private final class Shop {
    final Key cart = Key.of(bucket, "cart");
    final Set<String> items = ConcurrentHashMap.newKeySet();
    final Counter exact = new Counter();
    final Counter plain = new Counter();
    final Counter compared = new Counter();
    final AtomicIntegerArray rounds = new AtomicIntegerArray(CALLERS);
    volatile boolean isOpen = true;

    Void run(ClientDriver client, int caller) {
      while (isOpen) {
        String item =
            Language.values()[caller % LANGUAGES] + "-" + caller + "-" + rounds.get(caller);
        client.call(Request.of(PUT, Key.of(bucket, item), item));
        client.call(Request.of(ADD_ITEM, cart, item));
        items.add(item);
        exact.record(client.call(Request.of(INCREMENT, exact.key).withIdempotencyKey()));
        plain.record(client.attempt(Request.of(INCREMENT, plain.key)));
        compared.record(client.attempt(Request.of(COMPARE_AND_INCREMENT, compared.key)));
        rounds.incrementAndGet(caller);
        Workers.think(Duration.ofMillis(200));
      }
      return null;
    }

    /** Waits until every caller has completed this many further rounds. */
    void awaitRounds(int count, Workers.Running<Void> callers) {
      int[] before = IntStream.range(0, CALLERS).map(rounds::get).toArray();
      await("every caller to make progress")
          .failFast(callers::isDone)
          .until(
              () -> IntStream.range(0, CALLERS).allMatch(i -> rounds.get(i) >= before[i] + count));
    }

    void verify(ClientDriver client) {
      List<String> carts = client.call(Request.of(GET, cart)).values();
      assertThat(Set.copyOf(List.of(String.join(",", carts).split(",")))).isEqualTo(items);
      Stream.of(exact, plain, compared).forEach(counter -> counter.verify(client));
    }
  }

  /** A counter in a strong bucket, with the outcomes that its callers have seen. */
  private static final class Counter {
    final Key key = Key.of(STRONG, UUID.randomUUID().toString());
    final AtomicInteger acknowledged = new AtomicInteger();
    final AtomicInteger unknown = new AtomicInteger();

    void record(Response response) {
      assertThat(response.error())
          .as(response.message())
          .isIn(null, "NoAnswer", "QuorumNotMet", "PreconditionFailed", "Refused");
      if (response.error() == null) {
        acknowledged.incrementAndGet();
      } else if (response.mayHaveTakenEffect()) {
        unknown.incrementAndGet();
      }
    }

    void verify(ClientDriver client) {
      List<String> values = client.call(Request.of(GET, key)).values();
      assertThat(values.isEmpty() ? 0 : Integer.parseInt(values.get(0)))
          .as("the counter after %s acknowledged and %s unknown increments", acknowledged, unknown)
          .isBetween(acknowledged.get(), acknowledged.get() + unknown.get());
    }
  }

  @Test
  void lostResponseNeverAppliesAWriteTwice() throws IOException {
    HttpClient http =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(nodes.authority.client(null))
            .build();
    try (ResponseLosingProxy proxy = new ResponseLosingProxy(http, settings.urls().get(0))) {
      List<String> urls = List.of(proxy.url());
      inEachLanguage(
          connect(new Settings(urls, settings.token(), settings.authorities(), TestLimits.WAIT)),
          (language, client) ->
              Workers.inParallel(
                  LOST_WRITES.size(),
                  row -> {
                    await().until(() -> LOST_WRITES.get(row).check(client, proxy));
                    return null;
                  }));
    }
  }

  /** Each of these writes changes a missing key to 1, and to something else if it is repeated. */
  private static final List<LostWrite> LOST_WRITES =
      List.of(
          new LostWrite(false, key -> Request.of(INCREMENT, key)),
          new LostWrite(true, key -> Request.of(INCREMENT, key).withIdempotencyKey()),
          new LostWrite(false, key -> Request.of(INCREMENT_IN_BATCH, key)),
          new LostWrite(true, key -> Request.of(INCREMENT_IN_BATCH, key).withIdempotencyKey()),
          new LostWrite(false, key -> Request.of(COMPARE_AND_INCREMENT, key)),
          new LostWrite(true, key -> Request.of(COMPARE_AND_INCREMENT, key).withIdempotencyKey()),
          new LostWrite(false, key -> Request.of(PUT, key, "1").onlyIfAbsent()),
          new LostWrite(true, key -> Request.of(PUT, key, "1").onlyIfAbsent().withIdempotencyKey()),
          new LostWrite(true, key -> Request.of(PUT, key, "1")));

  /**
   * A write whose first acknowledgement is lost.
   *
   * @param mustSucceed if false, the client may instead report that the outcome is unknown
   */
  private record LostWrite(boolean mustSucceed, Function<Key, Request> request) {
    /** Returns false if the write timed out before the proxy could lose its response. */
    boolean check(ClientDriver client, ResponseLosingProxy proxy) {
      Counter counter = new Counter();
      Request write = request.apply(counter.key);
      proxy.loseNextResponse(write.key());
      Response response = mustSucceed ? client.call(write) : client.attempt(write);
      assertThat(response.error()).as("%s", write).isNotEqualTo("PreconditionFailed");
      counter.record(response);
      counter.verify(client);
      return proxy.hasLostResponse(write.key());
    }
  }

  @Test
  void siblingsAreReportedAndMerged() throws IOException {
    inEachLanguage(
        connect(settings),
        (language, client) -> {
          Key cart = Key.of(bucket, language.name());
          Response missing = client.call(Request.of(GET, cart));
          assertThat(missing.type()).isEqualTo("Missing");
          client.call(Request.of(PUT, cart, "rye").after(missing.context()));
          client.call(Request.of(PUT, cart, "rye").after(missing.context()));
          assertRead(client, cart, "Found", false, "rye");

          client.call(Request.of(PUT, cart, "äpfel").after(missing.context()));
          assertRead(client, cart, "Siblings", false, "rye", "äpfel");
          client.call(Request.of(ADD_ITEM, cart, "oats"));
          Response merged = assertRead(client, cart, "Found", false, "oats,rye,äpfel");

          client.call(Request.of(DELETE, cart).after(merged.context()));
          client.call(Request.of(PUT, cart, "figs").after(merged.context()));
          assertRead(client, cart, "Siblings", true, "figs");
          client.call(Request.of(ADD_ITEM, cart, "plums"));
          Response last = assertRead(client, cart, "Found", false, "figs,plums");

          client.call(Request.of(DELETE, cart).after(last.context()));
          assertRead(client, cart, "Missing", false);
        });
  }

  /** Every client reads and lists what the others have written, so all encode a key alike. */
  @Test
  void oddKeysMeanTheSameInEveryLanguage() throws IOException {
    List<Key> keys = new ArrayList<>();
    Stream.of(
            "a/b",
            "a%2Fb",
            "a b",
            "a+b",
            "?q=1&r#s",
            "../up",
            "...",
            "%",
            "\\",
            "\"'<{|}>",
            "\0",
            "\r\n",
            " ",
            "ä",
            "a\u0308",
            "\ud83c\udf3e",
            "\ufeffbom",
            "ä".repeat(512),
            ".",
            "..")
        .forEach(name -> keys.add(Key.of(bucket, name)));
    keys.add(new Key(bucket, new byte[] {(byte) 0xff, (byte) 0xc3}));
    List<ClientDriver> clients = connect(settings);

    for (Language writer : Language.values()) {
      for (Key key : keys) {
        Request put =
            Request.of(hasUrl(writer, key) ? PUT : PUT_IN_BATCH, key, writer + key.encodedName());
        clients.get(writer.ordinal()).call(put);
      }
      inEachLanguage(
          clients,
          (reader, client) -> {
            keys.stream()
                .filter(key -> hasUrl(reader, key))
                .forEach(
                    key -> assertRead(client, key, "Found", false, writer + key.encodedName()));
            assertThat(client.call(Request.of(LIST, bucket)).values())
                .isEqualTo(keys.stream().sorted().map(Key::encodedName).toList());
          });
    }
  }

  /** JavaScript's {@code fetch} removes the segments . and .. from a URL. */
  private static boolean hasUrl(Language language, Key key) {
    return language != Language.JAVASCRIPT || !key.encodedName().matches("\\.\\.?");
  }

  @Test
  void fullQuotaRefusesWritesButNotReadsAndDeletes() throws IOException {
    List<ClientDriver> clients = connect(settings);
    Key ballast = Key.of(bucket, "ballast");
    clients.get(0).call(Request.of(PUT, ballast, "rye"));
    admin.cluster().setQuota("bucket=" + bucket, 1);
    inEachLanguage(
        clients,
        (language, client) -> {
          Key key = Key.of(bucket, language.name());
          // Each node notices the usage by itself.
          for (ClientDriver.Op write : List.of(PUT, PUT_IN_BATCH, ADD_ITEM)) {
            await()
                .untilAsserted(
                    () -> assertFails(client, Request.of(write, key, "oats"), "QuotaExceeded"));
          }
          assertRead(client, ballast, "Found", false, "rye");
          client.call(Request.of(DELETE, key));
        });
  }

  @Test
  void refusalsHaveTheirOwnTypes() throws IOException {
    Key eventual = Key.of(bucket, "seat");
    inEachLanguage(
        connect(settings),
        (language, client) -> {
          Key seat = Key.of(STRONG, bucket + language);
          client.call(Request.of(PUT, seat, "anna"));
          Request book = Request.of(PUT, seat, "ben").onlyIfAbsent().withIdempotencyKey();
          assertFails(client, book, "PreconditionFailed");
          for (Request request :
              List.of(
                  Request.of(INCREMENT, eventual),
                  Request.of(INCREMENT_IN_BATCH, eventual),
                  Request.of(COMPARE_AND_INCREMENT, eventual),
                  Request.of(PUT, eventual, "ben").onlyIfAbsent())) {
            await().untilAsserted(() -> assertFails(client, request, "StrongBucketRequired"));
          }
        });
  }

  @Test
  void wrongTokenOrAuthorityFailsTheCall() throws IOException {
    Request get = Request.of(GET, Key.of(bucket, "rye"));
    assertAllFail(
        new Settings(settings.urls(), "wrong", settings.authorities(), TestLimits.WAIT),
        get,
        "Refused");
    Path other =
        new TestAuthority(Files.createDirectory(folder.resolve("other")), "other").authorities();
    assertAllFail(new Settings(settings.urls(), settings.token(), other, SHORT), get, "NoAnswer");
  }

  private interface Scenario {
    void run(Language language, ClientDriver client);
  }

  private static void inEachLanguage(List<ClientDriver> clients, Scenario scenario) {
    Workers.inParallel(
        LANGUAGES,
        index -> {
          Language language = Language.values()[index];
          try {
            scenario.run(language, clients.get(index));
            return null;
          } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(language + ": " + e.getMessage(), e);
          }
        });
  }

  /** Returns one client for each language, in the order of {@link Language}. */
  private List<ClientDriver> connect(Settings given) throws IOException {
    for (Language language : Language.values()) {
      opened.add(language.connect(given));
    }
    return List.copyOf(opened.subList(opened.size() - LANGUAGES, opened.size()));
  }

  private static Response assertRead(
      ClientDriver client, Key key, String type, boolean hasDelete, String... values) {
    Response read = client.call(Request.of(GET, key));
    assertThat(read.values()).as(key.encodedName()).containsExactlyInAnyOrder(values);
    assertThat(read.type()).isEqualTo(type);
    assertThat(read.hasDelete()).as("a concurrent delete").isEqualTo(hasDelete);
    return read;
  }

  private static void assertFails(ClientDriver client, Request request, String error) {
    Response response = client.attempt(request);
    assertThat(response.error()).as("%s: %s", request, response).isEqualTo(error);
    assertThat(response.mayHaveTakenEffect()).as("%s: %s", request, response).isFalse();
  }

  private void assertAllFail(Settings given, Request request, String error) throws IOException {
    inEachLanguage(connect(given), (language, client) -> assertFails(client, request, error));
  }

  private static String token(String id, String grant) {
    CommandLineRun aitta = new CommandLineRun();
    String file = folder.resolve("tokens").toString();
    assertThat(aitta.run("token", id, grant, "--file", file)).as(aitta.err()).isZero();
    return aitta.out().strip();
  }
}
