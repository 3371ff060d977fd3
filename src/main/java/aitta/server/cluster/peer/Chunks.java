package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Cuts messages into pieces and reassembles them. Incomplete messages are dropped after some time
 * or when memory runs short; their askers have deadlines. Used by one thread.
 */
public final class Chunks {
  private record TransferId(String from, long transfer) {}

  private static final class Partial {
    final byte[][] pieces;
    final long startedNanos;
    int present;
    long bytes;

    Partial(int count, long startedNanos) {
      this.pieces = new byte[count][];
      this.startedNanos = startedNanos;
    }
  }

  private final long maxBytes;
  private final long maxAgeNanos;
  private final Map<TransferId, Partial> partials = new LinkedHashMap<>(); // oldest first
  private long held;

  /**
   * @param maxBytes limit for all incomplete messages together; the oldest are dropped first
   * @param maxAgeNanos age at which an incomplete message is dropped
   */
  public Chunks(long maxBytes, long maxAgeNanos) {
    this.maxBytes = maxBytes;
    this.maxAgeNanos = maxAgeNanos;
  }

  /** Cuts an encoded message into pieces. */
  public static List<Chunk> cut(NodeId from, long transfer, byte[] message) {
    int count = (message.length + Chunk.BYTES - 1) / Chunk.BYTES;
    List<Chunk> chunks = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int end = Math.min(message.length, (i + 1) * Chunk.BYTES);
      chunks.add(
          new Chunk(from, transfer, i, count, Arrays.copyOfRange(message, i * Chunk.BYTES, end)));
    }
    return chunks;
  }

  /**
   * Takes in a piece. Impossible and repeated ones are ignored.
   *
   * @return the whole message once it is complete, else null
   */
  public byte[] add(Chunk chunk, long nowNanos) {
    dropOld(nowNanos);
    boolean possible = chunk.count() >= 1 && chunk.count() <= Chunk.MAX_COUNT;
    if (!possible || chunk.index() < 0 || chunk.index() >= chunk.count()) {
      return null;
    }
    TransferId id = new TransferId(chunk.from().value(), chunk.transfer());
    Partial partial = partials.computeIfAbsent(id, k -> new Partial(chunk.count(), nowNanos));
    if (partial.pieces.length != chunk.count() || partial.pieces[chunk.index()] != null) {
      return null;
    }
    partial.pieces[chunk.index()] = chunk.bytes();
    partial.present++;
    partial.bytes += chunk.bytes().length;
    held += chunk.bytes().length;
    if (partial.present < chunk.count()) {
      return null;
    }
    partials.remove(id);
    held -= partial.bytes;
    return joined(partial);
  }

  private static byte[] joined(Partial partial) {
    byte[] whole = new byte[Math.toIntExact(partial.bytes)];
    int at = 0;
    for (byte[] piece : partial.pieces) {
      System.arraycopy(piece, 0, whole, at, piece.length);
      at += piece.length;
    }
    return whole;
  }

  private void dropOld(long nowNanos) {
    Iterator<Partial> oldest = partials.values().iterator();
    while (oldest.hasNext()) {
      Partial partial = oldest.next();
      if (nowNanos - partial.startedNanos < maxAgeNanos && held < maxBytes) {
        return;
      }
      held -= partial.bytes;
      oldest.remove();
    }
  }
}
