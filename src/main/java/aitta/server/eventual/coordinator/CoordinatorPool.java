package aitta.server.eventual.coordinator;

import aitta.core.model.Key;
import aitta.server.cluster.peer.Inbox;
import aitta.server.eventual.coordinator.CoordinatorContext.ServedBuckets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;

/**
 * Coordinator actors of a node. Each part of the ring belongs to one of them, so that operations of
 * a batch on one range stay together, and others run in parallel.
 */
public record CoordinatorPool(List<Inbox<Coordinators.Command>> members) {
  /** More than there are threads, so that one long step delays few requests. */
  private static final int MEMBERS_A_PROCESSOR = 4;

  private static final int MAX_RANGES = 1 << 16;

  public CoordinatorPool {
    members = List.copyOf(members);
  }

  /**
   * Starts the actors.
   *
   * @param maxRunning maximum number of requests in progress, of all members together
   */
  public static CoordinatorPool start(
      CoordinatorContext shared,
      int maxRunning,
      Function<Behavior<Coordinators.Command>, ActorRef<Coordinators.Command>> spawn) {
    Admission admission = new Admission(maxRunning);
    int count = MEMBERS_A_PROCESSOR * Runtime.getRuntime().availableProcessors();
    return new CoordinatorPool(
        Stream.generate(() -> spawn.apply(Coordinators.create(shared, admission)))
            .limit(count)
            .map(member -> new Inbox<>(member, Coordinators.Arrived::new))
            .toList());
  }

  public void tell(Coordinators.Submit message) {
    tell(message.request().key(), message);
  }

  public void tell(Coordinators.Accept message) {
    tell(message.forward().write().key(), message);
  }

  /** Completes once all requests are answered that run now, see {@link ServedBuckets#isClosed}. */
  public CompletionStage<Void> settled() {
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (Inbox<Coordinators.Command> member : members) {
      CompletableFuture<Void> one = new CompletableFuture<>();
      all.add(one);
      member.actor().tell(new Coordinators.Settle(() -> one.complete(null)));
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
  }

  private void tell(Key key, Coordinators.Command message) {
    int member = key.range(MAX_RANGES) * members.size() / MAX_RANGES;
    members.get(member).tell(message);
  }

  /** Limits the number of requests in progress on a node. Safe for use by many threads. */
  static final class Admission {
    private final int max;
    private final AtomicInteger running = new AtomicInteger();

    Admission(int max) {
      this.max = max;
    }

    int max() {
      return max;
    }

    int running() {
      return running.get();
    }

    /**
     * Admits one request.
     *
     * @return false if the limit is reached; otherwise {@link #leave} must follow
     */
    boolean enter() {
      if (running.incrementAndGet() <= max) {
        return true;
      }
      running.decrementAndGet();
      return false;
    }

    void leave(int count) {
      running.addAndGet(-count);
    }
  }
}
