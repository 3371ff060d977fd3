package aitta.server.frontend.redis.script;

/**
 * Signals an invalid argument to a Lua library function. {@link ReadOnlyTable} catches it and adds
 * the function's name to the message.
 */
final class BadArgumentException extends RuntimeException {

  private final int at;

  BadArgumentException(int at, String why) {
    super(why, null, false, false);
    this.at = at;
  }

  /** Returns the error message in the format that Lua 5.1 uses. */
  String of(String function) {
    return "bad argument #" + at + " to '" + function + "' (" + getMessage() + ")";
  }
}
