package aitta.server.strong.replica;

import static aitta.server.strong.replica.RaftReplicaUnderTest.SELF;
import static aitta.server.strong.replica.RaftReplicaUnderTest.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.StrongMessage;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.frontend.redis.command.CommandRequests;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.execution.LeaderRequest;
import aitta.server.support.memory.Permit;
import aitta.testing.DirectRef;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a Raft leader with requests that need much memory or time. A request may use 24 MiB. */
class LongRequestTest {
  private static final String VALUE = "v".repeat(200_000);

  @TempDir Path dir;
  private TestSystem system;
  private RaftReplicaUnderTest replica;
  private final BlockingQueue<PeerMessage.PeerResponse> responses = new LinkedBlockingQueue<>();

  @BeforeEach
  void open() {
    system = TestSystem.withLargeSegments(dir);
    replica = new RaftReplicaUnderTest(system, TableId.log(RaftReplicaUnderTest.RANGE));
    run("SET", "large", VALUE);
  }

  @AfterEach
  void close() {
    try {
      await().until(() -> replica.memory.used() + replica.workers.used() == 0);
    } finally {
      system.close();
    }
  }

  private static String text(Outcome outcome) {
    return new String(((Outcome.CommandsDone) outcome).reply(), StandardCharsets.UTF_8);
  }

  private static String text(PeerMessage.PeerResponse response) {
    return text(((PeerMessage.Forwarded) response).outcome());
  }

  private String run(String... words) {
    return text(replica.run(command(words)));
  }

  private static String[] words(String start, Stream<String> rest) {
    return Stream.concat(Stream.of(start.split(" ")), rest).toArray(String[]::new);
  }

  /** Takes all memory, so that large requests wait until the permit is released. */
  private Permit exhaustMemory() {
    await().until(() -> replica.memory.used() == 0);
    Permit all = replica.memory.newPermit();
    all.adjust(replica.memory.capacity());
    return all;
  }

  /** Sends a request whose responses, including the interim ones, go to {@link #responses}. */
  private void send(Request request, Duration left) {
    long deadline = replica.nowNanos() + left.toNanos();
    replica.tell(
        new RaftReplica.Execute(
            new LeaderRequest(1, SELF, request, deadline, DirectRef.of(responses::add))));
  }

  private PeerMessage.PeerResponse next() throws InterruptedException {
    return responses.poll(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS);
  }

  private PeerMessage.PeerResponse nextFinal() throws InterruptedException {
    PeerMessage.PeerResponse response = next();
    return response instanceof PeerMessage.InProgress ? nextFinal() : response;
  }

  private void pass(long seconds) {
    replica.aheadNanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
  }

  /** Waits until the replica has handled all earlier messages. */
  private void settle() {
    assertThat(run("GET", "missing")).isEqualTo("$-1\r\n");
  }

  @Test
  void requestOverItsBudgetIsRolledBackAndRefused() {
    String script =
        "redis.call('SET', 'a', 1) local s, t = string.rep('x', 1e6), {}"
            + " for i = 1, 2e4 do t[i] = s:sub(1, 4e5) end";
    assertThat(run("EVAL", script, "0"))
        .isEqualTo("-ERR the script needs more than 24 MiB; nothing was done\r\n");
    assertThat(run(words("MGET", Collections.nCopies(200, "large").stream())))
        .isEqualTo("-ERR the request needs more than 24 MiB; nothing was done\r\n");
    assertThat(run("EXISTS", "a")).isEqualTo(":0\r\n");
  }

  @Test
  void rangeServesSmallRequestsWhileALargeOneWaitsForMemory() {
    Permit all = exhaustMemory();
    CompletableFuture<PeerMessage.PeerResponse> large =
        replica.send(command("APPEND", "large", "!"), TestLimits.REQUEST);
    await().until(() -> replica.memory.waiting() == 1);
    assertThat(run("INCR", "small")).isEqualTo(":1\r\n");
    assertThat(large).isNotDone();
    all.release();
    assertThat(text(large.join())).isEqualTo(":200001\r\n");
  }

  @Test
  void executionTimeIncludesTheAttemptsThatWereRolledBack() {
    Permit all = exhaustMemory();
    AtomicInteger attempts = new AtomicInteger();
    replica.beforeLongRun =
        () -> {
          pass(5);
          if (attempts.get() == 0) {
            all.adjust(replica.memory.capacity()); // The first attempt cannot exceed its claim.
          }
          attempts.incrementAndGet();
        };
    CompletableFuture<PeerMessage.PeerResponse> read =
        replica.send(
            command(words("MGET", Collections.nCopies(45, "large").stream())), TestLimits.REQUEST);
    await().until(() -> replica.memory.waiting() == 1);
    all.shrinkTo(0);
    await().until(() -> attempts.get() == 1 && replica.memory.waiting() == 1);
    all.release();

    assertThat(text(read.join()).length()).isGreaterThan(45 * VALUE.length());
    assertThat(((PeerMessage.Forwarded) read.join()).executingMicros())
        .isGreaterThanOrEqualTo(TimeUnit.SECONDS.toMicros(2 * 5));
  }

  @Test
  void largeRequestsThatFitOneAtATimeAreAllServed() {
    Request read = command(words("MGET", Collections.nCopies(45, "large").stream()));
    List<CompletableFuture<PeerMessage.PeerResponse>> all =
        IntStream.range(0, 4).mapToObj(i -> replica.send(read, TestLimits.REQUEST)).toList();
    all.forEach(one -> assertThat(text(one.join()).length()).isGreaterThan(45 * VALUE.length()));
  }

  @Test
  void blockingCommandWithALargeReplyRunsOnAWorker() {
    run("RPUSH", "jobs", VALUE);
    Permit all = exhaustMemory();
    Request take = command("BLPOP", "jobs", "0").with(new Request.Waiter(5, 1, 60_000));
    CompletableFuture<PeerMessage.PeerResponse> taken = replica.send(take, TestLimits.REQUEST);
    await().until(() -> replica.memory.waiting() == 1);
    all.release();
    assertThat(text(taken.join())).contains(VALUE);
    assertThat(run("LLEN", "jobs")).isEqualTo(":0\r\n");
  }

  @Test
  void writeWhoseClientStillWaitsIsExecutedAfterItsFirstDeadline() throws InterruptedException {
    replica.stopClock();
    Permit all = exhaustMemory();
    send(command("APPEND", "large", "!"), TestLimits.REQUEST);
    await().until(() -> replica.memory.waiting() == 1);
    pass(TestLimits.REQUEST.toSeconds() * 2 / 3);
    replica.confirm((PeerMessage.InProgress) next());
    settle();
    pass(TestLimits.REQUEST.toSeconds() * 2 / 3);
    all.release();
    assertThat(text(nextFinal())).isEqualTo(":200001\r\n");
  }

  @Test
  void writeWhoseClientHasLeftIsNotExecutedAfterItsDeadline() throws InterruptedException {
    Permit all = exhaustMemory();
    send(command("APPEND", "large", "!"), TestLimits.REQUEST);
    assertThat(next()).isInstanceOf(PeerMessage.InProgress.class);
    pass(TestLimits.REQUEST.toSeconds() + 1);
    all.release();
    nextFinal();
    assertThat(run("STRLEN", "large")).isEqualTo(":200000\r\n");
  }

  @Test
  void delayedHttpWriteGetsAProgressReport() throws InterruptedException {
    Permit all = exhaustMemory();
    Request write =
        RaftReplicaUnderTest.write(
            Key.of("barn", "k"), new Request.Content(new byte[1 << 20], "text/plain", "", 0));
    send(write, TestLimits.REQUEST);
    assertThat(next()).isInstanceOf(PeerMessage.InProgress.class);
    all.release();
    assertThat(nextFinal()).isInstanceOf(PeerMessage.Forwarded.class);
  }

  @Test
  void largeWriteThatArrivesLateRunsOnlyOnceItsSenderConfirms() throws InterruptedException {
    replica.stopClock();
    send(command("SET", "late", VALUE), Duration.ofSeconds(-1));
    PeerMessage.InProgress report = (PeerMessage.InProgress) next();
    replica.confirm(report);
    assertThat(text(nextFinal())).isEqualTo("+OK\r\n");

    send(command("SET", "abandoned", VALUE), Duration.ofSeconds(-1));
    assertThat(next()).isInstanceOf(PeerMessage.InProgress.class);
    pass(3);
    assertThat(next()).isInstanceOf(StrongMessage.LeaderHint.class);
    assertThat(run("EXISTS", "abandoned")).isEqualTo(":0\r\n");
  }

  @Tag("extended")
  @Test
  void commandThatWouldRunForMinutesIsRefusedAtTheTimeLimit() {
    run(words("SADD s", IntStream.range(0, 20_000).mapToObj(String::valueOf)));
    replica.speedUpExecutionClock();
    Request.RunCommands count =
        command(words("SINTERCARD 20000", Collections.nCopies(20_000, "s").stream()));
    CompletableFuture<PeerMessage.PeerResponse> reply =
        replica.send(
            new Request.RunCommands(count.key(), count.commands(), true, Duration.ofSeconds(2)),
            TestLimits.REQUEST);
    assertThat(run("SCARD", "s")).isEqualTo(":20000\r\n");
    assertThat(text(reply.join()))
        .isEqualTo(
            "-ERR the request has run for more than %d ms; nothing was done\r\n",
            RaftReplicaUnderTest.MAX_RUN_TIME.toMillis());
  }

  @Tag("extended")
  @Test
  void transactionWithThousandsOfCommandsIsApplied() {
    List<List<byte[]>> commands = new ArrayList<>();
    for (int i = 0; i < 10_000; i++) {
      commands.add(Stream.of("HINCRBY", "t" + i, "S", "1").map(Key::utf8).toList());
    }
    byte[] all = CommandRequests.of(true, commands).encode();
    Request transaction =
        new Request.RunCommands(Key.of("redis-0", "any"), all, false, TestLimits.REQUEST);
    assertThat(text(replica.run(transaction))).startsWith("*10000\r\n:1\r\n");
    assertThat(run("DBSIZE")).isEqualTo(":10001\r\n");
  }
}
