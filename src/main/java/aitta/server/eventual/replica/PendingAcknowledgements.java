package aitta.server.eventual.replica;

import aitta.core.model.Key;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Acknowledgements of writes that are not on disk yet. Used by one thread; each start of the
 * replica's log has its own.
 */
final class PendingAcknowledgements {
  /**
   * @param newestTimestamp timestamp in the acknowledgement
   * @param caughtUp whether the replica was caught up when {@code newestTimestamp} was read
   * @param concurrent whether the key had several versions then
   */
  record Waiter(
      long id,
      long newestTimestamp,
      boolean caughtUp,
      boolean concurrent,
      Consumer<PeerMessage.Reply> reply) {
    Waiter(long id, Consumer<PeerMessage.Reply> reply) {
      this(id, 0, false, false, reply);
    }
  }

  private final int range;
  private final ReplicaState state;
  private final LongSupplier incarnation;
  private final Map<Key, List<Waiter>> waiting = new HashMap<>();
  private List<Waiter> forNextBatch = new ArrayList<>();
  private List<Waiter> forVote = new ArrayList<>();
  private List<Waiter> writing = new ArrayList<>();
  private long seqNr; // of the last event that is on disk

  /**
   * @param incarnation replica incarnation in acknowledgements
   * @param seqNr of the last event that is on disk
   */
  PendingAcknowledgements(int range, ReplicaState state, LongSupplier incarnation, long seqNr) {
    this.range = range;
    this.state = state;
    this.incarnation = incarnation;
    this.seqNr = seqNr;
  }

  /** Acknowledges once the newest siblings of the key are on disk. */
  void waitFor(Key key, Waiter waiter) {
    if (state.isWaiting(key)) {
      waiting.computeIfAbsent(key, k -> new ArrayList<>(2)).add(waiter);
    } else if (state.isWriting(key)) {
      writing.add(waiter);
    } else {
      acknowledge(waiter);
    }
  }

  /** Acknowledges once the next batch is on disk. */
  void waitForNextBatch(Waiter waiter) {
    forNextBatch.add(waiter);
  }

  /** Acknowledges once a vote about the next replica set is on disk. */
  void waitForVote(Waiter waiter) {
    forVote.add(waiter);
  }

  /** Acknowledges once the batch that is being written is on disk; at once if there is none. */
  void waitForThisBatch(Waiter waiter) {
    if (state.isBusy()) {
      writing.add(waiter);
    } else {
      acknowledge(waiter);
    }
  }

  /** Acknowledges once the current batch and a requested event are on disk. */
  void waitForMetadata(Waiter waiter) {
    if (state.isEventWaiting()) {
      waitForNextBatch(waiter);
    } else {
      waitForThisBatch(waiter);
    }
  }

  /** Selects the acknowledgements that depend on this batch. */
  void writing(ReplicaState.Batch batch) {
    for (Key key : batch.after().keySet()) {
      List<Waiter> pending = waiting.remove(key);
      if (pending != null) {
        writing.addAll(pending);
      }
    }
    writing.addAll(forNextBatch);
    forNextBatch = new ArrayList<>();
    if (batch.hasVote()) {
      writing.addAll(forVote);
      forVote = new ArrayList<>();
    }
  }

  /** Reports that the batch is on disk as event {@code now}. */
  void reached(long now) {
    seqNr = now;
  }

  /** Sends the acknowledgements of the written batch. To be called once its rows can be read. */
  void acknowledgeWritten() {
    List<Waiter> done = writing;
    writing = new ArrayList<>();
    done.forEach(this::acknowledge);
  }

  /** Fails all acknowledgements: which writes reached the disk is unknown. */
  void fail(String why) {
    List<Waiter> failed = new ArrayList<>(writing);
    waiting.values().forEach(failed::addAll);
    failed.addAll(forNextBatch);
    failed.addAll(forVote);
    failed.forEach(
        waiter ->
            waiter
                .reply()
                .accept(
                    new PeerMessage.Refused(
                        waiter.id(), Reason.DISK, "range " + range + ": " + why)));
  }

  long seqNr() {
    return seqNr;
  }

  private void acknowledge(Waiter waiter) {
    waiter
        .reply()
        .accept(
            new PeerMessage.Stored(
                waiter.id(),
                waiter.newestTimestamp(),
                waiter.caughtUp(),
                waiter.concurrent(),
                incarnation.getAsLong(),
                seqNr));
  }

  /**
   * Returns a listener that passes on one of {@code count} replies: the first failure, or the last
   * acknowledgement.
   */
  static Consumer<PeerMessage.Reply> last(int count, Consumer<PeerMessage.Reply> reply) {
    int[] left = {count}; // 0 once a reply was passed on
    return one -> {
      if (left[0] > 0 && (!(one instanceof PeerMessage.Stored) || left[0] == 1)) {
        left[0] = 0;
        reply.accept(one);
      } else if (left[0] > 0) {
        left[0]--;
      }
    };
  }
}
