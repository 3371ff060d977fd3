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
  private final int[] acknowledged; // The latest acknowledged write of each key.
  private final int[] started; // The latest write sent for each key.
  private final BitSet beingWritten;
  private final SplittableRandom random;
  // Whether two writes of one key have ever overlapped, which disables the check for stale reads.
  private boolean overlaps;

  /**
   * Creates the generator.
   *
   * @param acknowledged the number of the latest acknowledged write of each key, or 0 if the key
   *     was never written; updated in place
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
    // Concurrent writes of one key have no verifiable order, so skip keys that are being written.
    for (int i = 0; beingWritten.get(into.key) && i < TRIES; i++) {
      into.key = (into.key + 1) % acknowledged.length;
    }
    // This happens if there are fewer keys than connections.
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
