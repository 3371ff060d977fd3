package aitta.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Runs random plans and expects no finding. {@code -Daitta.simulation.schedules=N} sets their
 * number; {@link LongRun} runs any number and prints all findings.
 */
class SimulationTest {
  private static final long SCHEDULES = Long.getLong("aitta.simulation.schedules", 3_000);

  private static final int THREADS = 2;

  @BeforeAll
  static void silenceLogs() {
    LogSilencer.logs();
  }

  @Test
  void promisesHoldUnderAllFaults() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_ALL, SCHEDULES);
  }

  @Test
  void requestsOnStrongBucketsAreDoneOneAfterTheOther() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_STRONG, SCHEDULES / 15);
  }

  @Test
  void objectsEndAsAWholeAndOnlyOnce() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_LIVES, SCHEDULES / 15);
  }

  @Test
  void whatIsSetBackStaysSoWhateverItsOwnerHasMissed() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_RESETS, SCHEDULES / 5);
  }

  @Test
  void countersEndInTimeAndNoSooner() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_COUNTERS, SCHEDULES / 5);
  }

  @Test
  void conditionalFieldsBringTheirTimeToLiveOnlyIfTheyAreWritten() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_LEASES, SCHEDULES / 30);
  }

  @Test
  void readersOfAllFieldsSeeNoneThatHasEndedThoughOwnersHaveMissedThat()
      throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_PAGES, SCHEDULES / 15);
  }

  @Test
  void aClientThatIsAloneIsAnsweredAsByASingleCopy() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_ONE_CLIENT, SCHEDULES / 15);
  }

  @Test
  void anOwnerThatHasMissedWholeLivesOfAnObjectEndsNothingAndRevivesNothing()
      throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_STALE_OWNERS, SCHEDULES / 5);
  }

  @Test
  void anObjectThatIsReplacedAsItExpiresBeginsAnewByAllClocks() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_CLOSE_ENDS, SCHEDULES / 5);
  }

  @Test
  void plainAndConditionalWritesOfOneCartLoseNoItem() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_CARTS, SCHEDULES / 5);
  }

  @Test
  void aLeavingNodeLosesNothingThatItTakesAtItsEnd() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_DEPARTURES, SCHEDULES / 30);
  }

  @Test
  void ownersOfStrongBucketsMayLoseTheirDisks() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_LOST_LOGS, SCHEDULES / 30);
  }

  @Test
  void decidedEntriesOutlastLeadersAndOwnersThoughSomeMissThem() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_LOST_ENTRIES, SCHEDULES / 30);
  }

  @Test
  void jobsAreGivenOnceToWhoeverWaits() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_JOBS, SCHEDULES / 30);
  }

  @Test
  void logsOutlastDamagedTablesFullDisksAndLittleMemory() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_LOG_FAULTS, SCHEDULES / 30);
  }

  @Test
  void eventualFieldsAndStrongBucketsKeepTheirPromisesSideBySide() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_BOTH, SCHEDULES / 30);
  }

  @Test
  void timesToLiveOfStrongObjectsCountByTheTimeOfTheLog() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_STRONG_TTLS, SCHEDULES / 30);
  }

  @Test
  void restoresHaveWhatTheOwnersHave() throws InterruptedException {
    runAll(Plan.FIRST_SEED_WITH_BACKUPS, SCHEDULES / 30);
  }

  private static void runAll(long first, long count) throws InterruptedException {
    AtomicLong next = new AtomicLong(first);
    ConcurrentLinkedQueue<String> wrong = new ConcurrentLinkedQueue<>();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      threads.add(new Thread(() -> run(next, first + count, wrong)));
    }
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
    assertThat(wrong).as("%s", wrong.peek()).isEmpty();
    assertThat(next.get()).isGreaterThan(first + count);
  }

  private static void run(AtomicLong next, long end, ConcurrentLinkedQueue<String> wrong) {
    try (World world = new World()) {
      for (long seed = next.getAndIncrement();
          seed < end && wrong.isEmpty();
          seed = next.getAndIncrement()) {
        Simulation.Result result = Simulation.run(world, Plan.of(seed), Flaw.NONE);
        if (result.isWrong()) {
          wrong.add(Shrinker.shrink(world, Flaw.NONE, result).describe());
        }
      }
    } catch (RuntimeException e) {
      wrong.add(e.toString());
    }
  }

  /**
   * Disks restored from snapshots, machines moved: nobody has caught up, and nobody is known to
   * have been further. That must not need an operator.
   */
  @Test
  void copiesOfAllDirectoriesServeAgain() {
    try (World world = new World()) {
      for (long seed = 1; seed <= SCHEDULES / 10; seed++) {
        Plan plan = Plan.of(seed);
        if (plan.isMoving()) {
          continue; // a new owner verifies nobody
        }
        Simulation.Result result = Simulation.run(world, plan.withCopiedDisks(), Flaw.NONE);
        assertThat(result.isWrong())
            .as(() -> Shrinker.shrink(world, Flaw.NONE, result).describe())
            .isFalse();
      }
    }
  }

  @Test
  void aSeedReplaysExactly() {
    List<Simulation.Result> first = new ArrayList<>();
    try (World world = new World()) {
      for (long seed = 1; seed <= 10; seed++) {
        first.add(Simulation.run(world, Plan.of(seed), Flaw.NONE));
      }
    }
    try (World world = new World()) {
      for (long seed = 10; seed >= 1; seed--) {
        Simulation.Result again = Simulation.run(world, Plan.of(seed), Flaw.NONE);
        assertThat(again.trace()).isEqualTo(first.get((int) seed - 1).trace());
        assertThat(again.statistics()).isEqualTo(first.get((int) seed - 1).statistics());
      }
    }
  }
}
