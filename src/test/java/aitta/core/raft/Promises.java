package aitta.core.raft;

/** Lets tests in other packages evaluate a {@link Promise}. */
public final class Promises {
  private Promises() {}

  /** Returns whether a peer that restarts with this state and last entry keeps the promise. */
  public static boolean isKept(Promise promise, HardState state, Position last) {
    return promise.isKept(state.term(), state.vote() != null, Position.newer(state.floor(), last));
  }
}
