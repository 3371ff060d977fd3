package aitta.bench;

import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.SplittableRandom;

/** Creates typical siblings for benchmarks. */
final class BenchSiblings {
  static final long FIRST = Dot.FIRST_RANDOM + 1;
  static final long SECOND = Dot.FIRST_RANDOM + 2;
  private static final int VALUE_BYTES = 1024;

  private BenchSiblings() {}

  /**
   * Returns siblings that hold a single version, and whose causal context has {@code writers}
   * entries.
   */
  static Siblings one(int writers, long counter) {
    Siblings siblings = Siblings.EMPTY;
    for (int i = 0; i < writers; i++) {
      Dot dot = new Dot(FIRST + i, counter + i);
      siblings =
          siblings.write(
              siblings.context().join(Context.upTo(FIRST + i, counter + i - 1)), version(dot));
    }
    return siblings;
  }

  /** Returns siblings that hold two concurrent versions. */
  static Siblings two() {
    Siblings one = one(1, 300);
    return one.write(Context.EMPTY, version(new Dot(SECOND, 7)));
  }

  private static Version version(Dot dot) {
    byte[] value = new byte[VALUE_BYTES];
    new SplittableRandom(dot.counter()).nextBytes(value);
    return new Version(dot, 1L << 41, false, false, 0, "application/octet-stream", "", value);
  }
}
