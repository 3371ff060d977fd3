package aitta.server.frontend.redis.script;

/**
 * Ends a script for good. An {@link Error}, since the interpreter makes errors that scripts can
 * catch of all exceptions.
 */
final class StoppedError extends Error {

  StoppedError(String why) {
    super(why, null, false, false);
  }

  /**
   * @param cause what the command of a script has thrown
   */
  StoppedError(RuntimeException cause) {
    super(null, cause, false, false);
  }
}
