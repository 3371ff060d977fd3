package aitta.server.strong.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.DecidedRows;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.RetryReplies;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.Meter;
import aitta.core.strong.row.RerunError;
import aitta.core.strong.row.Transaction;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.command.CommandRequests;
import aitta.server.frontend.redis.execution.RedisCommandExecutor;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.script.LuaScripts;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the execution and deduplication of Redis pipelines. Each request runs in its own entry on a
 * fresh leader, which knows only the stored rows.
 */
class AtMostOnceTest {
  private static final Request.DedupId DEDUP_ID = new Request.DedupId(7, 20, 3);

  private final DecidedRows rows = new DecidedRows();
  private final AtomicBoolean isDiskFull = new AtomicBoolean();
  private BooleanSupplier hasTime = () -> true;

  static Request.RunCommands pipeline(List<String> lines) {
    List<List<byte[]>> commands =
        lines.stream()
            .map(line ->
                Stream.of(line.split(" "))
                    .map(word -> word.getBytes(StandardCharsets.US_ASCII))
                    .toList())
            .toList();
    CommandRequest request = CommandRequests.of(16 << 20, false, commands);
    return new Request.RunCommands(
        Key.of("redis-0", "any"), request.encode(), false, Duration.ofSeconds(9));
  }

  private Outcome run(Request request) {
    RedisCommandExecutor commands = new RedisCommandExecutor(new Random(1), new LuaScripts());
    RequestExecutor executor =
        new RequestExecutor() {
          @Override
          public Outcome run(Request one, ObjectStore objects, int n) {
            return commands.run((Request.RunCommands) one, objects);
          }

          @Override
          public List<Request> split(Request all) {
            return RedisCommandExecutor.split(all);
          }
        };
    AllOrNothing whole = new AllOrNothing(() -> 1, isDiskFull::get);
    AtMostOnce leader = new AtMostOnce(executor, () -> 1, whole);
    // Each reading of the clock takes a microsecond, so only a long script exceeds the time limit.
    Meter.Gauge gauge =
        new Meter.Gauge() {
          private long nanos;

          @Override
          public long allocatedBytes() {
            return 0;
          }

          @Override
          public long nanos() {
            nanos += 1_000;
            return nanos;
          }
        };
    Meter.Limits brief = new Meter.Limits(Long.MAX_VALUE, Duration.ofMillis(1), true);
    return rows.decide(
        new Meter(gauge, brief, bytes -> true), objects -> leader.run(request, objects, hasTime));
  }

  private String replies(Request request) {
    byte[] replies = ((Outcome.CommandsDone) run(request)).reply();
    return new String(replies, StandardCharsets.US_ASCII).replace("\r\n", " ").trim();
  }

  private String replies(String... lines) {
    return replies(pipeline(List.of(lines)));
  }

  private Outcome refusalOf(Consumer<ObjectStore> work) {
    AllOrNothing whole = new AllOrNothing(() -> 1, () -> false);
    return rows.decide(
        Meters.running(32 << 20, Duration.ofHours(1)),
        objects ->
            whole.run(
                pipeline(List.of("GET a")),
                objects,
                () -> {
                  work.accept(objects);
                  return null;
                }));
  }

  @Test
  void requestOverALimitIsNotReportedAsTemporaryOverload() {
    Key key = Key.of("barn", "k");
    List<Outcome> refusals =
        List.of(
            refusalOf(objects -> objects.meter().reserve(64 << 20)),
            refusalOf(objects -> objects.rows().put(key.name(), new byte[Transaction.MAX_BYTES])));
    assertThat(refusals).hasOnlyElementsOfType(Outcome.TooLarge.class);
    assertThat(refusals.stream().map(refusal -> RedisError.of(refusal, false).getMessage()))
        .containsExactly(
            "ERR the request needs more than 32 MiB; nothing was done",
            "ERR the request changes more than 19 MiB, the limit of one Raft entry; nothing was done");
  }

  @Test
  void failingCommandDoesNotStopTheRestOfThePipeline() {
    assertThat(replies("SET a 1", "LPUSH a x", "INCR a", "GET a"))
        .matches("\\+OK -WRONGTYPE .* :2 \\$1 2");
  }

  @Test
  void retriedPipelineGetsItsStoredRepliesWithoutRunningAgain() {
    Request.RunCommands request = pipeline(Collections.nCopies(500, "INCR a"));
    String first = replies(request.at(DEDUP_ID));
    assertThat(first).startsWith(":1 :2 ").endsWith(" :500");
    // This request's reply is stored in the same row as the first request's reply.
    replies(pipeline(List.of("INCR b")).at(new Request.DedupId(7, 21, 1)));
    assertThat(replies(request.at(DEDUP_ID.repeated()))).isEqualTo(first);
    assertThat(replies("GET a")).isEqualTo("$3 500");
  }

  @Test
  void retriedPipelineStopsAtTheSameCommandAsItsFirstAttempt() {
    Request.RunCommands request = pipeline(List.of("INCR a", "INCR a"));
    hasTime = () -> false;
    assertThat(replies(request.at(DEDUP_ID))).isEqualTo(":1");
    hasTime = () -> true;
    assertThat(replies(request.at(DEDUP_ID.repeated()))).isEqualTo(":1");
    assertThat(replies("GET a")).isEqualTo("$1 1");
  }

  @Test
  void pipelinedCommandIsRolledBackIfItsReplyExceedsTheTotalReplySizeLimit() {
    String job = "x".repeat(AtMostOnce.MAX_WRITE_BYTES / 3);
    replies("RPUSH jobs " + String.join(" ", Collections.nCopies(5, job)));
    Request.RunCommands request = pipeline(Collections.nCopies(5, "LPOP jobs"));
    String first = replies(request.at(DEDUP_ID));
    assertThat(first.split(" ")).filteredOn(job::equals).hasSize(2);
    assertThat(replies(request.at(DEDUP_ID.repeated()))).isEqualTo(first);
    assertThat(replies("LLEN jobs")).isEqualTo(":3");
  }

  @Test
  void maximumSizeReplyIsKeptForRetriesUntilTheNextRequest() {
    replies("RPUSH jobs " + "x".repeat(1 << 20) + " b");
    Request.RunCommands pop = pipeline(List.of("LPOP jobs"));
    String job = replies(pop.at(DEDUP_ID));
    assertThat(replies(pop.at(DEDUP_ID.repeated()))).hasSizeGreaterThan(1 << 20).isEqualTo(job);
    assertThat(replies(pop.at(DEDUP_ID.next()))).isEqualTo("$1 b");
    assertThat(rows.ofObjects()).allMatch(row -> rows.get(row).length < 1 << 20);
  }

  @Test
  void largestValueFitsIntoAnEntryWithTheLongestKeyAndStoredReply() {
    String key = "k".repeat(Key.MAX_NAME_BYTES);
    replies("SET " + key + " " + "o".repeat(RetryReplies.MAX_STORED_BYTES - 20));
    Request.RunCommands set =
        pipeline(List.of("SET " + key + " " + "n".repeat(16 << 20) + " EX 100 GET"));
    assertThat(replies(set.at(DEDUP_ID)).substring(0, 12)).matches("\\$\\d+ o+");
    assertThat(replies("STRLEN " + key)).isEqualTo(":" + (16 << 20));
  }

  /** A node with a heap of 512 MiB lets one request use 69 MiB. */
  @ParameterizedTest
  @ValueSource(strings = {"SET k ", "HSET k f "})
  void largestValueReplacesAnotherWithinTheMemoryOfASmallNode(String command) {
    Request.RunCommands write = pipeline(List.of(command + "x".repeat(16 << 20)));
    RedisCommandExecutor commands = new RedisCommandExecutor(new Random(1), new LuaScripts());
    replies(command + "small"); // Loading the classes allocates memory too.
    for (int i = 0; i < 2; i++) {
      Outcome outcome =
          rows.decide(
              Meters.running(69 << 20, Duration.ofHours(1)),
              objects ->
                  commands.run(
                      (Request.RunCommands) RedisCommandExecutor.split(write).get(0), objects));
      assertThat(((Outcome.CommandsDone) outcome).reply()).asString().doesNotStartWith("-");
    }
  }

  @Test
  void repliesAreStoredEvenIfThePipelineFillsTheRaftEntry() {
    List<String> commands = new ArrayList<>();
    commands.add("SETRANGE large " + (Transaction.MAX_BYTES / 2) + " x");
    commands.add("SETRANGE other " + (Transaction.MAX_BYTES / 2 - 10_000) + " x");
    IntStream.range(0, 500).forEach(i -> commands.add("INCR key" + i));
    String first = replies(pipeline(commands).at(DEDUP_ID));
    assertThat(first.split(" ")).hasSizeBetween(20, 500);
    assertThat(replies(pipeline(commands).at(DEDUP_ID.repeated()))).isEqualTo(first);
  }

  @Test
  void commandRunsOnlyOnceEvenIfItsReplyIsTooLargeToStore() {
    replies("RPUSH jobs " + "x".repeat(RetryReplies.MAX_STORED_BYTES) + " b c");
    Request.RunCommands request = pipeline(List.of("LPOP jobs", "LPOP jobs"));
    assertThat(replies(request.at(DEDUP_ID))).endsWith("xx");
    assertThat(((Outcome.QuorumNotMet) run(request.at(DEDUP_ID.repeated()))).leavesEffectUnknown())
        .isFalse();
    assertThat(replies("LLEN jobs")).isEqualTo(":2");
  }

  @Test
  void pipelineStopsBeforeACommandThatWouldOverflowTheRaftEntry() {
    int offset = Transaction.MAX_BYTES / 3;
    assertThat(
            replies(
                    Stream.of("a", "b", "c")
                        .map(key -> "SETRANGE " + key + " " + offset + " x")
                        .toArray(String[]::new))
                .split(" "))
        .containsExactly(":" + (offset + 1), ":" + (offset + 1));
    assertThat(replies("EXISTS a b", "EXISTS c")).isEqualTo(":2 :0");
  }

  @Test
  void pipelineStopsAtTheFirstCommandThatAddsDataWhenTheDiskIsFull() {
    replies("SET a 1", "SET b 1");
    isDiskFull.set(true);
    assertThat(replies("DEL a", "SET c 1", "DEL b")).isEqualTo(":1");
    Outcome refusal = run(pipeline(List.of("SET c 1", "DEL b")));
    assertThat(((Outcome.QuorumNotMet) refusal).leavesEffectUnknown()).isFalse();
    assertThat(replies("EXISTS b", "EXISTS c")).isEqualTo(":1 :0");
  }

  @Test
  void slowScriptMovesToItsOwnThreadOnlyIfItIsFirstInThePipeline() {
    String script = "EVAL redis.call('INCR','a')while(true)do\tend 0";
    assertThat(replies("INCR a", script, "INCR a")).isEqualTo(":1");
    assertThatThrownBy(() -> replies(script, "INCR a")).isInstanceOf(RerunError.class);
    assertThat(replies("GET a")).isEqualTo("$1 1");
  }
}
