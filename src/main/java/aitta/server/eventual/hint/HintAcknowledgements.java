package aitta.server.eventual.hint;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Acknowledgements of writes whose hints are not on disk yet. Used by one thread; each start of the
 * store's log has its own.
 */
final class HintAcknowledgements {
  /** One acknowledgement; it may wait for several hints. */
  static final class Acknowledgement {
    private final Runnable acknowledge;
    private final Runnable fail;
    private int open = 1; // one for the caller that still adds hints to wait for

    Acknowledgement(Runnable acknowledge, Runnable fail) {
      this.acknowledge = acknowledge;
      this.fail = fail;
    }

    /** Counts one hint as written; the last one sends the acknowledgement. */
    void written() {
      open--;
      if (open == 0) {
        acknowledge.run();
      }
    }
  }

  private final Map<HintId, List<Acknowledgement>> waiting = new HashMap<>();
  private List<Acknowledgement> writing = new ArrayList<>();

  /** Waits for a hint that goes to disk with a later batch. */
  void waitFor(HintId id, Acknowledgement acknowledgement) {
    waiting.computeIfAbsent(id, k -> new ArrayList<>(2)).add(acknowledgement);
    acknowledgement.open++;
  }

  /** Waits for the batch that is being written. */
  void waitForBatch(Acknowledgement acknowledgement) {
    writing.add(acknowledgement);
    acknowledgement.open++;
  }

  /** Moves acknowledgements of these hints to the batch that is being written. */
  void writing(Collection<HintId> ids) {
    for (HintId id : ids) {
      List<Acknowledgement> pending = waiting.remove(id);
      if (pending != null) {
        writing.addAll(pending);
      }
    }
  }

  /** Reports that the batch is on disk. */
  void written() {
    List<Acknowledgement> done = writing;
    writing = new ArrayList<>();
    done.forEach(Acknowledgement::written);
  }

  /** Fails each acknowledgement once: which hints reached the disk is unknown. */
  void fail() {
    List<Acknowledgement> failed = new ArrayList<>(writing);
    waiting.values().forEach(failed::addAll);
    failed.stream().distinct().forEach(acknowledgement -> acknowledgement.fail.run());
  }
}
