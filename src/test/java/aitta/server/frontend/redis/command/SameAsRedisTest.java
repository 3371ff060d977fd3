package aitta.server.frontend.redis.command;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.Installed;
import aitta.server.frontend.redis.RespClient;
import aitta.server.frontend.redis.RunningRedis;
import aitta.server.support.security.Protection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A differential test: sends random commands to Aitta and to a real Redis server, and compares the
 * replies.
 */
@Tag("external")
class SameAsRedisTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  /**
   * The binary that serves as the reference Redis. It comes from the redis-tools package and acts
   * as a server when it is invoked as {@code redis-server}. The redis-server package is avoided
   * because installing it starts a service on port 6379, which Aitta also uses.
   */
  private static final Path SERVER = Path.of("/usr/bin/redis-check-rdb");

  /**
   * Command templates. The placeholders are k (key), m (member), i (integer), f (float), s (score
   * bound) and v (value).
   */
  private static final List<String> COMMANDS =
      Stream.of(
              "SET k v|SET k i|SET k v NX|SET k v XX GET|SET k v KEEPTTL|SET k v EXAT 33000000000",
              "GET k|GETDEL k|GETSET k v|GETEX k PERSIST|GETEX k EXAT 33000000000|STRLEN k",
              "SETNX k v|MSET k v k v|MSETNX k v k v|MGET k k k|APPEND k v|SETRANGE k 3 v",
              "GETRANGE k i i|INCR k|DECRBY k i|INCRBY k i|INCRBYFLOAT k f|SETBIT k 9 1|GETBIT k 9",
              "BITCOUNT k|BITCOUNT k i i|BITPOS k 1|BITPOS k 0 i|BITPOS k 0 i i|DEL k k|EXISTS k k",
              "BITOP AND k k k|BITOP XOR k k k|BITOP NOT k k|BITFIELD k GET u8 #1 SET i5 3 i",
              "BITFIELD k OVERFLOW SAT INCRBY i4 2 i INCRBY u3 #2 i OVERFLOW FAIL INCRBY u2 1 i",
              "BITFIELD_RO k GET i64 1 GET u63 5|BITFIELD k INCRBY i64 0 i SET u1 9 1",
              "TYPE k|EXPIREAT k 33000000000 NX|EXPIREAT k 34000000000 GT|EXPIREAT k 1 XX|PERSIST"
                  + " k",
              "EXPIRETIME k|PEXPIRETIME k|RENAME k k|RENAMENX k k|COPY k k|COPY k k REPLACE|DBSIZE",
              "HSET k m v|HSET k m i m v|HSETNX k m v|HGET k m|HMGET k m m|HDEL k m m|HLEN k",
              "HGETALL k|HKEYS k|HVALS k|HINCRBY k m i|HINCRBYFLOAT k m f|HSTRLEN k m|HEXISTS k m",
              "SADD k m m|SREM k m m|SCARD k|SMEMBERS k|SISMEMBER k m|SMISMEMBER k m m|SMOVE k k m",
              "SUNION k k|SINTER k k|SDIFF k k k|SUNIONSTORE k k k|SINTERSTORE k k k|SDIFFSTORE k"
                  + " k",
              "SINTERCARD 2 k k|SINTERCARD 2 k k LIMIT 1|ZINTERCARD 2 k k|KEYS *",
              "LPUSH k m m|RPUSH k m m m|RPUSH k i f i|LPUSHX k m|RPUSHX k m m|LPOP k|RPOP k|LPOP k"
                  + " 2",
              "RPOP k 3|LLEN k|LRANGE k i i|LRANGE k 0 -1|LINDEX k i|LSET k i m|LINSERT k AFTER m"
                  + " m",
              "LINSERT k BEFORE m m|LREM k i m|LREM k 0 m|LTRIM k i i|LTRIM k 1 -1|LPOS k m",
              "LPOS k m RANK 2 COUNT 2|LPOS k m RANK -1 MAXLEN 2 COUNT 0|LMOVE k k LEFT RIGHT",
              "LMOVE k k RIGHT LEFT|LMOVE k k LEFT LEFT|RPOPLPUSH k k|LMPOP 2 k k LEFT",
              "LMPOP 2 k k RIGHT COUNT 2|RPUSH k m m m m m|RPUSH k f i i f|SORT k|SORT k DESC"
                  + " ALPHA",
              "SORT k LIMIT i i|SORT k ALPHA LIMIT 1 2|SORT k ALPHA STORE k|SORT_RO k DESC",
              "ZADD k f m|ZADD k f m f m|ZADD k NX f m|ZADD k XX CH f m|ZADD k GT CH f m|ZSCORE k"
                  + " m",
              "ZADD k LT INCR f m|ZINCRBY k f m|ZREM k m m|ZCARD k|ZMSCORE k m m|ZRANK k m",
              "ZREVRANK k m|ZPOPMIN k|ZPOPMAX k 2|ZMPOP 2 k k MAX COUNT 2|ZCOUNT k s s",
              "ZRANGE k i i|ZRANGE k i i REV WITHSCORES|ZRANGE k s s BYSCORE LIMIT i i WITHSCORES",
              "ZRANGE k s s BYSCORE REV LIMIT 1 2|ZREVRANGE k i i|ZRANGEBYSCORE k s s",
              "ZREMRANGEBYRANK k i i|ZREMRANGEBYSCORE k s s|ZRANGESTORE k k i i",
              "ZRANGESTORE k k s s BYSCORE REV|ZUNION 2 k k WITHSCORES|ZINTER 2 k k WITHSCORES",
              "ZDIFF 2 k k WITHSCORES|ZUNIONSTORE k 2 k k WEIGHTS f f AGGREGATE MAX",
              "ZINTERSTORE k 2 k k AGGREGATE MIN|ZDIFFSTORE k 2 k k|ZUNIONSTORE k 3 k k k")
          .flatMap(line -> Stream.of(line.split("\\|")))
          .toList();

  /** Templates of stream commands, with the additional placeholder e (entry id). */
  private static final List<String> STREAM_COMMANDS =
      Stream.of(
              "XADD k e m v|XADD k e m v m v|XADD k e m i|XADD k NOMKSTREAM e m v|XADD k 7-* m v",
              "XADD k 7-* m v|XADD k 8-* m v|XADD k 9-* m v|XADD k 9-* m v m i|XADD k 7-* m",
              "XADD k MAXLEN 5 e m v|XADD k MAXLEN = i 9-* m v|XADD k MINID e 9-* m v",
              "XADD k MAXLEN 3 LIMIT 2 e m v|XADD k MAXLEN 3 MINID e e m v|XADD k LIMIT 3 e m v",
              "XLEN k|XLEN k|XRANGE k - +|XRANGE k e e|XRANGE k (e e COUNT 2|XRANGE k e (e COUNT i",
              "XREVRANGE k + -|XREVRANGE k e e COUNT 3|XREVRANGE k (e (e|XRANGE k - + COUNT 1",
              "XREAD STREAMS k e|XREAD COUNT 2 STREAMS k k e e|XREAD COUNT i STREAMS k k k e 0 $",
              "XREAD STREAMS k k 0-0 0|XREAD COUNT 1 STREAMS k >|XREAD COUNT 1 k e|XDEL k e|XDEL k"
                  + " e e",
              "XDEL k e e e|XTRIM k MAXLEN 4|XTRIM k MINID e|XTRIM k MAXLEN i|XTRIM k|XTRIM k"
                  + " MAXLEN",
              "XSETID k 9-7|XSETID k 9-7 ENTRIESADDED 20|XSETID k 9-9 ENTRIESADDED i MAXDELETEDID"
                  + " e",
              "XINFO STREAM k|XINFO STREAM k FULL|XINFO STREAM k FULL COUNT 2|XINFO GROUPS k",
              "XADD k x m v|XRANGE k x +|XRANGE k - 1-y|XREVRANGE k - (z|XINFO CONSUMERS k g|XINFO"
                  + " STREAM k COUNT 1|XREAD|TYPE k|DEL k",
              "RENAME k k|COPY k k REPLACE|PERSIST k|GET k|LPUSH k m",
              "EXPIREAT k 33000000000|EXPIRETIME k|SET k v|DEL k k")
          .flatMap(line -> Stream.of(line.split("\\|")))
          .toList();

  /** Commands whose replies list their elements in no defined order. */
  private static final List<String> UNORDERED =
      List.of("HGETALL", "HKEYS", "HVALS", "SMEMBERS", "SUNION", "SINTER", "SDIFF", "KEYS");

  /**
   * The seed of the random commands. The default value generates, among others, a floating-point
   * sum that Aitta and Redis round differently.
   */
  private final long seed = Long.getLong("aitta.seed", -2669640320358965330L);

  private final Random random = new Random(seed);

  @TempDir private Path folder;

  private String word(String word) {
    return switch (word) {
      case "k" -> "key" + random.nextInt(5);
      case "m" -> "m" + random.nextInt(6);
      case "i" -> "" + (random.nextInt(9) - 4);
      case "f" -> any("1", "2", "2.5", "-0.25", "3", "1e3");
      case "s" -> any("-inf", "+inf", "(1", "1", "2.5", "(3", "1000");
      case "e", "(e" ->
          word.replace("e", any("0", "1", "1-1", "2-0", "3-3", "5", "5-5", "7-1", "8-2", "9-3"));
      case "v" -> any("rye", "oats and barley", "12", "-7", "2.5", "");
      default -> word;
    };
  }

  private String any(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static String normalized(String command, String reply) {
    if (!UNORDERED.contains(command)) {
      return reply;
    }
    String[] elements = reply.replaceAll("^\\[|]$", "").split(", ");
    Arrays.sort(elements);
    return String.join(", ", elements);
  }

  @Test
  void randomCommandsGetTheSameRepliesAsInRedis() throws IOException {
    compare(COMMANDS, 20_000);
  }

  @Test
  void randomStreamCommandsGetTheSameRepliesAsInRedis() throws IOException {
    compare(STREAM_COMMANDS, 5_000);
  }

  private void compare(List<String> commands, int count) throws IOException {
    Installed.requireFile(SERVER, "redis-tools");
    int port;
    try (ServerSocket free = new ServerSocket(0)) {
      port = free.getLocalPort();
    }
    Path named = Files.createSymbolicLink(folder.resolve("redis-server"), SERVER);
    Process server =
        new ProcessBuilder(
                named.toString(), "--bind", "127.0.0.1", "--port", "" + port, "--save", "")
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (RespClient real = connect(port);
        RespClient client = REDIS.connect()) {
      for (int i = 0; i < count; i++) {
        String[] words =
            Arrays.stream(commands.get(random.nextInt(commands.size())).split(" "))
                .map(this::word)
                .toArray(String[]::new);
        String reply = normalized(words[0], client.ask(words));
        String expected = normalized(words[0], real.ask(words));
        if (words[0].endsWith("FLOAT") && differInRounding(reply, expected)) {
          client.ask("DEL", words[1]);
          real.ask("DEL", words[1]);
        } else {
          assertThat(reply)
              .as("-Daitta.seed=%d, command %d: %s", seed, i, String.join(" ", words))
              .isEqualTo(expected);
        }
        if (i % 100 == 0) {
          exchange(client, real, "key" + random.nextInt(5));
          exchange(real, client, "key" + random.nextInt(5));
        }
      }
    } finally {
      server.destroy();
    }
  }

  /**
   * Returns true if two replies differ only by rounding. Redis adds in binary floating point, so it
   * returns 1002.51200000000000001 for 2.512 + 1000.
   */
  private static boolean differInRounding(String reply, String expected) {
    String number = "\"-?[0-9.]+\"";
    return !reply.equals(expected)
        && reply.matches(number)
        && expected.matches(number)
        && Double.parseDouble(reply.replace("\"", ""))
            == Double.parseDouble(expected.replace("\"", ""));
  }

  /**
   * If the key holds a stream, copies it to the other server with DUMP and RESTORE and checks that
   * both servers describe it identically.
   */
  private void exchange(RespClient from, RespClient to, String key) {
    if (from.ask("TYPE", key).equals("+stream")) {
      String dump = from.ask("DUMP", key);
      assertThat(to.ask("RESTORE", "taken", "0", dump.substring(1, dump.length() - 1), "REPLACE"))
          .as("-Daitta.seed=%d, %s", seed, key)
          .isEqualTo("+OK");
      assertThat(to.ask("XINFO", "STREAM", "taken", "FULL", "COUNT", "0"))
          .isEqualTo(from.ask("XINFO", "STREAM", key, "FULL", "COUNT", "0"));
      to.ask("DEL", "taken");
    }
  }

  private static RespClient connect(int port) {
    return Awaitility.await()
        .ignoreExceptionsInstanceOf(UncheckedIOException.class)
        .until(() -> new RespClient("127.0.0.1", port), client -> client != null);
  }
}
