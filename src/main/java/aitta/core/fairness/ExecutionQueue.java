package aitta.core.fairness;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Requests that wait to be executed serially. Each tenant has its own queue, and the tenant that
 * has used the least execution time goes first. The requests of one tenant keep their order. This
 * is start-time fair queueing (Goyal et al., SIGCOMM 1996), which needs the cost of a request only
 * after its execution.
 *
 * <p>A tenant that begins to wait counts as having used at least as much as the tenant that was
 * served last had used before that request. A quiet tenant therefore waits for at most one request
 * of each other tenant, and cannot save up time. This class is not thread-safe.
 */
public final class ExecutionQueue<T> {
  /** The requests of one tenant, of which there is at least one. */
  private static final class Lane<T> {
    final Tenant tenant;
    final long number; // breaks ties in order of arrival
    final Deque<T> requests = new ArrayDeque<>(1);
    long usedNanos;

    Lane(Tenant tenant, long number, long usedNanos) {
      this.tenant = tenant;
      this.number = number;
      this.usedNanos = usedNanos;
    }
  }

  private final Function<T, Tenant> tenantOf;
  private final Map<Tenant, Lane<T>> lanes = new HashMap<>();
  private final NavigableSet<Lane<T>> order =
      new TreeSet<>(
          Comparator.<Lane<T>>comparingLong(lane -> lane.usedNanos)
              .thenComparingLong(lane -> lane.number));
  // The time used by tenants without requests, while it exceeds the virtual time and others wait.
  private final Map<Tenant, Long> ahead = new HashMap<>();
  private long virtualNanos; // the least time with which a new lane starts
  private long lastNumber;
  private int size;

  public ExecutionQueue(Function<T, Tenant> tenantOf) {
    this.tenantOf = tenantOf;
  }

  /** Adds a request after the other requests of its tenant. */
  public void add(T request) {
    laneOf(request).requests.addLast(request);
    size++;
  }

  /** Adds a request before the other requests of its tenant. */
  public void addFirst(T request) {
    laneOf(request).requests.addFirst(request);
    size++;
  }

  private Lane<T> laneOf(T request) {
    return lanes.computeIfAbsent(
        tenantOf.apply(request),
        tenant -> {
          Lane<T> lane = new Lane<>(tenant, ++lastNumber, ahead.getOrDefault(tenant, virtualNanos));
          ahead.remove(tenant);
          order.add(lane);
          return lane;
        });
  }

  /** Returns the request to execute next. The queue must not be empty. */
  public T peek() {
    return order.first().requests.getFirst();
  }

  /** Removes the request that {@link #peek} returns, and charges its tenant for the execution. */
  public T remove(long executedNanos) {
    return remove(order.first(), executedNanos);
  }

  /**
   * Removes a tenant's first request out of turn. The tenant then follows those that were equal.
   */
  public void removeFirstOf(Tenant tenant) {
    remove(Objects.requireNonNull(lanes.get(tenant)), 0);
  }

  private T remove(Lane<T> lane, long executedNanos) {
    T request = lane.requests.removeFirst();
    size--;
    if (lane.usedNanos > virtualNanos) {
      virtualNanos = lane.usedNanos;
      ahead.values().removeIf(usedNanos -> usedNanos <= virtualNanos);
    }
    order.remove(lane);
    lane.usedNanos += Math.max(1, executedNanos); // Tenants also take turns on a coarse clock.
    if (!lane.requests.isEmpty()) {
      order.add(lane);
    } else {
      lanes.remove(lane.tenant);
      ahead.put(lane.tenant, lane.usedNanos);
      forgetIfEmpty();
    }
    return request;
  }

  private void forgetIfEmpty() {
    if (size == 0) {
      ahead.clear();
    }
  }

  /** Returns the first request of each tenant. */
  public List<T> heads() {
    List<T> heads = new ArrayList<>(order.size());
    order.forEach(lane -> heads.add(lane.requests.getFirst()));
    return heads;
  }

  /** Removes and returns the matching requests. The condition is tested once for each request. */
  public List<T> removeIf(Predicate<T> condition) {
    List<T> removed = new ArrayList<>();
    order.removeIf(lane -> {
      lane.requests.removeIf(request -> condition.test(request) && removed.add(request));
      return lane.requests.isEmpty() && lanes.remove(lane.tenant, lane);
    });
    size -= removed.size();
    forgetIfEmpty();
    return removed;
  }

  public void forEach(Consumer<T> action) {
    order.forEach(lane -> lane.requests.forEach(action));
  }

  public int size() {
    return size;
  }

  public boolean isEmpty() {
    return size == 0;
  }
}
