package aitta.server.frontend.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.DecidedRows;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.row.Meter;
import aitta.core.strong.row.Transaction;
import aitta.server.frontend.redis.command.CommandRequests;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.execution.RedisCommandExecutor;
import aitta.server.frontend.redis.script.LuaScripts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the data commands with large and repeated arguments against a {@link Meter}. No run changes
 * the database. The meter counts its checks instead of time, so no result depends on the machine.
 */
@Tag("extended")
class MeteredCommandsTest {
  private static final int MIB = 1 << 20;
  private static final int ELEMENTS = 5_000;
  private static final int REPEATS = 2_000;
  private static final String FAT = "a".repeat(200_000);
  private static final Pattern TOKEN = Pattern.compile("[\\[\\](){}|]|[^\\[\\](){}| ]+");

  private static final DecidedRows ROWS = new DecidedRows();
  private static final RedisCommandExecutor EXECUTOR =
      new RedisCommandExecutor(new Random(1), new LuaScripts());
  private static String payload;

  private final Random random = new Random(1);
  private int repeats;

  /** Stores an object of each type with many small elements, and one with a few large elements. */
  @BeforeAll
  static void fill() {
    for (String prefix : List.of("long", "fat")) {
      int count = prefix.equals("long") ? ELEMENTS : 30;
      IntFunction<String> element = i -> prefix.equals("long") ? "" + i : i + FAT;
      for (int i = 0; i < count; i++) {
        String one = element.apply(i);
        store("SET", prefix + i, one);
        store("RPUSH", prefix + "-list", one);
        store("HSET", prefix + "-hash", one, one);
        store("SADD", prefix + "-set", one);
        store("ZADD", prefix + "-zset", "0", one);
        store("XADD", prefix + "-stream", (i + 1) + "-0", "field", one);
      }
      store("SET", prefix + "-string", FAT);
      store("PFADD", prefix + "-sketch", "a");
      store("XGROUP", "CREATE", prefix + "-stream", "group", "0");
      store("XREADGROUP", "GROUP", "group", "consumer", "STREAMS", prefix + "-stream", ">");
    }
    String dump = reply(Meter.unlimited(), List.of(List.of("DUMP", "long-zset")));
    payload = dump.substring(dump.indexOf('\n') + 1, dump.length() - 2);
  }

  private static Request.RunCommands request(List<List<String>> commands) {
    List<List<byte[]>> all =
        commands.stream()
            .map(words -> words.stream().map(word -> word.getBytes(ISO_8859_1)).toList())
            .toList();
    byte[] encoded = CommandRequests.of(MIB, all.size() > 1, all).encode();
    return new Request.RunCommands(Key.of("redis-0", "any"), encoded, false, Duration.ZERO);
  }

  private static void store(String... words) {
    ROWS.decide(objects -> EXECUTOR.run(request(List.of(List.of(words))), objects));
  }

  private static byte[] run(Meter meter, Request.RunCommands request) {
    ObjectStore objects = new ObjectStore(new Transaction(ROWS, 1 << 20, ROWS.millis, 1, meter));
    return ((Outcome.CommandsDone) EXECUTOR.run(request, objects)).reply();
  }

  private static String reply(Meter meter, List<List<String>> commands) {
    return new String(run(meter, request(commands)), ISO_8859_1);
  }

  /** Runs a command in which a word such as {@code 3*a} stands for {@code a a a}. */
  private static String reply(long maxBytes, long maxChecks, String command) {
    List<String> words = new ArrayList<>();
    for (String word : command.split(" ")) {
      String[] parts = word.matches("\\d+\\*.+") ? word.split("\\*", 2) : new String[] {"1", word};
      String text = parts[1].replace("FAT", FAT).replace("PAYLOAD", payload);
      words.addAll(Collections.nCopies(Integer.parseInt(parts[0]), text));
    }
    Request.RunCommands request = request(List.of(words));
    byte[] reply = run(new WatchedMeter(maxBytes, maxChecks).meter(), request);
    return new String(reply, 0, Math.min(200, reply.length), ISO_8859_1);
  }

  /** A new command fails this test until {@code grammar.txt} describes its arguments. */
  @Test
  void noCommandAllocatesMuchMoreThanItsBudgetBetweenTwoChecks() {
    Map<String, Integer> runs = new HashMap<>();
    SoftAssertions all = new SoftAssertions();
    List<String> grammar = new ArrayList<>(Transcript.lines("grammar"));
    grammar.add("(DELEX string [IFEQ value]|DELIFEQ string value)"); // Redis 7.0 lacks these.
    for (String line : grammar) {
      List<String> tokens = TOKEN.matcher(line).results().map(MatchResult::group).toList();
      Map<String, Integer> ofLine = new HashMap<>();
      for (int i = 0; i < 200 && !tokens.isEmpty() && !line.startsWith("#"); i++) {
        repeats = 1;
        List<String> command = expand(tokens.listIterator());
        if (ofLine.merge(command.get(0), 1, Integer::sum) <= 8) {
          runs.merge(command.get(0), 1, Integer::sum);
          Request.RunCommands request = request(List.of(command));
          WatchedMeter watched = new WatchedMeter(2 * MIB, 500);
          byte[] reply = run(watched.meter(), request);
          long most = watched.mostBetweenChecks();
          String shown =
              command.stream().limit(8).map(word -> shorten(word, 20)).toList().toString();
          // Decoding the request comes first, and the front end has bounded its size.
          all.assertThat(most).as(shown).isLessThan(4L * MIB + 2L * request.commands().length);
          all.assertThat(shorten(new String(reply, ISO_8859_1), 99))
              .as(shown)
              .doesNotContain("internal error");
        }
      }
    }
    all.assertAll();
    assertThat(runs.keySet())
        .containsAll(DataCommands.all().stream().map(DataCommand::name).toList());
  }

  private static String shorten(String text, int length) {
    return text.substring(0, Math.min(length, text.length()));
  }

  /** Expands the alternatives up to the next closing bracket, and returns one of them. */
  private List<String> expand(ListIterator<String> tokens) {
    List<List<String>> alternatives = new ArrayList<>(List.of(new ArrayList<>()));
    while (tokens.hasNext()) {
      List<String> words = alternatives.get(alternatives.size() - 1);
      String token = tokens.next();
      if (")]}".contains(token)) {
        break;
      }
      switch (token) {
        case "|" -> alternatives.add(new ArrayList<>());
        case "(" -> words.addAll(expand(tokens));
        case "[" -> {
          List<String> option = expand(tokens);
          words.addAll(random.nextBoolean() ? option : List.of());
        }
        case "{" -> {
          repeats = REPEATS;
          Collections.nCopies(REPEATS, expand(tokens)).forEach(words::addAll);
          repeats = 1;
        }
        case "many" -> IntStream.range(0, REPEATS).forEach(i -> words.add("" + i));
        default -> words.add(argument(token));
      }
    }
    return alternatives.get(random.nextInt(alternatives.size()));
  }

  private String argument(String pool) {
    return switch (pool) {
      case "key" -> argument(any("string", "list", "hash", "set", "zset", "stream"));
      case "lexical" -> argument("zset");
      case "string", "list", "hash", "set", "zset", "stream", "sketch" ->
          any("long-", "fat-") + pool;
      case "int", "offset", "field" -> any("0", "-1", "1000000", "-1000000", "2000000000");
      case "member", "value", "json" -> repeats == 1 && random.nextBoolean() ? "1" + FAT : "1";
      case "bound" -> any("-inf", "+inf");
      case "edge", "name" -> any("-", "+");
      case "id" -> any("0", "1-0", "9999999");
      case "next" -> "*";
      case "glob", "pattern" -> any("*", "*a".repeat(500) + "b", "*a".repeat(5_000) + "b");
      case "lookup" -> any("#", "long*", "fat*", "fat-hash->*");
      case "payload" -> payload;
      case "script" -> "return {ARGV[1]:rep(1e4)}";
      case "float", "ttl", "timeout" -> "1";
      case "idle" -> "0";
      case "seconds", "millis" -> "33000000000";
      case "width" -> "i64";
      case "type" -> "string";
      default -> pool;
    };
  }

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /** Each command allocates little, so only its polls can stop it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "SINTERCARD 2000 2000*long-set",
        "ZINTERCARD 2000 2000*long-zset",
        "BITOP OR target fat-string 2000*missing",
        "SORT long-list 100*GET 100*nosort",
        "SORT_RO long-list ALPHA LIMIT 0 1",
        "HSCAN fat-hash 0 MATCH *FATb",
        "SRANDMEMBER long-set -1000000",
      })
  void commandThatWorksLongIsStoppedAtTheTimeLimit(String command) {
    String given = command.replace("100*GET 100*nosort", "GET nosort ".repeat(100).strip());
    assertThat(reply(64 * MIB, 300, given))
        .isEqualTo("-ERR the request has run for more than 300 ms; nothing was done\r\n");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "HGETALL fat-hash",
        "LRANGE fat-list 0 -1",
        "XRANGE fat-stream - +",
        "MGET 2000*fat-string",
        "COPY fat-list target",
        "DUMP fat-stream",
        "SUNION fat-set",
        "SORT fat-set ALPHA",
      })
  void commandThatHoldsTooMuchIsRefused(String command) {
    assertThat(reply(4 * MIB, 1_000_000, command))
        .isEqualTo("-ERR the request needs more than 4 MiB; nothing was done\r\n");
  }

  /** Each command allocates far more than its budget in total, but holds only a part of it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "KEYS *",
        "EXISTS 2000*fat-string",
        "WATCH 2000*fat-string",
        "FLUSHDB",
        "LPOS fat-list none",
        "LTRIM fat-list 1 0",
        "XTRIM fat-stream MAXLEN 0",
        "XRANGE long-stream - +",
        "XGROUP DESTROY long-stream group",
        "SINTERCARD 20 20*long-set",
        "SUNION 20*long-set",
        "SINTERCARD 10000 10000*long-set LIMIT 1",
        "SDIFF fat-set fat-set",
        "ZREMRANGEBYRANK long-zset 0 2000",
        "LPOP long-list 5000",
        "SPOP long-set 4900",
        "XACK long-stream group 5000*1-0",
        "XREADGROUP GROUP group consumer STREAMS long-stream 0",
        "XAUTOCLAIM long-stream group other 0 - COUNT 5000",
        "XINFO STREAM long-stream FULL COUNT 0",
        "HMGET long-hash 20000*1",
        "RPUSH target 5000*a",
      })
  void garbageIsNotHeldAgainstACommand(String command) {
    assertThat(reply(4 * MIB, 1_000_000, command)).doesNotStartWith("-");
  }

  @Test
  void transactionHoldsOnlyItsRepliesAndItsChanges() {
    List<List<String>> commands =
        Stream.generate(() -> List.of("STRLEN", "fat-string")).limit(1_000).toList();
    Request.RunCommands request = request(commands);
    byte[] reply = run(new WatchedMeter(MIB, 1_000_000).meter(), request);
    assertThat(new String(reply, ISO_8859_1)).startsWith("*1000\r\n:200000\r\n");
  }
}
