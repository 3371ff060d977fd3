package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Transaction;

/**
 * Answers to clients that may have had to wait, and ask again when they hear nothing: the last one
 * of each, which has one request at a time. So what was taken from a queue for a client reaches it
 * although the leader has died, and nothing is taken twice, unless clocks of leaders differ by more
 * than {@link #KEPT_MILLIS}.
 */
public final class BlockingReplies {
  /** Time for which an answer is known at least: that of several elections. */
  static final long KEPT_MILLIS = 60_000;

  private static final byte[] NOTHING = new byte[0];

  private final Transaction rows;

  BlockingReplies(Transaction rows) {
    this.rows = rows;
  }

  /**
   * Finds the answer to a request.
   *
   * @param client its id
   * @param number of the request among those of the client
   * @return null for none
   */
  public byte[] find(long client, long number) {
    byte[] row = rows.get(Layout.numbered(Layout.WAITERS, client));
    if (row == null) {
      return null;
    }
    Input in = new Input(row);
    in.getVarint();
    return in.getVarint() == number ? in.getBytes() : null;
  }

  /** Number of the client's last request that has an answer; 0 for none. */
  public long lastOf(long client) {
    byte[] row = rows.get(Layout.numbered(Layout.WAITERS, client));
    if (row == null) {
      return 0;
    }
    Input in = new Input(row);
    in.getVarint();
    return in.getVarint();
  }

  /** Keeps an answer in place of the client's last one. */
  public void keep(long client, long number, byte[] answer) {
    byte[] name = Layout.numbered(Layout.WAITERS, client);
    byte[] before = rows.get(name);
    long endBefore = before == null ? 0 : new Input(before).getVarint();
    long end = keepUntil(rows, name, endBefore, KEPT_MILLIS);
    Output out = new Output(answer.length + 24);
    rows.put(name, out.putVarint(end).putVarint(number).putBytes(answer).toBytes());
  }

  /**
   * Lets a row with answers end some time from now.
   *
   * @param endBefore when it was to end, ms since 1970; 0 if there was none
   * @param keptMillis time until then, at least
   * @return when it ends
   */
  static long keepUntil(Transaction rows, byte[] name, long endBefore, long keptMillis) {
    long end = (rows.millis() / keptMillis + 2) * keptMillis; // so that it seldom changes
    if (end != endBefore) {
      if (endBefore != 0) {
        rows.put(Layout.end(endBefore, name), null);
      }
      rows.put(Layout.end(end, name), NOTHING);
    }
    return end;
  }
}
