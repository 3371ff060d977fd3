package aitta.server.eventual.antientropy;

import aitta.core.model.Key;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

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

  private final ExchangeRequests requests;
  private final int range;
  private final int enough;
  private final Consumer<List<KeyDifference>> found;
  private final Deque<LeafWalk> waiting;
  private final List<LeafWalk> active = new ArrayList<>();
  // The walks whose differences have not been reported yet.
  private final List<LeafWalk> finished = new ArrayList<>();
  private final Set<LeafWalk> asking = new HashSet<>();
  private long compared;

  /**
   * Creates a search, which starts with {@link #resume}.
   *
   * @param enough number of differences after which the search pauses
   * @param found receives the differences at each pause, and an empty list when the search is
   *     complete
   */
  LeafSearch(
      ExchangeRequests requests,
      int range,
      List<LeafWalk> walks,
      int enough,
      Consumer<List<KeyDifference>> found) {
    this.requests = requests;
    this.range = range;
    this.waiting = new ArrayDeque<>(walks);
    this.enough = enough;
    this.found = found;
  }

  void resume() {
    boolean isEnough = unreportedCount() >= enough;
    while (!isEnough && active.size() < WINDOW && !waiting.isEmpty()) {
      active.add(waiting.poll());
    }
    if (!isEnough) {
      for (LeafWalk walk : List.copyOf(active)) {
        if (asking.add(walk)) {
          walk.ask(requests, range, () -> advanced(walk));
        }
      }
    }
    if (asking.isEmpty()) {
      found.accept(take());
    }
  }

  private void advanced(LeafWalk walk) {
    asking.remove(walk);
    compared += walk.takeCompared();
    if (walk.isDone()) {
      active.remove(walk);
      finished.add(walk);
    }
    resume();
  }

  private int unreportedCount() {
    return Stream.concat(active.stream(), finished.stream()).mapToInt(LeafWalk::foundCount).sum();
  }

  private List<KeyDifference> take() {
    finished.addAll(active);
    List<KeyDifference> taken = finished.stream().flatMap(walk -> walk.take().stream()).toList();
    finished.clear();
    return taken;
  }

  long compared() {
    return compared;
  }

  /**
   * A key whose siblings differ between two replicas.
   *
   * @param own hash of this node's siblings; 0 if this node lacks the key
   * @param peer hash of the peer's siblings; 0 if the peer lacks the key
   */
  record KeyDifference(Key key, long own, long peer) {}
}
