package aitta.server.frontend.redis.command;

import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The options of SCAN, HSCAN, SSCAN and ZSCAN.
 *
 * @param count the number of elements to examine in one call
 * @param type the key type to filter by; null for all types
 * @param namesOnly whether to return only names (NOVALUES or NOSCORES)
 */
public record ScanOptions(Glob pattern, int count, @Nullable String type, boolean namesOnly) {
  /**
   * The lower bound for COUNT. Smaller pages would make a scan slower through extra round trips.
   */
  private static final int MIN_COUNT = 1000;

  private static final int MAX_COUNT = 10_000;

  /**
   * Parses the options that start at index {@code from}.
   *
   * @param extraOption the option that this command accepts in addition to MATCH and COUNT; null if
   *     there is none
   */
  public static ScanOptions of(CommandCall call, int from, @Nullable String extraOption) {
    Glob pattern = Glob.ALL;
    long count = MIN_COUNT;
    String type = null;
    boolean isBare = false;
    for (int i = from; i < call.size(); i++) {
      String word = call.word(i);
      if (word.equals("MATCH")) {
        pattern = new Glob(call.bytes(++i));
      } else if (word.equals("COUNT")) {
        count = call.integer(++i);
      } else if (!word.equals(extraOption)) {
        throw new RedisError(RedisError.SYNTAX);
      } else if (word.equals("TYPE")) {
        type = call.text(++i);
      } else {
        isBare = true;
      }
    }
    RedisError.syntaxErrorIf(count < 1);
    return new ScanOptions(
        pattern, (int) Math.min(MAX_COUNT, Math.max(MIN_COUNT, count)), type, isBare);
  }

  public static Reply page(long cursor, List<Reply> found) {
    return Reply.array(Reply.of(Long.toString(cursor)), Reply.all(found));
  }
}
