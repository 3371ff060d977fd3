package aitta.server.support.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedData;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.cluster.ddata.typed.javadsl.ReplicatorMessageAdapter;

/**
 * Lets an actor use the replicator of Distributed Data, as Pekko's {@code ReplicatorMessageAdapter}
 * does. That class passes each response through the JVM's common pool, whose threads the simulation
 * cannot schedule. Only the actor may call the methods, while it handles a message.
 *
 * @param initial the value that an update modifies if its key has none yet
 * @param <M> the type of the actor's messages
 * @param <A> the type of the replicated data
 */
public record ReplicatorClient<M, A extends ReplicatedData>(
    ActorContext<M> context, ActorRef<Replicator.Command> replicator, A initial) {
  /** A timeout makes the actor fail, so this allows enough time for a very slow machine. */
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /** Subscribes to changes of a key. All subscriptions of an actor share the latest adapter. */
  public void subscribe(Key<A> key, Function<Replicator.SubscribeResponse<A>, M> adapt) {
    new ReplicatorMessageAdapter<M, A>(context, replicator, TIMEOUT).subscribe(key, adapt::apply);
  }

  public void readLocal(Key<A> key, Function<Replicator.GetResponse<A>, M> adapt) {
    ask(replyTo -> new Replicator.Get<>(key, Replicator.readLocal(), replyTo), adapt);
  }

  public void update(
      Key<A> key,
      Replicator.WriteConsistency consistency,
      Function<A, A> modify,
      Function<Replicator.UpdateResponse<A>, M> adapt) {
    ask(replyTo -> new Replicator.Update<>(key, initial, consistency, replyTo, modify), adapt);
  }

  private <R> void ask(Function<ActorRef<R>, Replicator.Command> request, Function<R, M> adapt) {
    CompletionStage<R> response =
        AskPattern.<Replicator.Command, R>ask(
            replicator, request::apply, TIMEOUT, context.getSystem().scheduler());
    context.pipeToSelf(
        Stages.direct(response),
        (result, failure) -> {
          if (failure != null) {
            throw new IllegalStateException("the local replicator has not responded", failure);
          }
          return adapt.apply(result);
        });
  }
}
