package aitta.server.frontend.redis.datatype.stream;

import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.protocol.RedisError;
import org.jspecify.annotations.Nullable;

/** The trimming options of XADD or XTRIM. */
final class StreamTrim {
  /**
   * The default LIMIT for approximate trimming ({@code ~}): the most entries that one command
   * deletes.
   */
  private static final long DEFAULT_LIMIT = 10_000;

  private final CommandCall call;
  private long kept = -1; // MAXLEN: the minimum number of entries to keep
  private @Nullable StreamId before; // MINID: only entries with a lower id are deleted
  private long limit = -1; // LIMIT: the maximum number of entries to delete
  private boolean isApproximate;
  private boolean onlyExisting;
  private int at = 2;

  /**
   * Parses the options that follow the key.
   *
   * @param isXadd true for XADD, which also accepts NOMKSTREAM and has an id after the options
   */
  StreamTrim(CommandCall call, boolean isXadd) {
    this.call = call;
    while (at < call.size() && next(isXadd)) {
      at++;
    }
    RedisError.syntaxErrorIf(!isXadd && at < call.size());
    if (!isXadd && !trims()) {
      throw new RedisError("ERR syntax error, XTRIM must be called with a trimming strategy");
    }
    if (limit > 0 && !trims()) {
      throw new RedisError(
          "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
    }
    if (limit >= 0 && !isApproximate) {
      throw new RedisError("ERR syntax error, LIMIT cannot be used without the special ~ option");
    }
  }

  /** Reads one option and stops at its last argument. Returns false if there is no option. */
  private boolean next(boolean isXadd) {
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

  /** Returns whether XADD must not create a missing stream (NOMKSTREAM). */
  boolean onlyExisting() {
    return onlyExisting;
  }

  /** Returns the index of the first argument after the options. */
  int nextArgument() {
    return at;
  }

  /** Trims the stream and returns the number of deleted entries. */
  long run() {
    long most = limit > 0 ? limit : limit < 0 && isApproximate ? DEFAULT_LIMIT : Long.MAX_VALUE;
    long removed = trims() ? call.stream().trim(Math.max(0, kept), before, most) : 0;
    if (removed > 0) {
      call.emitEvent(call.key(), 't', "xtrim");
    }
    return removed;
  }
}
