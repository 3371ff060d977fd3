package aitta.core.strong;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.request.Request.DedupId;
import aitta.core.strong.row.Layout;
import aitta.core.strong.row.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores the replies that deduplicate retried writes. A node retries a write after a failover,
 * because it cannot know whether the old leader committed it. The last reply is kept for each of
 * the node's request slots ({@link DedupId}). Several slots are packed into one database row and
 * most replies are short, so this costs about four bytes per write under load.
 */
public record RetryReplies(Transaction rows) {
  /** A placeholder that means that the write was applied, but its reply was too long to store. */
  public static final byte[] FORGOTTEN = new byte[0];

  /**
   * Minimum time for which a node's last replies are retained. If the leaders' clocks differ by
   * more, a write may be applied twice. The rows of a node that has exited expire after this time.
   */
  private static final long KEPT_MILLIS = 24 * 3_600_000L;

  /**
   * Maximum length of a stored reply. It exceeds the default limit for values, because a job that
   * was popped from a queue exists only in its reply.
   */
  public static final int MAX_STORED_BYTES = 2 << 20;

  /**
   * Maximum length of a reply that is stored in one row with the replies of other request slots. A
   * longer reply gets its own row, so that the combined rows stay small.
   */
  private static final int MAX_SHARED_BYTES = 100;

  /** Number of request slots that share one row. */
  private static final int SLOTS_PER_ROW = 16;

  /** The most frequent reply. A row stores it as a one-byte code. */
  private static final byte[] OK = "+OK\r\n".getBytes(StandardCharsets.US_ASCII);

  private static final int IS_FORGOTTEN = 0;
  private static final int IS_OK = 1;
  private static final int FIRST_LENGTH = 2;
  private static final byte[] NOTHING = new byte[0];

  private static byte[] nameOf(DedupId dedupId) {
    int block = dedupId.number() / SLOTS_PER_ROW;
    return Layout.numbered(Layout.RECENT, dedupId.node(), new Output(3).putVarint(block).toBytes());
  }

  /**
   * Looks up the stored reply to a write.
   *
   * @return null if the write has not been applied; {@link #FORGOTTEN} if its reply was too long,
   *     or if a newer write has reused the slot so that no caller waits for the reply
   */
  public byte @Nullable [] find(DedupId dedupId) {
    byte[] row = rows.get(nameOf(dedupId));
    if (row == null) {
      return null;
    }
    Input in = new Input(row);
    in.getVarint();
    for (int i = dedupId.number() % SLOTS_PER_ROW; i > 0 && in.remaining() > 0; i--) {
      if (in.getVarint() != 0) {
        readReply(in);
      }
    }
    long storedSequence = in.remaining() == 0 ? 0 : in.getVarint();
    if (storedSequence != dedupId.sequence()) {
      return storedSequence < dedupId.sequence() ? null : FORGOTTEN;
    }
    byte[] reply = readReply(in);
    return reply == FORGOTTEN ? findLong(dedupId) : reply;
  }

  private static byte[] ownRowOf(DedupId dedupId) {
    return Layout.joined(nameOf(dedupId), new byte[] {(byte) (dedupId.number() % SLOTS_PER_ROW)});
  }

  private byte[] findLong(DedupId dedupId) {
    byte[] reply = BlockingReplies.find(rows, ownRowOf(dedupId), dedupId.sequence());
    return reply == null ? FORGOTTEN : reply;
  }

  /**
   * Deletes a long reply that a newer reply has replaced, instead of waiting a day for it to
   * expire.
   */
  private void dropLong(DedupId dedupId) {
    byte[] name = ownRowOf(dedupId);
    byte[] row = rows.get(name);
    if (row != null) {
      rows.put(Layout.expiryRow(new Input(row).getVarint(), name), null);
      rows.put(name, null);
    }
  }

  private static byte[] readReply(Input in) {
    int code = (int) in.getVarint();
    return code == IS_FORGOTTEN ? FORGOTTEN : code == IS_OK ? OK : in.getRaw(code - FIRST_LENGTH);
  }

  /** Stores a reply, which replaces the previous reply in the same request slot. */
  public void keep(DedupId dedupId, byte[] newReply) {
    byte[] name = nameOf(dedupId);
    byte[] row = rows.get(name);
    Input in = new Input(row == null ? NOTHING : row);
    long end = BlockingReplies.keepUntil(rows, name, row == null ? 0 : in.getVarint(), KEPT_MILLIS);
    Output out = new Output((row == null ? 0 : row.length) + MAX_SHARED_BYTES);
    out.putVarint(end);
    int own = dedupId.number() % SLOTS_PER_ROW;
    boolean wasLong = false;
    for (int i = 0; i <= own || in.remaining() > 0; i++) {
      long storedSequence = in.remaining() == 0 ? 0 : in.getVarint();
      byte[] kept = storedSequence == 0 ? null : readReply(in);
      if (i == own) {
        wasLong = kept == FORGOTTEN;
        write(out.putVarint(dedupId.sequence()), newReply);
      } else if (storedSequence == 0) {
        out.putVarint(0);
      } else {
        write(out.putVarint(storedSequence), Objects.requireNonNull(kept));
      }
    }
    rows.put(name, out.toBytes());
    if (newReply.length > MAX_SHARED_BYTES && newReply.length <= MAX_STORED_BYTES) {
      BlockingReplies.keep(rows, ownRowOf(dedupId), dedupId.sequence(), newReply, KEPT_MILLIS);
    } else if (wasLong) {
      dropLong(dedupId);
    }
  }

  private static void write(Output out, byte[] newReply) {
    if (newReply == FORGOTTEN || newReply.length > MAX_SHARED_BYTES) {
      out.putVarint(IS_FORGOTTEN);
    } else if (Arrays.equals(newReply, OK)) {
      out.putVarint(IS_OK);
    } else {
      out.putVarint(FIRST_LENGTH + newReply.length).putRaw(newReply);
    }
  }
}
