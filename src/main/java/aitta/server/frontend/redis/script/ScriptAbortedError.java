package aitta.server.frontend.redis.script;

/**
 * Aborts a script in a way that the script cannot catch. It extends {@link Error} because LuaJ
 * converts every {@link Exception} into a Lua error that {@code pcall} can catch.
 */
final class ScriptAbortedError extends Error {

  ScriptAbortedError(String why) {
    super(why, null, false, false);
  }

  /**
   * Wraps an exception from a Redis command. {@link LuaScripts} rethrows the cause once the
   * interpreter has unwound.
   */
  ScriptAbortedError(RuntimeException cause) {
    super(null, cause, false, false);
  }
}
