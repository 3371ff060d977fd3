package aitta.cli.load;

/** Determines when each operation of a load test is due. This class is not thread-safe. */
final class RequestSchedule {
  private final double perSecond;
  private long startNanos;
  private long taken;

  private RequestSchedule(double perSecond) {
    this.perSecond = perSecond;
  }

  /** Returns a closed-loop schedule: an operation is due as soon as a connection is free. */
  static RequestSchedule closed() {
    return new RequestSchedule(0);
  }

  /**
   * Returns an open-loop schedule: operations are due at a fixed rate, even if no connection is
   * free.
   */
  static RequestSchedule open(double perSecond) {
    return new RequestSchedule(perSecond);
  }

  void begin(long nowNanos) {
    startNanos = nowNanos;
    taken = 0;
  }

  boolean isOpen() {
    return perSecond > 0;
  }

  /** Returns the {@link System#nanoTime} at which the next operation is due. */
  long dueNanos(long nowNanos) {
    return isOpen() ? startNanos + (long) (taken * 1e9 / perSecond) : nowNanos;
  }

  void take() {
    taken++;
  }
}
