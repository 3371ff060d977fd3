package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongFunction;

/** A short random history of one key at its owners, in which a law has to hold after each step. */
public abstract class LawRun {
  private static final long HISTORIES = Long.getLong("aitta.lives.histories", 10_000);
  private static final int STEPS = 20;

  protected final SplittableRandom random;

  /** What has happened, told if the law is broken. */
  protected final List<String> story = new ArrayList<>();

  protected LawRun(long seed) {
    random = new SplittableRandom(seed);
  }

  /** Runs the histories of many seeds, and fails with the first that breaks the law. */
  public static void check(LongFunction<LawRun> ofSeed) {
    for (long seed = 0; seed < HISTORIES; seed++) {
      LawRun run = ofSeed.apply(seed);
      for (int step = 0; step < STEPS; step++) {
        run.step();
        assertThat(run.wrong()).as("seed %d: %s", seed, run.story).isEmpty();
      }
    }
  }

  protected abstract void step();

  /** Says what breaks the law now. */
  protected abstract List<String> wrong();
}
