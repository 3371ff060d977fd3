package aitta.cli.load;

/**
 * Supplies the operations of a load test and verifies their responses. Implementations are not
 * thread-safe.
 */
interface OperationSource {
  /**
   * Stores the next operation in {@code into}.
   *
   * @return false if no operations are left
   */
  boolean next(LoadOperation into);

  /** Returns the generator of the values to write. */
  TestValues values();

  /**
   * Verifies the response to an operation.
   *
   * @param status the HTTP status, or 0 if no response arrived
   * @param body a buffer that holds the value from {@code offset} to {@code offset + length}
   */
  Verdict onResponse(LoadOperation operation, int status, byte[] body, int offset, int length);

  /** The outcome of verifying a response. */
  enum Verdict {
    /** The response is correct. */
    FINE,
    /** The read returned siblings, whose values are not checked. */
    SIBLINGS,
    /** The read returned a value that was never written to this key. */
    CORRUPT,
    /** The read found no value, although a write had been acknowledged. */
    MISSING,
    /** The read returned an older write than the last one acknowledged before the read began. */
    STALE,
    /** The response had an error status, or no response arrived. */
    FAILED
  }

  /** An operation in flight. Each connection reuses one instance to avoid allocation. */
  static final class LoadOperation {
    boolean read;
    int key;

    /**
     * For a write, the sequence number of this write among the writes to its key. For a read, the
     * lowest sequence number that the returned value may have without being stale.
     */
    int number;
  }
}
