package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.quorum.Request.Place;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Answers to changes that come again, as their node cannot know whether a leader that died has done
 * them: the last one of each {@link Place}. Places share rows, and most answers are short, so this
 * costs four bytes for a change where many are done at once.
 */
public final class RetryReplies {
  /** What is known of a change that was done, but for its answer, which was too long. */
  public static final byte[] FORGOTTEN = new byte[0];

  /**
   * Time for which the last answers to a node are known at least. Clocks of leaders may differ by
   * less, or a change might be done twice; and a node that has ended leaves a few rows for so long.
   */
  private static final long KEPT_MILLIS = 24 * 3_600_000L;

  /**
   * Longest reply that is stored. It exceeds the default limit for values, because a popped job
   * exists only in its reply.
   */
  public static final int MAX_STORED_BYTES = 2 << 20;

  /**
   * Longest reply in a shared row. A longer one has its own row, so that shared rows stay small.
   */
  private static final int MAX_SHARED_BYTES = 100;

  /** Places that share a row. */
  private static final int TOGETHER = 16;

  /** The most frequent answer, of which the row has only that it is this one. */
  private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);

  private static final int IS_FORGOTTEN = 0;
  private static final int IS_OK = 1;
  private static final int FIRST_LENGTH = 2;
  private static final byte[] NOTHING = new byte[0];

  private final Transaction rows;

  RetryReplies(Transaction rows) {
    this.rows = rows;
  }

  private static byte[] nameOf(Place place) {
    int block = place.number() / TOGETHER;
    return Layout.numbered(Layout.RECENT, place.node(), new Output(3).putVarint(block).toBytes());
  }

  /**
   * Finds the answer to a change.
   *
   * @return {@link #FORGOTTEN} also for one that is older than the last of its place: nobody waits
   *     for it any more; null if it was not done
   */
  public byte[] find(Place place) {
    byte[] row = rows.get(nameOf(place));
    if (row == null) {
      return null;
    }
    Input in = new Input(row);
    in.getVarint();
    for (int i = place.number() % TOGETHER; i > 0 && in.remaining() > 0; i--) {
      if (in.getVarint() != 0) {
        readAnswer(in);
      }
    }
    long turn = in.remaining() == 0 ? 0 : in.getVarint();
    if (turn != place.turn()) {
      return turn < place.turn() ? null : FORGOTTEN;
    }
    byte[] reply = readAnswer(in);
    return reply == FORGOTTEN ? findLong(place) : reply;
  }

  private static byte[] ownRowOf(Place place) {
    return Layout.joined(nameOf(place), new byte[] {(byte) (place.number() % TOGETHER)});
  }

  private byte[] findLong(Place place) {
    byte[] row = rows.get(ownRowOf(place));
    if (row == null) {
      return FORGOTTEN;
    }
    Input in = new Input(row);
    in.getVarint(); // the expiry
    return in.getVarint() == place.turn() ? in.getBytes() : FORGOTTEN;
  }

  private void keepLong(Place place, byte[] reply) {
    byte[] name = ownRowOf(place);
    byte[] row = rows.get(name);
    long endBefore = row == null ? 0 : new Input(row).getVarint();
    long end = BlockingReplies.keepUntil(rows, name, endBefore, KEPT_MILLIS);
    Output out = new Output(reply.length + 24);
    rows.put(name, out.putVarint(end).putVarint(place.turn()).putBytes(reply).toBytes());
  }

  /** Deletes the long reply that a newer one has replaced, so that it takes no space for a day. */
  private void dropLong(Place place) {
    byte[] name = ownRowOf(place);
    byte[] row = rows.get(name);
    if (row != null) {
      rows.put(Layout.end(new Input(row).getVarint(), name), null);
      rows.put(name, null);
    }
  }

  private static byte[] readAnswer(Input in) {
    int code = (int) in.getVarint();
    return code == IS_FORGOTTEN ? FORGOTTEN : code == IS_OK ? OK : in.getRaw(code - FIRST_LENGTH);
  }

  /** Keeps an answer instead of the last one of its place. */
  public void keep(Place place, byte[] answer) {
    byte[] name = nameOf(place);
    byte[] row = rows.get(name);
    Input in = new Input(row == null ? NOTHING : row);
    long end = BlockingReplies.keepUntil(rows, name, row == null ? 0 : in.getVarint(), KEPT_MILLIS);
    Output out = new Output((row == null ? 0 : row.length) + MAX_SHARED_BYTES);
    out.putVarint(end);
    int own = place.number() % TOGETHER;
    boolean wasLong = false;
    for (int i = 0; i <= own || in.remaining() > 0; i++) {
      long turn = in.remaining() == 0 ? 0 : in.getVarint();
      byte[] kept = turn == 0 ? null : readAnswer(in);
      if (i == own) {
        wasLong = kept == FORGOTTEN;
        write(out.putVarint(place.turn()), answer);
      } else if (turn == 0) {
        out.putVarint(0);
      } else {
        write(out.putVarint(turn), kept);
      }
    }
    rows.put(name, out.toBytes());
    if (answer.length > MAX_SHARED_BYTES && answer.length <= MAX_STORED_BYTES) {
      keepLong(place, answer);
    } else if (wasLong) {
      dropLong(place);
    }
  }

  private static void write(Output out, byte[] answer) {
    if (answer == FORGOTTEN || answer.length > MAX_SHARED_BYTES) {
      out.putVarint(IS_FORGOTTEN);
    } else if (Arrays.equals(answer, OK)) {
      out.putVarint(IS_OK);
    } else {
      out.putVarint(FIRST_LENGTH + answer.length).putRaw(answer);
    }
  }
}
