package aitta.core.quorum;

import aitta.core.model.NodeId;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Digest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Completes an {@linkplain ClientContext#abbreviated abbreviated} causal context. Such a context
 * names the versions that a client has read, but not the older versions that those have superseded
 * (their history). The history is taken from the digests of the key's owners. Not thread-safe.
 *
 * <p>Suppose that b1 has replaced a1 on B and C, while A still has a1. A client reads b1 and gets a
 * context that names only b1. If A wrote a2 with that context, it would keep a1 as a sibling of a2.
 * The digest of B shows that b1 is its only version, so everything else in B's context is history
 * of b1, and the write replaces that too.
 *
 * <p>A digest is used only if the client has seen all versions that it lists. Superseding the
 * digest's whole context then has the same result as merging that owner's state before the write,
 * so no version can be lost. If no digest supplies the history, the write still replaces the
 * versions that the client has seen. A stale owner then keeps the older versions until it is
 * repaired.
 */
public final class HistoryRound {
  private final ClientContext seen;
  private final NodeId self;
  private final List<NodeId> unasked;
  private final Set<NodeId> waiting = new HashSet<>();
  private Context completed;
  private boolean isFound;

  /**
   * Creates a round that has not sent any request yet.
   *
   * @param seen the abbreviated context that the client sent
   * @param owners the reachable owners of the key
   */
  public HistoryRound(ClientContext seen, NodeId self, List<NodeId> owners) {
    this.seen = seen;
    this.self = self;
    this.unasked = new ArrayList<>(owners);
    this.completed = seen.context();
  }

  /**
   * Returns the owners to ask now. No owner is returned twice. This node's own replica comes first,
   * because it usually has the history and needs no network message. All other owners are then
   * asked in parallel.
   */
  public List<NodeId> nextTargets() {
    if (isFound || !waiting.isEmpty()) {
      return List.of();
    }
    List<NodeId> targets = unasked.contains(self) ? List.of(self) : List.copyOf(unasked);
    unasked.removeAll(targets);
    waiting.addAll(targets);
    return targets;
  }

  public void replied(NodeId from, Digest digest) {
    waiting.remove(from);
    if (digest.dots().stream().allMatch(seen.context()::covers)) {
      completed = completed.join(digest.context());
    }
    isFound |= digest.context().covers(seen.context());
  }

  /** Records that an owner has refused the request for its digest. */
  public void failed(NodeId from) {
    waiting.remove(from);
  }

  /** Returns whether an owner knows the client's versions, or no owner is left to ask. */
  public boolean isDone() {
    return isFound || waiting.isEmpty() && unasked.isEmpty();
  }

  /**
   * Returns the client's context, extended by the superseded versions that owners have reported so
   * far.
   */
  public ClientContext context() {
    return new ClientContext(completed, seen.timestamp());
  }
}
