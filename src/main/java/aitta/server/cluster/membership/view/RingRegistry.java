package aitta.server.cluster.membership.view;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.cluster.ddata.AbstractReplicatedData;
import org.apache.pekko.cluster.ddata.Key;
import org.apache.pekko.cluster.ddata.ReplicatedDataSerialization;

/**
 * The CRDT through which Pekko Distributed Data gossips rings, keyed by ring id. Two versions of
 * the same ring are merged, and a stray ring from another cluster is harmless. The value contains
 * no Pekko node ids, so it needs no pruning.
 */
public final class RingRegistry extends AbstractReplicatedData<RingRegistry>
    implements ReplicatedDataSerialization {
  private static final long serialVersionUID = 1L;

  /**
   * The maximum number of rings in the registry. A cluster normally has one ring, so only a bug can
   * exceed this limit.
   */
  private static final int MAX_RINGS = 16;

  public static final RingRegistry EMPTY = new RingRegistry(Map.of());
  public static final Key<RingRegistry> KEY = new Key<>("aitta-ring") {};

  private final transient Map<String, RingState> rings;

  private RingRegistry(Map<String, RingState> rings) {
    this.rings = rings;
  }

  public Optional<RingState> ring(String id) {
    return Optional.ofNullable(rings.get(id));
  }

  public RingRegistry with(RingState state) {
    Map<String, RingState> more = new TreeMap<>(rings);
    more.merge(state.ring().id(), state, RingState::join);
    return new RingRegistry(more);
  }

  @Override
  public RingRegistry mergeData(RingRegistry that) {
    TreeMap<String, RingState> all = new TreeMap<>(rings);
    that.rings.forEach((id, state) -> all.merge(id, state, RingState::join));
    while (all.size() > MAX_RINGS) {
      all.remove(all.lastKey());
    }
    return new RingRegistry(all);
  }

  /** Returns all rings, for serialization. */
  public RingState[] states() {
    return rings.values().toArray(RingState[]::new);
  }

  public static RingRegistry of(RingState... states) {
    Map<String, RingState> rings = new TreeMap<>();
    List.of(states).forEach(state -> rings.put(state.ring().id(), state));
    return new RingRegistry(rings);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RingRegistry that && rings.equals(that.rings);
  }

  @Override
  public int hashCode() {
    return rings.hashCode();
  }

  @Override
  public String toString() {
    return "RingRegistry" + rings.keySet();
  }
}
