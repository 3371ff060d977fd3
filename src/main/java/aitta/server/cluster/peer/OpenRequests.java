package aitta.server.cluster.peer;

import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.PeerMessage.PeerResponse;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;

/**
 * The peer requests that one actor waits for, each with its state {@code T}. The actor must close
 * them when they time out and when it stops. Not thread-safe.
 */
public final class OpenRequests<T> {
  private final Peers peers;
  private final Map<Long, T> byId = new HashMap<>();

  public OpenRequests(Peers peers) {
    this.peers = peers;
  }

  /** Allocates the id of a request, like {@link Peers#open(ActorRef, BiFunction)}. */
  public <M> long add(T state, ActorRef<M> replyTo, BiFunction<NodeId, PeerResponse, M> adapt) {
    long id = peers.open(replyTo, adapt);
    byId.put(id, state);
    return id;
  }

  public Map<Long, T> byId() {
    return Collections.unmodifiableMap(byId);
  }

  /** Closes a request and returns its state, or null if it was closed already. */
  public @Nullable T close(long id) {
    peers.close(id);
    return byId.remove(id);
  }

  public void closeIf(Predicate<T> matches) {
    byId.keySet().stream().filter(id -> matches.test(byId.get(id))).toList().forEach(this::close);
  }

  public void closeAll() {
    closeIf(any -> true);
  }
}
