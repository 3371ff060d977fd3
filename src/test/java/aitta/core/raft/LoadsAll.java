package aitta.core.raft;

import aitta.core.model.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** The disk of a single replica in a test. It loads whatever the replica has written at once. */
final class LoadsAll implements StoredEntries {
  private final Map<Long, Entry> written = new TreeMap<>();

  /** Creates a replica whose log is empty, or has the given entries. */
  static RaftProtocol start(
      NodeId self,
      Members members,
      PersistentState saved,
      RandomGenerator random,
      Entry... stored) {
    LoadsAll disk = new LoadsAll();
    disk.add(List.of(stored));
    return new RaftProtocol(self, members, saved, disk, random);
  }

  /** Passes an input to a replica that {@link #start} has created. */
  static Effects on(RaftProtocol raft, Fact fact, long nowMillis) {
    Effects effects = raft.on(fact, nowMillis);
    if (effects.write() != null) {
      ((LoadsAll) raft.stored()).add(effects.write().entries());
    }
    return effects;
  }

  private void add(List<Entry> entries) {
    entries.forEach(entry -> written.put(entry.at().index(), entry));
  }

  @Override
  public List<Entry> loadToApply(Request request) {
    return written.values().stream()
        .filter(
            entry -> entry.at().index() > request.after() && entry.at().index() <= request.upTo())
        .toList();
  }

  @Override
  public List<Entry> loadToSend(NodeId follower, Request request) {
    return loadToApply(request);
  }

  @Override
  public long inTransitUpTo(NodeId follower, long index) {
    return 0;
  }
}
