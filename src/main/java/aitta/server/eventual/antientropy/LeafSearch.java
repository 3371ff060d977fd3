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
 * Compares the keys of many leaves, a few walks at a time. Stops when enough differences are found,
 * and goes on after they were dealt with.
 */
final class LeafSearch {
  /** Walks at once, so that waiting for one side overlaps with waiting for the other. */
  private static final int WINDOW = 2;

  private final OpenQuestions questions;
  private final int range;
  private final int enough;
  private final Consumer<List<KeyDifference>> found;
  private final Deque<LeafWalk> waiting;
  private final List<LeafWalk> active = new ArrayList<>();
  private final List<LeafWalk> finished = new ArrayList<>(); // with differences in hand
  private final Set<LeafWalk> asking = new HashSet<>();
  private long compared;

  /**
   * @param enough number of differences after which the search stops
   * @param found given the differences at each stop; an empty list at the end
   */
  LeafSearch(
      OpenQuestions questions,
      int range,
      List<LeafWalk> walks,
      int enough,
      Consumer<List<KeyDifference>> found) {
    this.questions = questions;
    this.range = range;
    this.waiting = new ArrayDeque<>(walks);
    this.enough = enough;
    this.found = found;
  }

  void goOn() {
    boolean isEnough = inHand() >= enough;
    while (!isEnough && active.size() < WINDOW && !waiting.isEmpty()) {
      active.add(waiting.poll());
    }
    if (!isEnough) {
      for (LeafWalk walk : List.copyOf(active)) {
        if (asking.add(walk)) {
          walk.ask(questions, range, () -> advanced(walk));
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
    goOn();
  }

  private int inHand() {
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
   * Key whose siblings differ between two replicas.
   *
   * @param own hash of this node's siblings; 0 for none
   * @param peer hash of the peer's; 0 for none
   */
  record KeyDifference(Key key, long own, long peer) {}
}
