package aitta.server.strong.execution;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.strong.DecidedRows;
import aitta.core.strong.row.LogTime;
import aitta.server.cluster.peer.ClusterClock;
import aitta.server.support.clock.NodeClock;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the log time of a range with three owners, whose wall clocks the tests set. */
class EntryClockTest {
  private static final long MINUTE = 60_000;
  private static final long DAY = 1_440 * MINUTE;
  private static final long YEARS = 3_650 * DAY;
  private static final List<NodeId> IDS =
      List.of(new NodeId("a"), new NodeId("b"), new NodeId("c"));

  private long now = 1_800_000_000_000L;
  private long lastEntryMillis;
  private final DecidedRows rows = new DecidedRows();
  private final Owner a = new Owner(IDS.get(0));
  private final Owner b = new Owner(IDS.get(1));
  private final Owner c = new Owner(IDS.get(2));
  private List<Owner> running = List.of(a, b, c);

  private final class Owner {
    private final NodeId id;
    private long errorMillis;
    private ClusterClock cluster;
    private EntryClock clock;

    Owner(NodeId id) {
      this.id = id;
      start();
    }

    void start() {
      long started = now;
      NodeClock own =
          new NodeClock(() -> now + errorMillis, () -> (now - started) * 1_000_000, Duration.ZERO);
      cluster = new ClusterClock(id, own);
      clock = new EntryClock(own, cluster);
      clock.committed(lastEntryMillis);
    }

    /** Commits an entry as the leader, and returns its time. */
    LogTime write() {
      LogTime time = clock.now(IDS, rows);
      assertThat(time.millis()).isGreaterThanOrEqualTo(lastEntryMillis);
      rows.passTo(time.millis());
      rows.run(objects -> {
        objects.rows().setOffset(time.offsetMillis());
        objects.rows().confirmOffset();
      });
      commit(time.millis());
      return time;
    }
  }

  private void commit(long millis) {
    lastEntryMillis = millis;
    running.forEach(owner -> owner.clock.committed(millis));
  }

  /** Lets time pass, and then the running owners exchange their status reports. */
  private void pass(long millis) {
    now += millis;
    for (Owner from : running) {
      running.forEach(to -> to.cluster.received(from.id, from.cluster.ownMillis(), 0));
    }
  }

  private void restartAfter(long downtimeMillis, Owner... owners) {
    now += downtimeMillis;
    running = List.of(owners);
    running.forEach(Owner::start);
    pass(0);
  }

  private void setAllClocksOffBy(long millis) {
    running.forEach(owner -> owner.errorMillis = millis);
    pass(0);
  }

  private LogTime correct() {
    return new LogTime(now, 0);
  }

  @ParameterizedTest
  @ValueSource(longs = {DAY, -DAY, YEARS, -YEARS})
  void oneWrongClockHasNoEffect(long error) {
    pass(0);
    a.write();
    a.errorMillis = error;
    assertThat(a.write()).as("when the leader's clock jumps").isEqualTo(correct());
    pass(MINUTE);
    assertThat(a.write()).isEqualTo(correct());
    assertThat(a.cluster.millis()).isEqualTo(now);
    assertThat(b.write()).as("when a follower's clock is wrong").isEqualTo(correct());
    restartAfter(MINUTE, a, b, c);
    assertThat(a.write()).as("when it is elected").isEqualTo(correct());
    restartAfter(MINUTE, a, b);
    assertThat(a.write()).as("when the third owner is down").isEqualTo(correct());
  }

  @Test
  void outdatedReadingOfACorrectedClockFormsNoMajorityWithTheNextWrongClock() {
    b.errorMillis = DAY;
    pass(0);
    a.write();
    now += 100;
    b.errorMillis = 0;
    a.errorMillis = DAY;
    assertThat(a.write()).isEqualTo(correct());
  }

  @Test
  void delayedReadingsDoNotSetTheTimeBack() {
    pass(0);
    a.write();
    pass(MINUTE);
    a.cluster.received(b.id, now - MINUTE, MINUTE);
    a.cluster.received(c.id, now - MINUTE, MINUTE);
    assertThat(a.write()).isEqualTo(correct());
  }

  @Test
  void logThatIsAheadKeepsItsOffsetAcrossIdlePeriodsFailoversAndDowntime() {
    setAllClocksOffBy(DAY);
    a.write();
    setAllClocksOffBy(0);
    assertThat(a.write()).isEqualTo(new LogTime(now + DAY, DAY));
    pass(2 * DAY);
    assertThat(b.write()).isEqualTo(new LogTime(now + DAY, DAY));
    restartAfter(MINUTE, a, b, c);
    assertThat(c.write()).isEqualTo(new LogTime(now + DAY, DAY));
  }

  @Test
  void correctionOfClocksThatWereBehindDoesNotCountAsElapsedTime() {
    pass(0);
    a.write();
    setAllClocksOffBy(-YEARS);
    assertThat(a.write()).isEqualTo(new LogTime(now, YEARS));
    setAllClocksOffBy(0);
    restartAfter(MINUTE, a, b, c);
    assertThat(a.write()).isEqualTo(correct());
  }

  /** A leader of release 1.0.0 records no offset, and its log time can run slower than a clock. */
  @Test
  void offsetIsMeasuredAgainAfterEntriesOfTheFirstRelease() {
    commit(now + DAY);
    restartAfter(0, a, b, c);
    assertThat(a.write()).isEqualTo(new LogTime(now + DAY, DAY));
    pass(2 * MINUTE);
    commit(lastEntryMillis + MINUTE);
    assertThat(b.write()).isEqualTo(new LogTime(now + DAY - MINUTE, DAY - MINUTE));
  }
}
