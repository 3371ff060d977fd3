package aitta.server.frontend.redis.script;

/** Tells of an argument that a function can't take. The function adds its name. */
final class BadArgumentException extends RuntimeException {

  private final int at;

  BadArgumentException(int at, String why) {
    super(why, null, false, false);
    this.at = at;
  }

  /** The text that Lua has for it. */
  String of(String function) {
    return "bad argument #" + at + " to '" + function + "' (" + getMessage() + ")";
  }
}
