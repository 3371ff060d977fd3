package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.List;

/**
 * Options of a scan.
 *
 * @param count number that is looked at in one step
 * @param type of the keys; null for any
 * @param isBare whether only names are wanted
 */
public record ScanOptions(Glob pattern, int count, String type, boolean isBare) {
  /** Least number that is looked at in one step: more steps would cost more. */
  private static final int LEAST = 1000;

  private static final int MOST = 10_000;

  /**
   * Reads the options.
   *
   * @param own the option that this scan has beside those of all; null for none
   */
  public static ScanOptions of(Call call, int from, String own) {
    Glob pattern = Glob.ALL;
    long count = LEAST;
    String type = null;
    boolean isBare = false;
    for (int i = from; i < call.size(); i++) {
      String word = call.word(i);
      if (word.equals("MATCH")) {
        pattern = new Glob(call.bytes(++i));
      } else if (word.equals("COUNT")) {
        count = call.integer(++i);
      } else if (!word.equals(own)) {
        throw new RedisError(RedisError.SYNTAX);
      } else if (word.equals("TYPE")) {
        type = call.text(++i);
      } else {
        isBare = true;
      }
    }
    if (count < 1) {
      throw new RedisError(RedisError.SYNTAX);
    }
    return new ScanOptions(pattern, (int) Math.min(MOST, Math.max(LEAST, count)), type, isBare);
  }

  public static Reply step(long cursor, List<Reply> found) {
    return Reply.array(Reply.of(Long.toString(cursor)), Reply.all(found));
  }
}
