package aitta.server.frontend.redis.command;

import aitta.core.quorum.Request.Waiter;
import aitta.server.frontend.redis.protocol.RedisError;
import java.math.BigDecimal;
import java.math.RoundingMode;

/** Time that a client gives for waiting in a command. */
@FunctionalInterface
public interface Patience {
  /** That of commands that answer at once. */
  Patience NONE = command -> 0;

  /**
   * Reads the time.
   *
   * @return ms; 0 to answer at once, {@link Waiter#FOR_EVER} for no end
   * @throws RedisError if it is none
   */
  long millis(Arguments command);

  /**
   * Time in seconds, 0 for no end.
   *
   * @param at place of the argument; negative if counted from the end
   */
  static Patience secondsAt(int at) {
    return command -> {
      int place = at < 0 ? command.size() + at : at;
      BigDecimal seconds =
          Call.decimal(command.bytes(place), "ERR timeout is not a float or out of range");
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
