package aitta.server.cluster.peer;

import aitta.core.codec.Rope;
import aitta.core.model.NodeId;
import aitta.server.support.memory.Permit;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Splits large messages into chunks and reassembles them. Incomplete messages are dropped when they
 * stall or use too much memory; the affected requests then time out. Not thread-safe.
 */
public final class Chunks {
  private record TransferId(String from, long transfer) {}

  private static final class Partial {
    final Rope[] pieces;
    long lastPieceNanos;
    int present;
    long bytes;

    Partial(int count) {
      this.pieces = new Rope[count];
    }
  }

  /** This many messages may be incomplete at any size, so that every message can arrive. */
  private static final int ALWAYS_KEPT = 2;

  /**
   * A stalled message is dropped this many times sooner while other work waits for memory. Its
   * sender may have died, and a large claim is granted only once the account is nearly empty.
   */
  private static final int CONTENDED_AGE_DIVISOR = 10;

  private final Permit held;
  private final long maxAgeNanos;
  private final Map<TransferId, Partial> partials = new LinkedHashMap<>(); // by last piece

  /**
   * Creates an empty reassembly buffer.
   *
   * @param held counts the incomplete messages. While they fill its account, the oldest are dropped
   * @param maxAgeNanos the time without a new piece after which an incomplete message is dropped
   */
  public Chunks(Permit held, long maxAgeNanos) {
    this.held = held;
    this.maxAgeNanos = maxAgeNanos;
  }

  /** Splits an encoded message into chunks of at most {@link Chunk#BYTES} bytes. */
  public static List<Chunk> cut(NodeId from, long transfer, Rope message) {
    int count = (message.size() + Chunk.BYTES - 1) / Chunk.BYTES;
    List<Chunk> chunks = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      int start = i * Chunk.BYTES;
      int end = Math.min(message.size(), start + Chunk.BYTES);
      chunks.add(new Chunk(from, transfer, i, count, message.subRope(start, end)));
    }
    return chunks;
  }

  /**
   * Adds a received chunk. Invalid and duplicate chunks are ignored.
   *
   * @return the reassembled message if this chunk completes it, otherwise null
   */
  public @Nullable Rope add(Chunk chunk, long nowNanos) {
    dropOld(nowNanos);
    boolean possible = chunk.count() >= 1 && chunk.count() <= Chunk.MAX_COUNT;
    if (!possible || chunk.index() < 0 || chunk.index() >= chunk.count()) {
      return null;
    }
    TransferId id = new TransferId(chunk.from().value(), chunk.transfer());
    Partial partial = partials.computeIfAbsent(id, k -> new Partial(chunk.count()));
    if (partial.pieces.length != chunk.count() || partial.pieces[chunk.index()] != null) {
      return null;
    }
    partial.pieces[chunk.index()] = chunk.bytes();
    partial.present++;
    partial.bytes += chunk.bytes().size();
    held.adjust(chunk.bytes().size());
    partial.lastPieceNanos = nowNanos;
    partials.remove(id);
    if (partial.present < chunk.count()) {
      partials.put(id, partial);
      return null;
    }
    held.adjust(-partial.bytes);
    return Rope.concat(List.of(partial.pieces));
  }

  /** Drops the incomplete messages that have stalled, or for which there is no memory. */
  void dropOld(long nowNanos) {
    long maxAge = held.account().waiting() > 0 ? maxAgeNanos / CONTENDED_AGE_DIVISOR : maxAgeNanos;
    Iterator<Partial> oldest = partials.values().iterator();
    while (oldest.hasNext()) {
      Partial partial = oldest.next();
      boolean hasRoom = partials.size() <= ALWAYS_KEPT || held.bytes() < held.account().capacity();
      if (nowNanos - partial.lastPieceNanos < maxAge && hasRoom) {
        return;
      }
      held.adjust(-partial.bytes);
      oldest.remove();
    }
  }
}
