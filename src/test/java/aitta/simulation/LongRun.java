package aitta.simulation;

import aitta.simulation.bug.BugHooks;
import aitta.simulation.bug.PlantedBug;
import aitta.simulation.check.Audit;
import aitta.simulation.check.Check;
import aitta.simulation.check.Finding;
import aitta.simulation.runtime.World;
import aitta.simulation.scenario.Names;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.Scenario;
import aitta.simulation.scenario.Schedule;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The command line of the simulation. It exits with status 1 if a run has a finding. */
public final class LongRun {
  private static final String USAGE =
      """
      usage: LongRun COMMAND [--OPTION VALUE]...
        search            run new seeds; each scenario gets the same time
        vary              run variations of the regression seeds
        replay SCHEDULE   print the trace of one run, for example amnesia:4711
        shrink SCHEDULE   print the trace of the smallest plan that fails the same check
      options:
        --minutes N       duration of search and vary (default 1)
        --seed N          first seed, or number of the first variation (default 1)
        --threads N       default 1
        --scenarios A,B   default all
        --bug NAME        plant a bug; a search stops when the bug's check fails
      """;
  private static final Set<String> OPTIONS =
      Set.of("--minutes", "--seed", "--threads", "--scenarios", "--bug");

  private final Map<String, String> options = new HashMap<>();
  private final PlantedBug planted; // null if no bug is planted
  private final Supplier<BugHooks> bug;
  private volatile boolean isCaught;

  private LongRun(List<String> arguments) {
    for (int i = 0; i < arguments.size(); i += 2) {
      if (!OPTIONS.contains(arguments.get(i)) || i + 1 == arguments.size()) {
        throw new IllegalArgumentException(
            "unknown option or missing value: " + arguments.get(i) + "\n" + USAGE);
      }
      options.put(arguments.get(i), arguments.get(i + 1));
    }
    planted =
        options.containsKey("--bug") ? Names.parse(PlantedBug.class, options.get("--bug")) : null;
    bug = planted == null ? BugHooks.NONE : planted;
  }

  public static void main(String[] args) throws InterruptedException {
    LogSilencer.logs();
    List<String> all = List.of(args);
    String command = args.length == 0 ? "" : args[0];
    boolean isClean;
    if (command.equals("search") || command.equals("vary")) {
      LongRun run = new LongRun(all.subList(1, args.length));
      isClean = command.equals("search") ? run.search() : run.vary();
    } else if (args.length > 1 && (command.equals("replay") || command.equals("shrink"))) {
      isClean =
          new LongRun(all.subList(2, args.length))
              .replay(Schedule.parse(args[1]), command.equals("shrink"));
    } else {
      System.err.print(USAGE);
      isClean = false;
    }
    System.exit(isClean ? 0 : 1);
  }

  private boolean replay(Schedule schedule, boolean shrinks) {
    Plan plan = schedule.plan();
    try (World world = new World()) {
      Simulation.Result result = Simulation.run(world, plan, bug);
      if (shrinks && !result.findings().isEmpty()) {
        result = Shrinker.shrink(world, bug, result);
      }
      System.out.println(result.describe() + "\n" + result.statistics());
      return result.findings().isEmpty();
    }
  }

  private boolean search() throws InterruptedException {
    long first = number("--seed");
    return runAll(scenarios(), (scenario, index) -> scenario.inSeries(first, index));
  }

  private boolean vary() throws InterruptedException {
    long first = number("--seed");
    List<Scenario> selected = scenarios();
    Map<Scenario, List<Schedule>> seeds =
        RegressionSeed.all().stream()
            .map(RegressionSeed::schedule)
            .filter(one -> selected.contains(one.scenario()))
            .collect(Collectors.groupingBy(Schedule::scenario));
    if (seeds.isEmpty()) {
      throw new IllegalArgumentException(
          "there is no regression seed of " + Names.of(selected) + "; use search instead");
    }
    return runAll(
        seeds.keySet(),
        (scenario, index) -> {
          List<Schedule> own = seeds.get(scenario);
          return own.get((int) (index % own.size())).varied(first + index / own.size());
        });
  }

  private List<Scenario> scenarios() {
    String names = options.get("--scenarios");
    return names == null
        ? List.of(Scenario.values())
        : Stream.of(names.split(",")).map(name -> Names.parse(Scenario.class, name)).toList();
  }

  private long number(String option) {
    return Long.parseLong(options.getOrDefault(option, "1"));
  }

  private boolean runAll(
      Collection<Scenario> scenarios, BiFunction<Scenario, Long, Schedule> series)
      throws InterruptedException {
    long deadline =
        System.nanoTime()
            + (long) (Double.parseDouble(options.getOrDefault("--minutes", "1")) * 60e9);
    SearchStatistics tally = new SearchStatistics(scenarios);
    List<Thread> threads =
        Stream.generate(() -> new Thread(() -> work(tally, series, deadline)))
            .limit(number("--threads"))
            .toList();
    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }
    if (!isCaught) {
      tally.print(System.out);
    }
    return tally.failedRuns() == 0;
  }

  private void work(
      SearchStatistics tally, BiFunction<Scenario, Long, Schedule> series, long deadline) {
    World world = new World();
    while (!isCaught && System.nanoTime() - deadline < 0) {
      Schedule schedule = tally.next(series);
      long begun = System.nanoTime();
      Audit audit = null;
      try {
        Simulation.Result result = Simulation.run(world, schedule.plan(), bug);
        audit = result.audit();
        report(schedule, result);
      } catch (RuntimeException | Error e) {
        System.out.println(schedule + " threw " + e);
        e.printStackTrace();
        world.close(); // The failed run may have left actors or timers behind.
        world = new World();
      }
      tally.add(schedule, audit, System.nanoTime() - begun);
    }
    world.close();
  }

  /** Prints the first finding of each check, and stops the search if the planted bug was caught. */
  private void report(Schedule schedule, Simulation.Result result) {
    Set<Check> printed = EnumSet.noneOf(Check.class);
    for (Finding finding : result.findings()) {
      if (printed.add(finding.check())) {
        System.out.println(schedule + " " + finding);
      }
    }
    if (planted != null && result.hasFailed(planted.check)) {
      isCaught = true;
    }
  }
}
