package aitta.core.strong.row;

/**
 * Stops a request that cannot finish with the time or memory of its current attempt, or whose
 * result is no longer needed. The request is rolled back and may run again. This class extends
 * {@link Error}, so that neither a script nor a transaction can catch it.
 */
public final class RerunError extends Error {
  private static final long serialVersionUID = 1;

  private final long neededBytes;

  public RerunError(long neededBytes) {
    super(null, null, false, false);
    this.neededBytes = neededBytes;
  }

  /** Returns the memory that the attempt could not get, or 0 if memory was not the reason. */
  public long neededBytes() {
    return neededBytes;
  }
}
