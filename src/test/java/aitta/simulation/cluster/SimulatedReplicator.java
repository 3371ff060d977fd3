package aitta.simulation.cluster;

import aitta.server.support.config.HostPort;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;

/**
 * A model of the replicator of Pekko Distributed Data for one actor system. It holds its values in
 * memory, reads only locally, and merges them with those of other members.
 */
final class SimulatedReplicator {
  private final SimulatedGossip gossip;
  private final SortedMap<String, ReplicatedData> values = new TreeMap<>(); // by the key's id
  private final Map<String, Consumer<ReplicatedData>> subscribers = new HashMap<>();

  SimulatedReplicator(SimulatedGossip gossip) {
    this.gossip = gossip;
  }

  Behavior<Replicator.Command> behavior() {
    return Behaviors.receiveMessage(command -> {
      if (command instanceof Replicator.Get<?> get) {
        onGet(get);
      } else if (command instanceof Replicator.Update<?> update) {
        onUpdate(update);
      } else if (command instanceof Replicator.Subscribe<?> subscribe) {
        onSubscribe(subscribe);
      }
      return Behaviors.same();
    });
  }

  @SuppressWarnings("unchecked") // All values of a key have the key's type.
  private <A extends ReplicatedData> A valueOf(Key<A> key) {
    return (A) values.get(key.id());
  }

  private <A extends ReplicatedData> void onGet(Replicator.Get<A> get) {
    A value = valueOf(get.key());
    get.replyTo()
        .tell(
            value == null
                ? new Replicator.NotFound<>(get.key())
                : new Replicator.GetSuccess<>(get.key(), value));
  }

  private <A extends ReplicatedData> void onSubscribe(Replicator.Subscribe<A> subscribe) {
    Key<A> key = subscribe.key();
    Consumer<ReplicatedData> subscriber =
        changed -> subscribe.subscriber().tell(new Replicator.Changed<>(key, valueOf(key)));
    subscribers.merge(key.id(), subscriber, Consumer::andThen);
    if (valueOf(key) != null) {
      subscriber.accept(valueOf(key));
    }
  }

  private <A extends ReplicatedData> void onUpdate(Replicator.Update<A> update) {
    Key<A> key = update.key();
    merge(key.id(), update.modify().apply(scala.Option.apply(valueOf(key))));
    List<HostPort> replicas = gossip.replicas();
    if (update.writeConsistency() instanceof Replicator.WriteAll all) {
      replicate(update, replicas, replicas.size(), all.timeout());
    } else if (update.writeConsistency() instanceof Replicator.WriteTo some) {
      replicate(update, replicas, Math.min(some.n() - 1, replicas.size()), some.timeout());
    } else {
      update.replyTo().tell(new Replicator.UpdateSuccess<>(key));
    }
  }

  private <A extends ReplicatedData> void replicate(
      Replicator.Update<A> update, List<HostPort> replicas, int required, Duration timeout) {
    Key<A> key = update.key();
    A value = valueOf(key);
    CompletableFuture<Replicator.UpdateResponse<A>> response = new CompletableFuture<>();
    response.thenAccept(update.replyTo()::tell);
    Set<HostPort> acknowledged = new HashSet<>();
    Runnable check =
        () -> {
          if (acknowledged.size() >= required) {
            response.complete(new Replicator.UpdateSuccess<>(key));
          }
        };
    check.run();
    for (HostPort at : replicas) {
      gossip.sendValue(
          at,
          value,
          replica -> {
            replica.data().merge(key.id(), value);
            replica.sendTo(
                gossip.address(),
                writer -> {
                  acknowledged.add(at);
                  check.run();
                });
          });
    }
    gossip.after(timeout.toNanos(), () -> response.complete(new Replicator.UpdateTimeout<>(key)));
  }

  /** Sends the values that differ from those of another member. */
  void gossipTo(HostPort at, SimulatedReplicator other) {
    values.forEach((id, value) -> {
      if (!value.equals(other.values.get(id))) {
        gossip.sendValue(at, value, replica -> replica.data().merge(id, value));
      }
    });
  }

  private void merge(String id, ReplicatedData received) {
    ReplicatedData before = values.get(id);
    ReplicatedData merged = before == null ? received : before.merge(received);
    if (!merged.equals(before)) {
      values.put(id, merged);
      subscribers.getOrDefault(id, ignored -> {}).accept(merged);
    }
  }
}
