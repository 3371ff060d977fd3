package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * Stores the last reply to each client that uses blocking commands such as BLPOP. Such a client has
 * one request in flight, and the request is retried if no reply arrives. A retry gets the stored
 * reply, so a popped element reaches the client even after a leader failover, and no second element
 * is popped. This guarantee holds unless the leaders' clocks differ by more than {@link
 * #KEPT_MILLIS}.
 */
public record BlockingReplies(Transaction rows) {
  /** Minimum time for which a reply is retained. It covers several leader elections. */
  static final long KEPT_MILLIS = 60_000;

  private static final byte[] NOTHING = new byte[0];

  /**
   * Looks up the stored reply to a request.
   *
   * @param client the client's id
   * @param number the client's sequence number for the request
   */
  public byte @Nullable [] find(long client, long number) {
    return find(rows, Layout.numbered(Layout.WAITERS, client), number);
  }

  /** Returns the reply in the given row, or null unless it has this sequence number. */
  static byte @Nullable [] find(Transaction rows, byte[] name, long number) {
    byte[] row = rows.get(name);
    if (row == null) {
      return null;
    }
    Input in = new Input(row);
    in.getVarint(); // Skip the expiry time.
    return in.getVarint() == number ? in.getBytes() : null;
  }

  /**
   * Returns the sequence number of the client's last request that has a stored reply, or 0 if there
   * is none.
   */
  public long lastOf(long client) {
    byte[] row = rows.get(Layout.numbered(Layout.WAITERS, client));
    if (row == null) {
      return 0;
    }
    Input in = new Input(row);
    in.getVarint();
    return in.getVarint();
  }

  /** Stores a reply, which replaces the client's previous one. */
  public void keep(long client, long number, byte[] reply) {
    keep(rows, Layout.numbered(Layout.WAITERS, client), number, reply, KEPT_MILLIS);
  }

  static void keep(Transaction rows, byte[] name, long number, byte[] reply, long keptMillis) {
    byte[] before = rows.get(name);
    long endBefore = before == null ? 0 : new Input(before).getVarint();
    long end = keepUntil(rows, name, endBefore, keptMillis);
    Output out = new Output(reply.length + 24);
    rows.put(name, out.putVarint(end).putVarint(number).putBytes(reply).toBytes());
  }

  /**
   * Schedules the expiry of a row that holds replies.
   *
   * @param endBefore the row's previous expiry time in epoch milliseconds, or 0 if the row is new
   * @param keptMillis the minimum time to retain the row
   * @return the new expiry time
   */
  static long keepUntil(Transaction rows, byte[] name, long endBefore, long keptMillis) {
    // Rounding up keeps the expiry index from changing on every write.
    long end = (rows.millis() / keptMillis + 2) * keptMillis;
    if (end != endBefore) {
      if (endBefore != 0) {
        rows.put(Layout.expiryRow(endBefore, name), null);
      }
      rows.put(Layout.expiryRow(end, name), NOTHING);
    }
    return end;
  }
}
