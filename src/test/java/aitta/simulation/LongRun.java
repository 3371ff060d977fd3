package aitta.simulation;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Runs many seeds and prints those that fail. */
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

  private final boolean allThemes;
  private final long first;
  private final long count;
  private final boolean tell;
  private final AtomicLong next = new AtomicLong();
  private final AtomicInteger done = new AtomicInteger();
  private final AtomicInteger failures = new AtomicInteger();
  private final long started = System.nanoTime();

  private LongRun(boolean allThemes, long first, long count, boolean tell) {
    this.allThemes = allThemes;
    this.first = first;
    this.count = count;
    this.tell = tell;
  }

  /**
   * @param args first seed, number of seeds, number of threads; any fourth argument prints the
   *     trace of each run. With {@code all} before them, the first seed counts from each of {@link
   *     #THEMES} in turns, and findings are neither shrunk nor end the run.
   */
  public static void main(String[] args) throws InterruptedException {
    boolean allThemes = args[0].equals("all");
    List<String> rest = List.of(args).subList(allThemes ? 1 : 0, args.length);
    LogSilencer.logs();
    LongRun run =
        new LongRun(
            allThemes, Long.parseLong(rest.get(0)), Long.parseLong(rest.get(1)), rest.size() > 3);
    Thread[] threads = new Thread[Integer.parseInt(rest.get(2))];
    for (int i = 0; i < threads.length; i++) {
      threads[i] = new Thread(run::work);
      threads[i].start();
    }
    for (Thread thread : threads) {
      thread.join();
    }
    System.out.printf(
        "%d seeds, %d of them wrong, %.1f s%n", run.done.get(), run.failures.get(), run.seconds());
  }

  private void work() {
    World world = new World();
    long number = next.getAndIncrement();
    while (number < count && (allThemes || failures.get() < MAX_SHRUNK)) {
      long seed = seed(number);
      try {
        run(world, seed);
      } catch (RuntimeException | AssertionError e) {
        failures.incrementAndGet();
        System.out.println(seed + ": threw " + e);
        e.printStackTrace();
        world.close(); // it may hold what the run has left
        world = new World();
      }
      report(done.incrementAndGet());
      number = next.getAndIncrement();
    }
    world.close();
  }

  private long seed(long number) {
    int themes = THEMES.size();
    return allThemes
        ? THEMES.get((int) (number % themes)) + first + number / themes * STEP
        : first + number * STEP;
  }

  private void run(World world, long seed) {
    Simulation.Result result = Simulation.run(world, Plan.of(seed), Flaw.NONE);
    if (result.isWrong()) {
      failures.incrementAndGet();
      System.out.println(seed + ": " + result.wrong().get(0));
      if (!allThemes) {
        System.out.println(Shrinker.shrink(world, Flaw.NONE, result).describe() + "\n");
      }
    }
    if (tell) {
      result.trace().forEach(System.out::println);
      System.out.println(result.statistics());
    }
  }

  private void report(int seeds) {
    if (seeds % Math.max(100, Math.min(10_000, count / 10)) == 0) {
      System.out.printf(
          "%d seeds, %.1f s, CPU time of this thread %.1f s%n",
          seeds, seconds(), ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() / 1e9);
    }
  }

  private double seconds() {
    return (System.nanoTime() - started) / 1e9;
  }
}
