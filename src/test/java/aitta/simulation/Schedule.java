package aitta.simulation;

import aitta.simulation.Plan.Action;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Name of a plan: {@code 4711} is that of a seed, {@code 4711/23} its 23rd variation, and {@code
 * 4711/23/5} a variation of that.
 *
 * <p>A variation is nearly the same story: a request more or less, a pause longer or shorter, other
 * delays of messages. A plan that once found a bug has reached a corner that chance seldom reaches,
 * and its variations look around there.
 */
record Schedule(long seed, List<Long> variations) {
  /** Seeds at this distance have the same theme, clocks and limits, see {@link Plan}. */
  private static final long SAME_KIND = 1024 * 3 * 5 * 7;

  /** Themes begin at multiples of this. */
  private static final long BLOCK = 50_000_000;

  Schedule {
    variations = List.copyOf(variations);
  }

  static Schedule of(long seed) {
    return new Schedule(seed, List.of());
  }

  static Schedule parse(String name) {
    List<Long> numbers = Stream.of(name.split("/")).map(Long::valueOf).toList();
    return new Schedule(numbers.get(0), numbers.subList(1, numbers.size()));
  }

  Schedule varied(long number) {
    return new Schedule(seed, Stream.concat(variations.stream(), Stream.of(number)).toList());
  }

  Plan plan() {
    Plan plan = Plan.of(seed);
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
    return new Plan(seed, plan.founders(), plan.nodes(), plan.replicas(), plan.keys(), actions);
  }

  /** The seed of a plan decides on the delays of messages and disks. */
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
      case 1 -> actions.set(index, one.drawn(random.nextLong()));
      case 2 -> actions.set(index, one.at(before + pause));
      case 3 -> {
        long shift = before + pause - one.atMillis();
        actions.subList(index, actions.size()).replaceAll(all -> all.at(all.atMillis() + shift));
      }
      default -> {
        if (other.kind().isOfClient()) { // themes count on how many faults they have
          Action again = random.nextBoolean() ? other : other.drawn(random.nextLong());
          actions.add(index + 1, again.at(one.atMillis() + pause));
        }
      }
    }
  }

  @Override
  public String toString() {
    return seed + variations.stream().map(number -> "/" + number).collect(Collectors.joining());
  }
}
