package aitta.core.feed;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.feed.FeedModel.Kind;
import aitta.core.feed.FeedModel.Mistake;
import aitta.core.feed.FeedModel.Step;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Searches for histories in which a change feed client silently misses a change. In each history,
 * owners write, crash and garbage-collect tombstones while the client switches between them.
 */
class ReaderSearchTest {
  private static final int STATES = Integer.getInteger("aitta.feed.states", 20_000);
  private static final int WALKS = Integer.getInteger("aitta.feed.walks", 5_000);

  private record Trace(FeedModel world, List<Step> steps) {}

  /** Explores the short histories of two owners and one key breadth-first. */
  @Tag("extended")
  @Test
  void feedClientMissesNoChangeInAnyShortHistory() {
    assertThat(search(Mistake.NONE)).isEmpty();
  }

  private static String search(Mistake mistake) {
    Deque<Trace> open =
        new ArrayDeque<>(List.of(new Trace(new FeedModel(2, 1, mistake), List.of())));
    Set<String> seen = new HashSet<>();
    while (!open.isEmpty() && seen.size() < STATES) {
      Trace trace = open.poll();
      for (Step step : trace.world().steps()) {
        FeedModel next = trace.world().copy();
        if (next.play(step) && seen.add(next.name())) {
          List<Step> steps = new ArrayList<>(trace.steps());
          steps.add(step);
          String wrong = wrong(next, 2);
          if (!wrong.isEmpty()) {
            return wrong + " after " + steps;
          }
          open.add(new Trace(next, steps));
        }
      }
    }
    return "";
  }

  private static String wrong(FeedModel world, int owners) {
    for (int last = 0; last < owners; last++) {
      String wrong = world.wrong(last);
      if (!wrong.isEmpty()) {
        return wrong;
      }
    }
    return "";
  }

  @Test
  void feedClientMissesNoChangeInLongRandomHistories() {
    for (long seed = 0; seed < WALKS; seed++) {
      assertThat(walk(seed, Mistake.NONE)).isEmpty();
    }
  }

  /** Replays a specific history that the random walks reach too rarely. */
  @Test
  void feedClientStillReceivesAKeysPreviousChangeIfDiskLossErasesTheLatest() {
    assertThat(afterLostChange(Mistake.NONE)).isEmpty();
    assertThat(afterLostChange(Mistake.BEHIND_AS_AT_THE_END)).isNotEmpty();
  }

  private static String afterLostChange(Mistake mistake) {
    FeedModel world = new FeedModel(2, 1, mistake);
    List.of(
            new Step(Kind.WRITE, 0, 0),
            new Step(Kind.SEND, 0, 1),
            new Step(Kind.BEGIN, 0, 1),
            new Step(Kind.FINISH, 0, 1),
            new Step(Kind.WRITE, 0, 0),
            new Step(Kind.READ, 0, 0),
            new Step(Kind.LOSE_ONLY_DISK, 0, 0))
        .forEach(step -> assertThat(world.play(step)).as("%s", step).isTrue());
    return wrong(world, 2);
  }

  @ParameterizedTest
  @EnumSource(
      mode = EnumSource.Mode.EXCLUDE,
      names = {"NONE", "BEHIND_AS_AT_THE_END"})
  void randomSearchDetectsEveryBugInjectedIntoTheChangeFeedModel(Mistake mistake) {
    String wrong = "";
    for (long seed = 0; seed < 20 * WALKS && wrong.isEmpty(); seed++) {
      wrong = walk(seed, mistake);
    }
    assertThat(wrong).isNotEmpty();
  }

  private static String walk(long seed, Mistake mistake) {
    Random random = new Random(seed);
    int owners = 2 + random.nextInt(2);
    FeedModel world = new FeedModel(owners, 1 + random.nextInt(2), mistake);
    List<Step> all = world.steps();
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      Step step = all.get(random.nextInt(all.size()));
      if (world.play(step)) {
        steps.add(step);
      }
    }
    String wrong = wrong(world, owners);
    return wrong.isEmpty() ? "" : "seed " + seed + ": " + wrong + " after " + steps;
  }
}
