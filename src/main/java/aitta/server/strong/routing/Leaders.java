package aitta.server.strong.routing;

import aitta.core.model.NodeId;
import aitta.core.quorum.Request.Place;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Last known leader of each range's log, and the {@link Place}s by which leaders recognize this
 * node's repeated requests. Safe for use by many threads.
 */
public final class Leaders {
  private final AtomicReferenceArray<NodeId> leaders;
  private final long node = ThreadLocalRandom.current().nextLong();
  private final AtomicInteger places = new AtomicInteger();
  private final ConcurrentLinkedDeque<Place> free =
      new ConcurrentLinkedDeque<>(); // the last used first

  public Leaders(int ranges) {
    leaders = new AtomicReferenceArray<>(ranges);
  }

  /** Leader of a range; null if none is known. */
  public NodeId of(int range) {
    return leaders.get(range);
  }

  /** Takes a place for a change that may have to be sent to several leaders. */
  Place takePlace() {
    Place last = free.poll();
    return last == null ? new Place(node, places.getAndIncrement(), 1) : last.next();
  }

  /** Gives a place back; a late duplicate of its request is recognized by its turn. */
  void givePlace(Place used) {
    free.push(used);
  }

  /**
   * Records a leader.
   *
   * @param leader null for none
   */
  public void learn(int range, NodeId leader) {
    leaders.set(range, leader);
  }
}
