package aitta.simulation;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Runs many schedules and prints those that fail. */
public final class LongRun {
  private static final int MAX_SHRUNK = 20;

  /** Distance of the seeds: those of one theme mostly follow at the same distance. */
  private static final long STEP = Long.getLong("aitta.simulation.step", 1);

  /** First seeds of the themes that take turns: all, unless some are named, in millions. */
  private static final List<Long> THEMES =
      Optional.ofNullable(System.getProperty("aitta.simulation.themes"))
          .map(some -> Stream.of(some.split(",")).map(one -> Long.parseLong(one) * 1_000_000))
          .map(Stream::toList)
          .orElse(Plan.FIRST_SEEDS);

  private final LongFunction<Schedule> schedules;
  private final ThemeTurns turns; // null unless themes take turns
  private final boolean shrinks;
  private final long count;
  private final boolean tell;
  private final AtomicLong next = new AtomicLong();
  private final AtomicInteger done = new AtomicInteger();
  private final AtomicInteger failures = new AtomicInteger();
  private final long started = System.nanoTime();

  private LongRun(
      LongFunction<Schedule> schedules,
      ThemeTurns turns,
      boolean shrinks,
      long count,
      boolean tell) {
    this.schedules = schedules;
    this.turns = turns;
    this.shrinks = shrinks;
    this.count = count;
    this.tell = tell;
  }

  /**
   * @param args first {@link Schedule}, number of them, number of threads; any fourth argument
   *     prints the whole trace of each run, unshrunk. With {@code all} before them, the first is a
   *     number that counts from each of {@link #THEMES}, which get the same time; with {@code
   *     near}, it is that of a variation of each {@link Finding} in turns, and {@code 0/1/1} varies
   *     each twice more. Then findings are neither shrunk nor end the run.
   */
  public static void main(String[] args) throws InterruptedException {
    boolean isSearch = args[0].equals("all") || args[0].equals("near");
    List<String> rest = List.of(args).subList(isSearch ? 1 : 0, args.length);
    LogSilencer.logs();
    Schedule first = Schedule.parse(rest.get(0));
    ThemeTurns turns = args[0].equals("all") ? new ThemeTurns(THEMES, first.seed(), STEP) : null;
    LongFunction<Schedule> schedules =
        switch (args[0]) {
          case "all" -> number -> turns.next();
          case "near" -> nearFindings(first);
          default -> number -> new Schedule(first.seed() + number * STEP, first.variations());
        };
    boolean tell = rest.size() > 3;
    LongRun run =
        new LongRun(schedules, turns, !isSearch && !tell, Long.parseLong(rest.get(1)), tell);
    Thread[] threads = new Thread[Integer.parseInt(rest.get(2))];
    for (int i = 0; i < threads.length; i++) {
      threads[i] = new Thread(run::work);
      threads[i].start();
    }
    for (Thread thread : threads) {
      thread.join();
    }
    System.out.printf(
        "%d schedules, %d of them wrong, %.1f s%n",
        run.done.get(), run.failures.get(), run.seconds());
    if (turns != null) {
      System.out.println(turns);
    }
  }

  private void work() {
    World world = new World();
    long number = next.getAndIncrement();
    while (number < count && (!shrinks || failures.get() < MAX_SHRUNK)) {
      Schedule schedule = schedules.apply(number);
      long begun = System.nanoTime();
      try {
        run(world, schedule);
      } catch (RuntimeException | AssertionError e) {
        failures.incrementAndGet();
        System.out.println(schedule + ": threw " + e);
        e.printStackTrace();
        world.close(); // it may hold what the run has left
        world = new World();
      }
      if (turns != null) {
        turns.took(schedule, System.nanoTime() - begun);
      }
      report(done.incrementAndGet());
      number = next.getAndIncrement();
    }
    world.close();
  }

  private static LongFunction<Schedule> nearFindings(Schedule first) {
    List<Schedule> found =
        Finding.all().stream()
            .map(Finding::schedule)
            .filter(one -> THEMES.contains(ThemeTurns.themeOf(one.seed())))
            .toList();
    return number -> {
      Schedule near = found.get((int) (number % found.size()));
      near = near.varied(first.seed() + number / found.size());
      for (long further : first.variations()) {
        near = near.varied(further);
      }
      return near;
    };
  }

  private void run(World world, Schedule schedule) {
    Simulation.Result result = Simulation.run(world, schedule.plan(), Flaw.NONE);
    if (result.isWrong()) {
      failures.incrementAndGet();
      System.out.println(schedule + ": " + result.wrong().get(0));
      if (shrinks) {
        System.out.println(Shrinker.shrink(world, Flaw.NONE, result).describe() + "\n");
      }
    }
    if (tell) {
      result.trace().forEach(System.out::println);
      System.out.println(result.statistics());
    }
  }

  private void report(int runs) {
    if (runs % Math.max(100, Math.min(10_000, count / 10)) == 0) {
      System.out.printf(
          "%d schedules, %.1f s, CPU time of this thread %.1f s%n",
          runs, seconds(), ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e9);
    }
  }

  private double seconds() {
    return (System.nanoTime() - started) / 1e9;
  }
}
