package aitta.server.cluster.membership.view;

import aitta.server.support.config.HostPort;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;

/**
 * What one actor system uses of Pekko Cluster: the gossip of members and of replicated data, the
 * failure detector, and messages to other addresses. The simulation replaces it with a model.
 *
 * <p>Only the membership actor may call the methods that read or change the members. The other
 * methods are thread-safe.
 */
public interface Gossip {
  /** Returns the address on which this actor system listens. */
  HostPort address();

  /** Returns the unique id of this actor system. */
  long uid();

  /**
   * Subscribes an actor to the events of the cluster.
   *
   * @param changed the message that the actor receives when {@link #members} may have changed
   * @param quarantined creates the message that reports, with an explanation, that another node
   *     will never communicate with this actor system again
   */
  <T> void subscribe(ActorContext<T> actor, T changed, Function<String, T> quarantined);

  /** Returns the members that this actor system knows, or an empty list before it has joined. */
  List<ObservedMember> members();

  /** Returns whether this actor system has stopped taking part in its cluster. */
  boolean isTerminated();

  /** Keeps trying to join the cluster to which these addresses belong. */
  void join(List<HostPort> through);

  /** Forms a single-member cluster, unless this actor system is a member already. */
  void formAlone();

  /** Marks the member at this address as dead, so that the cluster removes it. */
  void down(HostPort at);

  /** Sends a message to the actor with this well-known name at {@code at}. It may be lost. */
  void send(HostPort at, String name, Object message);

  /** Returns the replicator of Distributed Data. */
  ActorRef<Replicator.Command> replicator();
}
