package aitta.server.eventual.antientropy;

import aitta.core.model.Key;
import aitta.server.cluster.peer.message.ReplicaStatus;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * Finds the differing keys in many Merkle tree leaves, by running a few {@link LeafWalk}s at a
 * time. The search pauses when it has found enough differences, and resumes after they have been
 * repaired.
 */
final class LeafSearch {
  /**
   * The number of {@link LeafWalk}s that run concurrently. With two, one can wait for the local
   * replica while the other waits for the peer.
   */
  private static final int WINDOW = 2;

  /**
   * The number of differing keys that are buffered before they are repaired. This bounds the memory
   * of an exchange.
   */
  private static final int MAX_DIFFERENCES = 4096;

  private final ExchangeRequests requests;
  private final int range;
  private final ReplicaStatus own;
  private final Runnable done;
  private final Deque<LeafWalk> waiting;
  private final List<KeyDifference> found = new ArrayList<>();
  private int asking;

  /**
   * Creates a search, which starts with {@link #resume}.
   *
   * @param own status of this node's replica, which accompanies the repairs
   * @param done called when all differences have been repaired
   */
  LeafSearch(
      ExchangeRequests requests,
      int range,
      ReplicaStatus own,
      List<LeafWalk> walks,
      Runnable done) {
    this.requests = requests;
    this.range = range;
    this.own = own;
    this.waiting = new ArrayDeque<>(walks);
    this.done = done;
  }

  void resume() {
    while (found.size() < MAX_DIFFERENCES && asking < WINDOW && !waiting.isEmpty()) {
      LeafWalk walk = waiting.remove();
      asking++;
      walk.ask(requests, range, differences -> advanced(walk, differences));
    }
    if (asking == 0 && found.isEmpty()) {
      done.run();
    } else if (asking == 0) {
      RepairBatch repairs = new RepairBatch(requests, range, own, found, this::resume);
      found.clear();
      repairs.resume();
    }
  }

  private void advanced(LeafWalk walk, List<KeyDifference> differences) {
    asking--;
    found.addAll(differences);
    if (!walk.isDone()) {
      waiting.addFirst(walk);
    }
    resume();
  }

  /**
   * A key whose siblings differ between two replicas.
   *
   * @param own hash of this node's siblings; 0 if this node lacks the key
   * @param peer hash of the peer's siblings; 0 if the peer lacks the key
   */
  record KeyDifference(Key key, long own, long peer) {}
}
