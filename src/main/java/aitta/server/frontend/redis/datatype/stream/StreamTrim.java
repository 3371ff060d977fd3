package aitta.server.frontend.redis.datatype.stream;

import aitta.core.strong.StreamId;
import aitta.server.frontend.redis.command.Call;
import aitta.server.frontend.redis.protocol.RedisError;

/**
 * Which entries of a stream stay, as the options of a command say.
 *
 * @param kept number of entries that stay at least
 * @param before only entries with lower ids go
 * @param most number of entries that go
 * @param onlyExisting whether no stream is made
 * @param behind place of the first argument that is no option
 */
record StreamTrim(long kept, StreamId before, long most, boolean onlyExisting, int behind) {
  /** Entries that go where about so many may stay, and nothing else is said. */
  private static final long USUAL_MOST = 10_000;

  /** Reads options, and sets defaults for those that are missing. */
  private static final class Parser {
    private final Call call;
    private long kept = -1;
    private StreamId before;
    private long limit = -1;
    private boolean isAbout;
    private boolean onlyExisting;
    private int at = 2;

    Parser(Call call) {
      this.call = call;
    }

    /** Reads an option, if there is one. */
    boolean next(boolean adds) {
      String word = call.word(at);
      boolean hasMore = at + 1 < call.size();
      if (hasMore && (word.equals("MAXLEN") || word.equals("MINID"))) {
        threshold(word.equals("MAXLEN"));
      } else if (hasMore && word.equals("LIMIT")) {
        limit = call.integer(++at);
        if (limit < 0) {
          throw new RedisError("ERR The LIMIT argument must be >= 0.");
        }
      } else if (adds && word.equals("NOMKSTREAM")) {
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
      isAbout = sign.equals("~");
      at += isAbout || sign.equals("=") ? 2 : 1;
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
      if (limit >= 0 && !isAbout) {
        throw new RedisError("ERR syntax error, LIMIT cannot be used without the special ~ option");
      }
      long most = limit > 0 ? limit : limit < 0 && isAbout ? USUAL_MOST : Long.MAX_VALUE;
      return new StreamTrim(
          Math.max(0, kept),
          before == null ? StreamId.MAX : before,
          trims() ? most : 0,
          onlyExisting,
          at);
    }
  }

  /**
   * Reads the options behind the key.
   *
   * @param adds whether they are of XADD, which has more of them and goes on with an id
   */
  static StreamTrim of(Call call, boolean adds) {
    Parser parser = new Parser(call);
    while (parser.at < call.size() && parser.next(adds)) {
      // each step reads an option
    }
    if (!adds && parser.at < call.size()) {
      throw new RedisError(RedisError.SYNTAX);
    }
    if (!adds && !parser.trims()) {
      throw new RedisError("ERR syntax error, XTRIM must be called with a trimming strategy");
    }
    return parser.trim();
  }

  /** Deletes entries, and returns how many. */
  long run(Call call) {
    long removed = most == 0 ? 0 : call.stream().trim(kept, before, most);
    if (removed > 0) {
      call.tell(call.key(), 't', "xtrim");
    }
    return removed;
  }
}
