package aitta.server.cluster.membership.view;

import aitta.server.support.config.HostPort;
import java.util.List;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.cluster.ddata.typed.javadsl.Replicator;
import org.apache.pekko.remote.FailureDetector;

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

  /**
   * Makes one attempt to join the cluster of a member. This system's own address forms a new
   * cluster.
   */
  void join(HostPort through);

  /** Creates a failure detector with the cluster's settings. */
  FailureDetector newDetector();

  /** Replaces the set of other actor systems whose connections and processes are watched. */
  void watch(List<ObservedMember> systems);

  /** Returns whether the process of a watched actor system is known to have exited. */
  boolean hasExited(ObservedMember system);

  /** Marks the member at this address as dead, so that the cluster removes it. */
  void down(HostPort at);

  /** Sends a message to the actor with this well-known name at {@code at}. It may be lost. */
  void send(HostPort at, String name, Object message);

  /** Returns the replicator of Distributed Data. */
  ActorRef<Replicator.Command> replicator();
}
