package aitta.server.cluster.peer;

import aitta.server.support.memory.Account;
import aitta.server.support.memory.Permit;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the bytes that are in flight on one channel to a peer, like TCP's sliding window. This
 * class is thread-safe.
 *
 * <p>Artery bounds its queues by the number of messages, not by their size. If node C freezes or
 * has a slow link, quorum writes continue at the speed of A and B, and without this limit their
 * copies for C would fill the heap.
 *
 * <p>All windows draw from the account for sending. The window of a peer that lags is full when it
 * holds twice as much as the account has left (Choudhury and Hahne, <i>Dynamic Queue Length
 * Thresholds for Shared-Memory Packet Switches</i>, 1998). A peer that keeps up may have as much in
 * flight as the whole account, whatever the others hold. Its messages add little to the heap,
 * because they refer to values that their requests still hold.
 *
 * <p>The window sends a probe through the channel from time to time. A channel is ordered, so the
 * response to a probe shows that every earlier message has been received or lost. A lost probe does
 * no harm, because the next one covers the same bytes. Probes also flush the channel: Artery can
 * hold back the message that restarts a stopped stream until another message follows.
 */
final class SendWindow {
  /** A probe follows whenever this fraction of the account has been sent. */
  private static final int PROBES_PER_ACCOUNT = 64;

  private static final long REPEAT_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

  /** A peer lags if a message to it has not been acknowledged for this long. */
  private static final long LAG_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Account account;
  private final Permit permit;
  private final long step;
  private final Supplier<CompletionStage<?>> probe;
  private final LongSupplier nanos;
  private final Runnable onRoom;
  // These three positions count the bytes since the window was created.
  private volatile long sent;
  private volatile long acknowledged;
  private long probed;
  private long probedAtNanos;
  private long oldestNanos; // no unacknowledged message was sent before this time

  /**
   * Creates an empty window.
   *
   * @param probe sends a probe without blocking; its stage completes normally if the peer responds
   * @param onRoom called whenever bytes have left the window; must not block
   */
  SendWindow(
      Account account, Supplier<CompletionStage<?>> probe, LongSupplier nanos, Runnable onRoom) {
    this.onRoom = onRoom;
    this.account = account;
    this.permit = account.newPermit();
    this.step = account.capacity() / PROBES_PER_ACCOUNT;
    this.probe = probe;
    this.nanos = nanos;
  }

  /**
   * Sends a message unless the window is full. The last message may exceed the limit, so a message
   * of any size can be sent.
   *
   * @param isAwaited whether a caller waits for this very message, which cannot wait for room. Such
   *     messages get twice the room of a peer that keeps up, so that replication cannot crowd them
   *     out
   * @param transmit queues the message without blocking, and returns whether it did
   * @return whether the message was queued
   */
  synchronized boolean send(int bytes, boolean isAwaited, BooleanSupplier transmit) {
    long share = Math.max(2 * step, 2 * (account.capacity() - account.used()));
    long now = nanos.getAsLong();
    oldestNanos = sent == acknowledged ? now : oldestNanos;
    boolean lags = now - oldestNanos >= LAG_NANOS;
    long limit =
        isAwaited ? 2 * account.capacity() : lags ? share : Math.max(share, account.capacity());
    boolean isSent = sent - acknowledged < limit && transmit.getAsBoolean();
    if (isSent) {
      permit.adjust(bytes);
      sent += bytes;
    }
    probeIfDue();
    return isSent;
  }

  /**
   * Sends a probe if enough new bytes are in flight, or if the last probe is a while ago. Call this
   * method whenever the peer is heard, so that the window reopens soon after an outage.
   */
  void probeIfDue() {
    if (sent == acknowledged) {
      return;
    }
    synchronized (this) {
      long now = nanos.getAsLong();
      if (sent - probed >= step || now - probedAtNanos >= REPEAT_NANOS) {
        long position = sent;
        probed = position;
        probedAtNanos = now;
        probe.get().thenRunAsync(() -> acknowledge(position, now), Runnable::run);
      }
    }
  }

  /** Returns the messages that have been sent so far. */
  Backlog backlog() {
    long position = sent;
    return () -> {
      probeIfDue();
      return acknowledged >= position;
    };
  }

  private synchronized void acknowledge(long position, long probeNanos) {
    if (position > acknowledged) {
      acknowledged = position;
      oldestNanos = probeNanos;
      permit.shrinkTo(sent - acknowledged);
      onRoom.run();
    }
  }

  /** Frees the memory of a window that is no longer used. */
  void close() {
    permit.release();
  }
}
