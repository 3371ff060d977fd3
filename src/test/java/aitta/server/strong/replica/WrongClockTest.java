package aitta.server.strong.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.server.eventual.replica.TestJournal;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.table.TableId;
import aitta.testing.TestLimits;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the sole owner of a range after its wall clock was wrong and has been corrected. */
class WrongClockTest {
  private static final TableId TABLE = TableId.log(RaftReplicaUnderTest.RANGE);
  private static final Key KEY = Key.of("redis-0", "k");
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;

  @TempDir Path dir;
  private TestSystem system;
  private RaftReplicaUnderTest replica;

  @BeforeEach
  void open() {
    system = TestSystem.onVirtualTime(new TestJournal(), dir);
    replica = new RaftReplicaUnderTest(system, TABLE);
  }

  @AfterEach
  void close() {
    system.close();
  }

  private String run(Object... words) {
    String[] texts = Arrays.stream(words).map(String::valueOf).toArray(String[]::new);
    Outcome outcome = replica.run(RaftReplicaUnderTest.command(texts));
    return new String(((Outcome.CommandsDone) outcome).reply(), StandardCharsets.UTF_8).trim();
  }

  private long number(Object... words) {
    return Long.parseLong(run(words).substring(1));
  }

  private void writeWithClockOffBy(long millis) {
    run("SET", "other", "1");
    replica.aheadMillis.set(millis);
    run("SET", "other", "2");
    replica.aheadMillis.set(0);
  }

  private void restart(long downtimeMillis) {
    system.stop(replica.actor);
    replica = new RaftReplicaUnderTest(system, TABLE, downtimeMillis);
  }

  @ParameterizedTest
  @CsvSource({"1, true", "1, false", "3650, true", "-1, true", "-3650, false"})
  void absoluteTimesWorkOnceTheClockIsCorrected(long days, boolean restarts) {
    writeWithClockOffBy(days * DAY);
    if (restarts) {
      restart(0);
    }
    long now = replica.nowMillis();
    run("SET", "k", "v", "PXAT", now + HOUR);
    assertThat(number("PEXPIRETIME", "k")).isEqualTo(now + HOUR);
    assertThat(number("PTTL", "k")).isBetween(HOUR / 2, HOUR + 1_000);
    assertThat(number("EVAL", "return redis.call('TIME')[1] * 1000", 0))
        .isBetween(now - HOUR, now + HOUR);
    String id = run("XADD", "s", "*", "f", "v").lines().toList().get(1);
    assertThat(Long.parseLong(id.split("-")[0])).isBetween(now - HOUR, now + HOUR);

    Outcome read =
        replica.run(new Request.Read(KEY, ConsistencyLevel.QUORUM, true, TestLimits.REQUEST));
    assertThat(((Outcome.ReadDone) read).siblings().versions())
        .singleElement()
        .satisfies(version -> {
          assertThat(version.expiresAtMillis()).isEqualTo(now + HOUR);
          assertThat(version.lastModifiedMillis()).isLessThan(now + HOUR);
        });
  }

  @Test
  void keyThatExpiredByTheWrongClockStaysExpired() {
    run("SET", "k", "v", "PX", HOUR);
    writeWithClockOffBy(DAY);
    restart(0);
    assertThat(number("EXISTS", "k")).isZero();
  }

  @Test
  void downtimeCountsTowardsTtlsWhileTheLogIsAheadOfTheClock() {
    writeWithClockOffBy(DAY);
    run("SET", "k", "v", "PX", HOUR);
    run("SET", "later", "v", "PX", 3 * HOUR);
    restart(2 * HOUR);
    assertThat(number("EXISTS", "k")).isZero();
    assertThat(number("PTTL", "later")).isBetween(HOUR / 2, HOUR + 1_000);
  }

  @Test
  void latestPossibleExpiryTimeIsReportedWithoutOverflow() {
    run("SET", "k", "v");
    for (long days : new long[] {0, 1}) {
      writeWithClockOffBy(days * DAY);
      assertThat(number("PEXPIREAT", "k", Long.MAX_VALUE)).isEqualTo(1);
      assertThat(number("PEXPIRETIME", "k")).isEqualTo(Long.MAX_VALUE);
      assertThat(number("EXPIRETIME", "k")).isEqualTo(Long.MAX_VALUE / 1000 + 1);
    }
  }
}
