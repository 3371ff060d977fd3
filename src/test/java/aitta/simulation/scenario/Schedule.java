package aitta.simulation.scenario;

import aitta.simulation.scenario.Plan.Action;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The name of a run. {@code amnesia:4711} is a scenario with a seed, {@code amnesia:4711/23} is its
 * 23rd variation, and {@code amnesia:4711/23/5} is a variation of that. A suffix such as {@code
 * ,+backup,-clock-jumps} switches {@link Option}s on or off.
 *
 * <p>A variation adds or drops a request, or changes pauses and message delays. A plan that once
 * found a bug has reached a rare state, and its variations explore the states near it.
 *
 * @param switches names of options, each preceded by + or -
 */
public record Schedule(Scenario scenario, long seed, List<Long> variations, List<String> switches) {
  private static final Pattern SYNTAX =
      Pattern.compile("([a-z-]+):(\\d+(?:/\\d+)*)((?:,[+-][a-z-]+)*)");

  /**
   * Seeds that differ by a multiple of this value select the same clock skew and limits; see {@link
   * Plan}.
   */
  private static final long SAME_KIND = 1024 * 3 * 5 * 7;

  /**
   * Seeds are grouped in blocks of this size. A variation's seed stays in the same block as the
   * original seed.
   */
  private static final long BLOCK = 50_000_000;

  public Schedule {
    variations = List.copyOf(variations);
    switches = List.copyOf(switches);
  }

  public static Schedule parse(String name) {
    Matcher parts = SYNTAX.matcher(name);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "invalid schedule '" + name + "'; write SCENARIO:SEED, for example amnesia:4711");
    }
    List<Long> numbers = Stream.of(parts.group(2).split("/")).map(Long::valueOf).toList();
    return new Schedule(
        Names.parse(Scenario.class, parts.group(1)),
        numbers.get(0),
        numbers.subList(1, numbers.size()),
        Stream.of(parts.group(3).split(",")).skip(1).toList());
  }

  public Schedule varied(long number) {
    return new Schedule(
        scenario, seed, Stream.concat(variations.stream(), Stream.of(number)).toList(), switches);
  }

  public Plan plan() {
    Plan plan = scenario.plan(seed);
    for (String one : switches) {
      plan = plan.with(Names.parse(Option.class, one.substring(1)), one.startsWith("+"));
    }
    SplittableRandom random = new SplittableRandom(seed);
    for (long number : variations) {
      random = new SplittableRandom(random.nextLong() + number);
      plan = vary(plan, random);
    }
    return plan;
  }

  private static Plan vary(Plan plan, SplittableRandom random) {
    List<Action> actions = new ArrayList<>(plan.actions());
    int changes = 1 + random.nextInt(3 + actions.size() / 4);
    for (int i = 0; i < changes && !actions.isEmpty(); i++) {
      change(actions, random.nextInt(actions.size()), random);
      actions.sort(Comparator.comparingLong(Action::atMillis));
    }
    long seed = random.nextBoolean() ? plan.seed() : ofSameKind(plan.seed(), random);
    return new Plan(
        seed, plan.options(), plan.founders(), plan.nodes(), plan.layout(), plan.keys(), actions);
  }

  /**
   * Returns a nearby seed that selects the same clock skew and limits, but different message delays
   * and disk latencies.
   */
  private static long ofSameKind(long seed, SplittableRandom random) {
    long first = seed - seed % BLOCK / SAME_KIND * SAME_KIND;
    return first + random.nextLong(BLOCK / SAME_KIND) * SAME_KIND;
  }

  private static void change(List<Action> actions, int index, SplittableRandom random) {
    Action one = actions.get(index);
    long before = index == 0 ? 0 : actions.get(index - 1).atMillis();
    long pause = random.nextLong(2L << random.nextInt(12)); // mostly short, up to 4 s
    Action other = actions.get(random.nextInt(actions.size()));
    switch (random.nextInt(7)) {
      case 0 -> actions.remove(index);
      case 1 -> actions.set(index, one.withSeed(random.nextLong()));
      case 2 -> actions.set(index, one.at(before + pause));
      case 3 -> {
        long shift = before + pause - one.atMillis();
        actions.subList(index, actions.size()).replaceAll(all -> all.at(all.atMillis() + shift));
      }
      default -> {
        // Duplicate only client requests, because scenarios rely on having an exact number of
        // faults.
        if (other.kind().isOfClient()) {
          Action again = random.nextBoolean() ? other : other.withSeed(random.nextLong());
          actions.add(index + 1, again.at(one.atMillis() + pause));
        }
      }
    }
  }

  @Override
  public String toString() {
    return Names.of(scenario)
        + ":"
        + seed
        + variations.stream().map(number -> "/" + number).collect(Collectors.joining())
        + switches.stream().map(one -> "," + one).collect(Collectors.joining());
  }
}
