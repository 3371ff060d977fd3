package aitta.server.frontend.redis.datatype.stream;

import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.protocol.RedisError;
import org.jspecify.annotations.Nullable;

/**
 * The trimming options of XADD or XTRIM.
 *
 * @param kept the minimum number of entries to keep (MAXLEN)
 * @param before only entries with a lower id are deleted (MINID)
 * @param limit the maximum number of entries to delete (LIMIT)
 * @param onlyExisting whether XADD must not create a missing stream (NOMKSTREAM)
 * @param nextArgument the index of the first argument after the options
 */
record StreamTrim(
    long kept, @Nullable StreamId before, long limit, boolean onlyExisting, int nextArgument) {
  /**
   * The default LIMIT for approximate trimming ({@code ~}): the most entries that one command
   * deletes.
   */
  private static final long DEFAULT_LIMIT = 10_000;

  /** Parses the trimming options and applies defaults for those that are missing. */
  private static final class Parser {
    private final CommandCall call;
    private long kept = -1;
    private @Nullable StreamId before;
    private long limit = -1;
    private boolean isApproximate;
    private boolean onlyExisting;
    private int at = 2;

    Parser(CommandCall call) {
      this.call = call;
    }

    /** Consumes one option. Returns false if the next argument is not an option. */
    boolean next(boolean isXadd) {
      String word = call.word(at);
      boolean hasMore = at + 1 < call.size();
      if (hasMore && (word.equals("MAXLEN") || word.equals("MINID"))) {
        threshold(word.equals("MAXLEN"));
      } else if (hasMore && word.equals("LIMIT")) {
        limit = call.integer(++at);
        if (limit < 0) {
          throw new RedisError("ERR The LIMIT argument must be >= 0.");
        }
      } else if (isXadd && word.equals("NOMKSTREAM")) {
        onlyExisting = true;
      } else {
        return false;
      }
      at++;
      return true;
    }

    private void threshold(boolean ofLength) {
      if (trims()) {
        throw new RedisError(
            "ERR syntax error, MAXLEN and MINID options at the same time are not compatible");
      }
      String sign = at + 2 < call.size() ? call.word(at + 1) : "";
      isApproximate = sign.equals("~");
      at += isApproximate || sign.equals("=") ? 2 : 1;
      if (!ofLength) {
        before = StreamIds.parse(call.bytes(at), 0);
        return;
      }
      kept = call.integer(at);
      if (kept < 0) {
        throw new RedisError("ERR The MAXLEN argument must be >= 0.");
      }
    }

    private boolean trims() {
      return kept >= 0 || before != null;
    }

    StreamTrim trim() {
      if (limit > 0 && !trims()) {
        throw new RedisError(
            "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
      }
      if (limit >= 0 && !isApproximate) {
        throw new RedisError("ERR syntax error, LIMIT cannot be used without the special ~ option");
      }
      long most = limit > 0 ? limit : limit < 0 && isApproximate ? DEFAULT_LIMIT : Long.MAX_VALUE;
      return new StreamTrim(Math.max(0, kept), before, trims() ? most : 0, onlyExisting, at);
    }
  }

  /**
   * Parses the options that follow the key.
   *
   * @param isXadd true for XADD, which also accepts NOMKSTREAM and has an id after the options
   */
  static StreamTrim of(CommandCall call, boolean isXadd) {
    Parser parser = new Parser(call);
    while (parser.at < call.size() && parser.next(isXadd)) {
      // The loop condition consumes one option per iteration.
    }
    RedisError.syntaxErrorIf(!isXadd && parser.at < call.size());
    if (!isXadd && !parser.trims()) {
      throw new RedisError("ERR syntax error, XTRIM must be called with a trimming strategy");
    }
    return parser.trim();
  }

  /** Trims the stream and returns the number of deleted entries. */
  long run(CommandCall call) {
    long removed = limit == 0 ? 0 : call.stream().trim(kept, before, limit);
    if (removed > 0) {
      call.emitEvent(call.key(), 't', "xtrim");
    }
    return removed;
  }
}
