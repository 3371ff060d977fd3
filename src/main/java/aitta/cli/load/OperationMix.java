package aitta.cli.load;

import aitta.cli.load.OperationSource.LoadOperation;
import java.util.BitSet;
import java.util.SplittableRandom;

/** Mixes reads and writes in a given proportion, with keys from a chooser. */
final class OperationMix implements OperationSource {
  private static final int NEVER_WRITTEN = 0;
  private static final int TRIES = 64;

  private final KeyChooser chooser;
  private final int readPercent;
  private final TestValues values;
  private final int[] acknowledged; // newest acknowledged write of each key
  private final int[] started; // newest sent write of each key
  private final BitSet beingWritten;
  private final SplittableRandom random;
  private boolean overlaps; // whether writes of the key overlapped, so that their order is unknown

  /**
   * @param acknowledged number of the newest acknowledged write, by key, 0 for none; updated
   */
  OperationMix(
      KeyChooser chooser, int readPercent, TestValues values, int[] acknowledged, long seed) {
    this.chooser = chooser;
    this.readPercent = readPercent;
    this.values = values;
    this.acknowledged = acknowledged;
    this.started = acknowledged.clone();
    this.beingWritten = new BitSet(acknowledged.length);
    this.random = new SplittableRandom(seed);
  }

  @Override
  public boolean next(LoadOperation into) {
    into.read = random.nextInt(100) < readPercent;
    into.key = chooser.next(random);
    if (into.read) {
      into.number = acknowledged[into.key];
      return true;
    }
    // Overlapping writes of one key have no order that could be checked, so the next key is taken.
    for (int i = 0; beingWritten.get(into.key) && i < TRIES; i++) {
      into.key = (into.key + 1) % acknowledged.length;
    }
    overlaps |= beingWritten.get(into.key); // fewer keys than connections
    beingWritten.set(into.key);
    into.number = ++started[into.key];
    return true;
  }

  @Override
  public TestValues values() {
    return values;
  }

  @Override
  public Verdict answered(
      LoadOperation operation, int status, byte[] body, int offset, int length) {
    if (!operation.read) {
      beingWritten.clear(operation.key);
      if (status != 204) {
        return Verdict.FAILED;
      }
      acknowledged[operation.key] = Math.max(acknowledged[operation.key], operation.number);
      return Verdict.FINE;
    }
    if (status == 200) {
      if (values.check(body, offset, length, operation.key) != TestValues.Finding.GOOD) {
        return Verdict.CORRUPT;
      }
      boolean stale = !overlaps && TestValues.numberOf(body, offset) < operation.number;
      return stale ? Verdict.STALE : Verdict.FINE;
    }
    if (status == 404) {
      return operation.number == NEVER_WRITTEN ? Verdict.FINE : Verdict.MISSING;
    }
    return status == 300 ? Verdict.SIBLINGS : Verdict.FAILED;
  }
}
