package aitta.server.frontend.redis;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.quota.Charges;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.DecidedRows;
import aitta.server.frontend.redis.command.CommandRequests;
import aitta.server.frontend.redis.command.OverQuota;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.execution.RedisCommandExecutor;
import aitta.server.frontend.redis.execution.RedisCommandLimiter;
import aitta.server.frontend.redis.script.LuaScripts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the commands of a database whose quota is reached. */
class OverQuotaTest {
  private static final String REFUSED = "-OOM command not allowed: why";

  private final DecidedRows rows = new DecidedRows();
  private final RedisCommandLimiter limiter = new RedisCommandLimiter();
  private final RedisCommandExecutor executor =
      new RedisCommandExecutor(new Random(7), new LuaScripts());
  private boolean isOver;

  private static List<byte[]> words(String... words) {
    return Stream.of(words).map(word -> word.getBytes(StandardCharsets.UTF_8)).toList();
  }

  /** Runs one command, or several as a transaction. */
  private String run(String... lines) {
    return send(Stream.of(lines).map(line -> words(line.split(" ", -1))).toList());
  }

  private String eval(String script) {
    return send(List.of(words("EVAL", script, "0")));
  }

  private String send(List<List<byte[]>> all) {
    byte[] plain = CommandRequests.of(all.size() > 1, all).encode();
    Request.RunCommands request =
        new Request.RunCommands(
            Key.of("redis-0", "any"),
            isOver ? limiter.limited(plain, "why", 200) : plain,
            false,
            Duration.ofSeconds(1));
    Outcome outcome = rows.decide(objects -> executor.run(request, objects));
    return new String(((Outcome.CommandsDone) outcome).reply(), StandardCharsets.UTF_8).strip();
  }

  @Test
  void refusedCommandsAreThoseThatAddData() {
    assertThat(DataCommands.all())
        .filteredOn(command -> OverQuota.refuses(command, words(command.name(), "CREATE", "STORE")))
        .extracting(command -> command.name())
        .containsExactlyInAnyOrder(
            ("APPEND BITFIELD BITOP COPY DECR DECRBY GETSET HINCRBY HINCRBYFLOAT HMSET HSET HSETNX"
                    + " INCR INCRBY INCRBYFLOAT LINSERT LPUSH LPUSHX LSET MSET MSETNX PFADD PFMERGE"
                    + " PSETEX RESTORE RESTORE-ASKING RPUSH RPUSHX SADD SDIFFSTORE SET SETBIT SETEX"
                    + " SETNX SETRANGE SINTERSTORE SORT SUNIONSTORE XADD XGROUP XSETID ZADD"
                    + " ZDIFFSTORE ZINCRBY ZINTERSTORE ZRANGESTORE ZUNIONSTORE")
                .split(" "));
  }

  @Test
  void queueCanBeDrainedButNotFilled() {
    run("RPUSH jobs 1 2");
    isOver = true;
    assertThat(run("RPUSH jobs 3")).isEqualTo(REFUSED);
    assertThat(run("SORT jobs store copy")).isEqualTo(REFUSED);
    assertThat(run("SORT jobs")).startsWith("*2");
    assertThat(run("LMOVE jobs busy LEFT RIGHT")).endsWith("1");
    assertThat(run("LREM busy 1 1", "LPOP jobs")).startsWith("*2");
    assertThat(run("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void transactionThatAddsDataIsRefusedAsAWhole() {
    run("SET a 1");
    isOver = true;
    assertThat(run("DEL a", "SET b 2")).startsWith("-EXECABORT").contains("OOM");
    assertThat(run("EXISTS a")).isEqualTo(":1");
  }

  @Test
  void scriptMayReadAndRemove() {
    run("SET a 1");
    isOver = true;
    assertThat(eval("return redis.call('set', 'b', redis.call('get', 'a'))")).startsWith(REFUSED);
    assertThat(eval("redis.pcall('set', 'b', 1) redis.pcall('set', 'b', 1) return 7"))
        .isEqualTo(":7");
    assertThat(eval("return redis.call('del', 'a', 'b')")).isEqualTo(":1");
  }

  @Test
  void scriptThatHasWrittenFinishesUnlessItAddsMoreThanItsAllowance() {
    run("RPUSH jobs first second");
    isOver = true;
    assertThat(eval("return redis.call('set', 'big', redis.call('lpop', 'jobs'):rep(100))"))
        .isEqualTo(REFUSED);
    assertThat(run("LLEN jobs")).isEqualTo(":2");
    assertThat(run("EXISTS big")).isEqualTo(":0");
    assertThat(eval("return redis.call('set', 'lock', redis.call('lpop', 'jobs'))"))
        .isEqualTo("+OK");
  }

  @Test
  void newWorkersMayJoinAConsumerGroupUpToALimit() {
    run("XGROUP CREATE s g 0 MKSTREAM");
    run("XADD s 1-1 f v");
    isOver = true;
    assertThat(run("XGROUP CREATECONSUMER s g c")).isEqualTo(REFUSED);
    assertThat(run("XREADGROUP GROUP g c0 STREAMS s >")).contains("1-1");
    for (int i = 1; i < OverQuota.MAX_CONSUMERS; i++) {
      assertThat(run("XCLAIM s g c" + i + " 0 1-1")).contains("1-1");
    }
    assertThat(run("XCLAIM s g more 0 1-1")).isEqualTo(REFUSED);
    assertThat(run("XREADGROUP GROUP g more STREAMS s 0")).isEqualTo(REFUSED);
    assertThat(run("XACK s g 1-1")).isEqualTo(":1");
    assertThat(run("XGROUP DESTROY s g")).isEqualTo(":1");
  }

  @Test
  void emptyElementsAreCharged() {
    run("RPUSH list   ");
    assertThat(rows.<Long>decide(objects -> objects.bucket("redis-0").size().charge()))
        .isEqualTo(Charges.KEY_BYTES + 3 * Charges.MEMBER_BYTES);
  }

  @Test
  void refusalsAreCountedInTheRepliesOfAPipeline() {
    String replies = REFUSED + "\r\n$29\r\n" + REFUSED + "\r\n-ERR no\r\n" + REFUSED + "\r\n";
    assertThat(limiter.refusalsIn(replies.getBytes(StandardCharsets.UTF_8))).isEqualTo(2);
  }
}
