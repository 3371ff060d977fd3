package aitta.server.frontend.redis.command;

import aitta.core.request.Request.Waiter;
import aitta.server.frontend.redis.protocol.RedisError;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** Extracts the timeout of a blocking command, such as BLPOP, from its arguments. */
@FunctionalInterface
public interface BlockTimeout {
  /** The timeout of commands that never block. */
  BlockTimeout NONE = command -> 0;

  /**
   * Returns the timeout in milliseconds: 0 to reply immediately, or {@link Waiter#FOR_EVER} to
   * block indefinitely.
   *
   * @throws RedisError if the argument is not a valid timeout
   */
  long millis(Arguments command);

  /**
   * Returns a parser for a timeout argument in seconds, where 0 means to block indefinitely.
   *
   * @param at the index of the argument; a negative index counts from the end
   */
  static BlockTimeout secondsAt(int at) {
    return command -> {
      int index = at < 0 ? command.size() + at : at;
      BigDecimal seconds =
          CommandCall.decimal(command.bytes(index), "ERR timeout is not a float or out of range");
      if (seconds.signum() < 0) {
        throw new RedisError("ERR timeout is negative");
      }
      BigDecimal millis = seconds.movePointRight(3).setScale(0, RoundingMode.CEILING);
      if (millis.toBigInteger().bitLength() >= Long.SIZE) {
        throw new RedisError("ERR timeout is out of range");
      }
      return millis.signum() == 0 ? Waiter.FOR_EVER : millis.longValue();
    };
  }
}
