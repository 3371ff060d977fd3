package aitta.client;

import aitta.client.error.AittaException;
import aitta.client.error.RefusedException;

/** The result of one operation in a batch. */
public sealed interface BatchResult {
  /** The result of a get, or the new value of a counter after an increment. */
  record Read(ReadResult result) implements BatchResult {}

  /** Result of an acknowledged put or delete. */
  record Done(WriteResult written) implements BatchResult {}

  /**
   * The failure of one operation. The other operations of the batch are not affected.
   *
   * @param problem the reason for the failure, which also reports {@link
   *     AittaException#mayHaveTakenEffect whether the operation may have taken effect}
   */
  record Failed(RefusedException problem) implements BatchResult {}
}
