package aitta.cli.load;

import aitta.cli.load.OperationSource.LoadOperation;
import java.util.BitSet;
import java.util.SplittableRandom;

/** Generates reads and writes in a given ratio, and verifies the result of each read. */
final class OperationMix implements OperationSource {
  private static final int NEVER_WRITTEN = 0;
  private static final int TRIES = 64;

  private final KeyChooser chooser;
  private final int readPercent;
  private final TestValues values;
  // The sequence number of the latest acknowledged write, by key index.
  private final int[] acknowledged;
  // The sequence number of the latest write that was sent, by key index.
  private final int[] started;
  private final BitSet beingWritten;
  private final SplittableRandom random;
  // Whether two writes to the same key have ever been in flight together. If so, their order is
  // unknown and stale reads are no longer detected.
  private boolean overlaps;

  /**
   * Creates the generator.
   *
   * @param acknowledged the sequence number of the latest acknowledged write, by key index, or 0 if
   *     the key was never written; updated in place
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
    // Skip keys that already have a write in flight, because the order of concurrent writes cannot
    // be checked.
    for (int i = 0; beingWritten.get(into.key) && i < TRIES; i++) {
      into.key = (into.key + 1) % acknowledged.length;
    }
    // All tried keys can be busy if there are fewer keys than connections.
    overlaps |= beingWritten.get(into.key);
    beingWritten.set(into.key);
    into.number = ++started[into.key];
    return true;
  }

  @Override
  public TestValues values() {
    return values;
  }

  @Override
  public Verdict onResponse(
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
