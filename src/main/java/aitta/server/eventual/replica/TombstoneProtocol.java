package aitta.server.eventual.replica;

import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.replica.RangeReplica.Command;
import aitta.server.eventual.replica.RangeReplica.Event;
import aitta.server.eventual.replica.RangeReplica.Refusable;
import aitta.server.eventual.replica.table.TombstoneCollection;
import aitta.server.persistence.journal.SyncedEvent;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The commands and events with which a {@link RangeReplica} expires values and collects tombstones.
 */
public interface TombstoneProtocol {
  /**
   * Lists up to {@code max} keys whose tombstones are older than the grace period.
   *
   * @param from the {@link DeadKeys#next} of an earlier response, or null for the oldest keys
   */
  record FindDeadKeys(int range, byte @Nullable [] from, int max, ActorRef<DeadKeys> replyTo)
      implements Refusable {
    @Override
    public void refuse(Reason reason, String detail) {
      replyTo.tell(new DeadKeys(range, List.of(), null));
    }
  }

  /**
   * The response to {@link FindDeadKeys}. The list is empty if the replica cannot serve the request
   * right now.
   *
   * @param next the position of the next page, or null if there is none
   */
  record DeadKeys(int range, List<DeadKey> keys, byte @Nullable [] next) {}

  /**
   * Discards one page of the values that have expired by {@code millis}, in ms since 1970. Their
   * versions stay as tombstones. The replica also drops its expired {@link KeptRounds}.
   */
  record DiscardExpired(int range, long millis, ActorRef<ExpiredDiscarded> replyTo)
      implements Refusable {
    @Override
    public void refuse(Reason reason, String detail) {
      replyTo.tell(new ExpiredDiscarded(range, false));
    }
  }

  /** The response to {@link DiscardExpired}. */
  record ExpiredDiscarded(int range, boolean hasMore) {}

  /**
   * Sets aside the table of a replica that has missed a round of tombstone garbage collection.
   *
   * @param collections the number of the last round, which the rebuilt replica treats as applied
   */
  record Rebuild(long incarnation, long collections) implements Command {}

  /**
   * Records a round of tombstone garbage collection. The listed keys were removed together with
   * their causal history, except for keys that had newer versions.
   *
   * <p>The event is always fsynced, because rounds can follow each other within milliseconds. A
   * replica that lost two of them in a power failure would be dropped with all its old writes.
   */
  record TombstonesCollected(TombstoneCollection collection) implements Event, SyncedEvent {}

  /**
   * The rounds of tombstone garbage collection up to {@code number} are treated as applied, because
   * the replica holds no data that they could have removed.
   */
  record CollectionsSkipped(long number) implements Event {}

  /**
   * The replica keeps the rounds of tombstone garbage collection from number {@code from} on, and
   * has dropped the earlier ones.
   */
  record CollectionsKept(long from) implements Event {}
}
