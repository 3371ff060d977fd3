package aitta.fuzz;

import static aitta.fuzz.FuzzTest.bytes;
import static aitta.fuzz.FuzzTest.text;
import static aitta.fuzz.RandomObjects.encoded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import aitta.api.BucketProperty;
import aitta.api.text.Json;
import aitta.api.text.KeyText;
import aitta.cli.CommandLineRun;
import aitta.fuzz.RandomObjects.Written;
import aitta.server.frontend.redis.RespClient;
import aitta.server.support.io.Folders;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that whatever can be stored can be read over both ports, dumped and restored, exported and
 * imported, and backed up and restored. Each round stores random objects in a new node.
 */
@Tag("extended")
class RoundTripFuzzTest {
  private static final int OBJECTS = 24;
  private static final long HOUR = 3_600_000;
  private static final String STRONG = "redis-2";
  private static final String EVENTUAL = "eventual";
  private static final List<String> HEADERS =
      List.of(
          "",
          "\nContent-Type: text/plain",
          "\nContent-Type: text/plain\nContent-Encoding: gzip, br",
          "\nContent-Type: TEXT/Html;Charset=\"ISO-8859-1\"; a=\"b \\\" c\"",
          "\nContent-Type: multipart/mixed; boundary=x",
          "\nContent-Type: application/json; charset=utf-16",
          "\nContent-Type: a/" + "b".repeat(200));

  private final Map<String, Written> objects = new LinkedHashMap<>();
  private final Map<String, Set<String>> siblings = new LinkedHashMap<>();

  @TempDir Path directory;

  @Test
  void whateverIsStoredSurvivesEveryRoundTrip() throws IOException {
    long seed = Long.getLong("aitta.seed", System.nanoTime());
    long end = System.nanoTime() + FuzzTest.searchTime().toNanos();
    int rounds = 0;
    do {
      System.out.println("round trips: -Daitta.seed=" + (seed + rounds));
      Path home = directory.resolve("round");
      try (ErrorLog errors = new ErrorLog();
          NodeUnderTest source = new NodeUnderTest(home.resolve("source"));
          NodeUnderTest target = new NodeUnderTest(home.resolve("target"))) {
        RandomObjects random = new RandomObjects(new Random(seed + rounds++));
        store(random, source);
        checkReads(source);
        checkDumps(source, target);
        checkExports(source, target, home);
        checkBackups(source, target);
        errors.assertEmpty();
      }
      Folders.delete(home);
    } while (System.nanoTime() - end < 0);
    System.out.println("RoundTripFuzzTest: Done " + rounds + " rounds");
  }

  private void store(RandomObjects random, NodeUnderTest node) throws IOException {
    objects.clear();
    siblings.clear();
    while (objects.size() < OBJECTS) {
      objects.computeIfAbsent(random.key(), random::object);
    }
    try (RespClient redis = connect(node, STRONG)) {
      for (Map.Entry<String, Written> one : objects.entrySet()) {
        Written object = one.getValue();
        if (object.kind().equals("value") && random.random().nextBoolean()) {
          String head = "PUT " + path(STRONG, one.getKey()) + random.oneOf(HEADERS);
          assertThat(node.send(head, object.fields().get(""))).startsWith("HTTP/1.1 204");
          continue;
        }
        for (List<String> command : object.commands()) {
          assertThat(redis.ask(command.toArray(String[]::new))).doesNotMatch("-[A-Z].*");
        }
        String field = random.key();
        if (object.kind().equals("map") && !object.fields().containsKey(field)) {
          object.fields().put(field, random.text());
          String head = "PUT " + path(STRONG, one.getKey()) + "/map/" + encoded(field);
          assertThat(node.send(head + random.oneOf(HEADERS), object.fields().get(field)))
              .startsWith("HTTP/1.1 204");
        }
      }
    }
    for (int i = 0; i < OBJECTS / 2; i++) {
      String key = random.key();
      String value = random.text();
      String query = random.oneOf(List.of("", "?ttl=1d", "?ttl=3650d"));
      String head = "PUT " + path(EVENTUAL, key) + query + "\nAitta-Context: none";
      assertThat(node.send(head + random.oneOf(HEADERS), value)).startsWith("HTTP/1.1 204");
      siblings.computeIfAbsent(key, any -> new TreeSet<>()).add(value);
    }
  }

  private void checkReads(NodeUnderTest node) throws IOException {
    try (RespClient redis = connect(node, STRONG)) {
      for (Map.Entry<String, Written> one : objects.entrySet()) {
        String key = one.getKey();
        String kind = one.getValue().kind();
        Map<String, String> overHttp = new TreeMap<>();
        for (JsonNode field : read(node, STRONG, key, kind)) {
          overHttp.put(text(KeyText.decode(field.path("field").asText())), value(field));
        }
        if (kind.equals("stream")) {
          overHttp.keySet().removeIf(name -> name.isEmpty() || name.contains(":"));
        }
        assertThat(overHttp).as(encoded(key)).containsOnlyKeys(one.getValue().fields().keySet());
        one.getValue()
            .fields()
            .forEach((name, value) -> {
              String found = overHttp.get(name);
              if (kind.equals("ranking")) {
                assertThat(score(found)).isEqualTo(score(value));
                assertThat(score(redis.ask("ZSCORE", key, name))).isEqualTo(score(value));
              } else {
                assertThat(found).as(encoded(key)).isEqualTo(value);
                checkField(redis, kind, key, name, value);
              }
            });
      }
    }
    for (String key : siblings.keySet()) {
      Set<String> values = new TreeSet<>();
      for (JsonNode version : read(node, EVENTUAL, key, "value")) {
        values.add(value(version));
      }
      assertThat(values).isEqualTo(siblings.get(key));
    }
  }

  private static void checkField(
      RespClient redis, String kind, String key, String name, String value) {
    String quoted = '"' + value + '"';
    switch (kind) {
      case "value" -> assertThat(redis.ask("GET", key)).isEqualTo(quoted);
      case "map" -> assertThat(redis.ask("HGET", key, name)).isEqualTo(quoted);
      case "list" -> assertThat(redis.ask("LINDEX", key, name)).isEqualTo(quoted);
      case "set" -> assertThat(redis.ask("SISMEMBER", key, name)).isEqualTo("1");
      default -> {
        String pairs = text(KeyText.decode(value.replaceAll("[=&]", "\", \"")));
        assertThat(redis.ask("XRANGE", key, name, name))
            .isEqualTo("[[\"" + name + "\", [\"" + pairs + "\"]]]");
      }
    }
  }

  private void checkDumps(NodeUnderTest source, NodeUnderTest target) throws IOException {
    try (RespClient from = connect(source, STRONG);
        RespClient to = connect(target, "redis-3")) {
      for (String key : objects.keySet()) {
        String payload = from.ask("DUMP", key);
        String expiry = from.ask("PEXPIRETIME", key).replaceAll("^-1$", "0");
        payload = payload.substring(1, payload.length() - 1);
        assertThat(to.ask("RESTORE", key, expiry, payload, "ABSTTL")).isEqualTo("+OK");
      }
    }
    assertSameOverRedis(source, target, "redis-3", false);
  }

  private void checkExports(NodeUnderTest source, NodeUnderTest target, Path home)
      throws IOException {
    int database = 4;
    for (String format : List.of("ndjson", "tar")) {
      String strong = "redis-" + database++;
      for (String bucket : List.of(STRONG, EVENTUAL)) {
        String file = home.resolve(bucket + "." + format).toString();
        aitta(source, "export", bucket, file, "--verify");
        aitta(target, "import", bucket.equals(STRONG) ? strong : format, file, "--verify");
      }
      assertSameOverRedis(source, target, strong, true);
      assertSameOverHttp(source, target, strong, format);
    }
  }

  private void checkBackups(NodeUnderTest source, NodeUnderTest target) throws IOException {
    aitta(source, "backup", "full");
    aitta(target, "restore", source.node.backups.resolve("full").toString(), "--merge");
    assertSameOverRedis(source, target, STRONG, false);
    assertSameOverHttp(source, target, STRONG, EVENTUAL);

    aitta(source, "backup", "continuous", "--every", "1h", "--keep", "1d");
    String folder = source.node.backups.resolve("continuous").toString();
    aitta(target, "restore", folder, "--bucket", STRONG, "--as", "redis-6");
    aitta(target, "restore", folder, "--bucket", EVENTUAL, "--as", "renamed");
    assertSameOverRedis(source, target, "redis-6", false);
    assertSameOverHttp(source, target, "redis-6", "renamed");
  }

  /** An import turns expiry times into TTLs, which have a maximum. Other copies keep the times. */
  private void assertSameOverRedis(
      NodeUnderTest source, NodeUnderTest target, String bucket, boolean isImport) {
    try (RespClient original = connect(source, STRONG);
        RespClient copy = connect(target, bucket)) {
      assertThat(copy.ask("DBSIZE")).isEqualTo("" + objects.size());
      objects.forEach((key, object) -> {
        String[] read =
            switch (object.kind()) {
              case "value" -> new String[] {"GET", key};
              case "map" -> new String[] {"HGETALL", key};
              case "set" -> new String[] {"SMEMBERS", key};
              case "ranking" -> new String[] {"ZRANGE", key, "0", "-1", "WITHSCORES"};
              case "list" -> new String[] {"LRANGE", key, "0", "-1"};
              default -> new String[] {"XINFO", "STREAM", key, "FULL"};
            };
        String what = bucket + " " + encoded(key);
        assertThat(copy.ask(read)).as(what).isEqualTo(original.ask(read));
        long expected = Long.parseLong(original.ask("PEXPIRETIME", key));
        long expiry = Long.parseLong(copy.ask("PEXPIRETIME", key));
        if (isImport && expected > 0) {
          long latest = System.currentTimeMillis() + BucketProperty.MAX_TTL.toMillis();
          assertThat(expiry).as(what).isCloseTo(Math.min(expected, latest), within(HOUR));
        } else {
          assertThat(expiry).as(what).isEqualTo(expected);
        }
      });
    }
  }

  private void assertSameOverHttp(
      NodeUnderTest source, NodeUnderTest target, String strong, String eventual)
      throws IOException {
    for (String key : objects.keySet()) {
      String kind = objects.get(key).kind();
      assertThat(contents(read(target, strong, key, kind), kind))
          .as(strong + " " + encoded(key))
          .isEqualTo(contents(read(source, STRONG, key, kind), kind));
    }
    for (String key : siblings.keySet()) {
      assertThat(contents(read(target, eventual, key, "value"), "value"))
          .as(eventual + " " + encoded(key))
          .isEqualTo(contents(read(source, EVENTUAL, key, "value"), "value"));
    }
  }

  /** Describes versions or fields without what a copy may change, such as their entity tags. */
  private static List<String> contents(List<JsonNode> versions, String kind) throws IOException {
    List<String> contents = new ArrayList<>();
    for (JsonNode one : versions) {
      Object value = kind.equals("ranking") ? score(value(one)) : encoded(value(one));
      List<JsonNode> labels =
          List.of(one.path("field"), one.path("contentType"), one.path("contentEncoding"));
      contents.add(labels + " expires: " + one.has("expires") + " " + value);
    }
    return contents.stream().sorted().toList();
  }

  /** Reads the versions of a value, or all fields of another object, over HTTP. */
  private static List<JsonNode> read(NodeUnderTest node, String bucket, String key, String kind)
      throws IOException {
    assertThat(node.send("GET " + path(bucket, key), "")).matches("(?s)HTTP/1.1 [23]00.*");
    List<JsonNode> found = new ArrayList<>();
    if (kind.equals("value")) {
      Map<String, String> get = Map.of("op", "get", "bucket", bucket, "key", encoded(key));
      String batch = Json.text(Map.of("operations", List.of(get)));
      String head = "POST /v1/batch\nContent-Type: application/json";
      JsonNode result = json(node.send(head, batch)).path("results").path(0);
      (result.has("siblings") ? result.path("siblings") : List.of(result)).forEach(found::add);
      return found;
    }
    String cursor = "";
    do {
      JsonNode page =
          json(node.send("GET " + path(bucket, key) + "/" + kind + "?limit=2" + cursor, ""));
      page.path("fields").forEach(found::add);
      cursor = page.has("next") ? "&cursor=" + page.path("next").asText() : "";
    } while (!cursor.isEmpty());
    return found;
  }

  private static JsonNode json(String response) throws IOException {
    assertThat(response).startsWith("HTTP/1.1 200");
    return Json.MAPPER.readTree(bytes(response.split("\r\n\r\n", 2)[1]));
  }

  private static String value(JsonNode version) throws IOException {
    return version.has("value")
        ? text(version.path("value").binaryValue())
        : version.path("number").asText();
  }

  private static double score(String text) {
    // Adding zero turns -0 into 0.
    return Double.parseDouble(text.replace("\"", "").replace("inf", "Infinity")) + 0.0;
  }

  private static String path(String bucket, String key) {
    return "/v1/buckets/" + bucket + "/keys/" + encoded(key);
  }

  private static RespClient connect(NodeUnderTest node, String bucket) {
    RespClient redis = new RespClient("127.0.0.1", node.node.redisPort);
    assertThat(redis.ask("SELECT", bucket.replace("redis-", ""))).isEqualTo("+OK");
    return redis;
  }

  private static void aitta(NodeUnderTest node, String... words) {
    CommandLineRun aitta = new CommandLineRun(node.node.url());
    int exitCode = aitta.run(words);
    assertThat(exitCode).as("aitta %s: %s", List.of(words), aitta.err()).isZero();
  }
}
