package aitta.simulation.client;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.simulation.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/** Remembers the causal contexts that clients have received, so that later writes can send them. */
public final class ClientMemory {
  /**
   * A causal context, and the versions that it covers according to the {@link
   * aitta.simulation.check.WriteLedger}.
   *
   * @param shown the versions that the client received
   * @param history the earlier versions that the received ones had replaced
   */
  public record Session(ClientContext seen, Set<Dot> shown, Set<Dot> history) {}

  private static final int MAX_SESSIONS = 8;

  private final SimulatedCluster cluster;
  private final Map<Key, List<Session>> sessions = new HashMap<>();

  ClientMemory(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  void read(Key key, Siblings siblings) {
    remember(key, cluster.contextOfRead(siblings), Set.copyOf(siblings.digest().dots()));
  }

  void written(Key key, Outcome.WriteDone done) {
    remember(key, done.seen(), Set.of(done.dot()));
  }

  private void remember(Key key, ClientContext seen, Set<Dot> shown) {
    List<Session> known = sessions.computeIfAbsent(key, k -> new ArrayList<>());
    known.add(new Session(seen, shown, cluster.ledger().historyOf(key, shown)));
    if (known.size() > MAX_SESSIONS) {
      known.remove(0);
    }
  }

  /**
   * Chooses a random remembered session for the key, usually the newest. Returns null to simulate a
   * client without a context.
   */
  Session someOf(Key key, SplittableRandom random) {
    List<Session> known = sessions.get(key);
    if (known == null || random.nextInt(4) == 0) {
      return null;
    }
    int back = random.nextInt(3) == 0 ? random.nextInt(known.size()) : 0;
    return known.get(known.size() - 1 - back);
  }

  Session newestOf(Key key) {
    List<Session> known = sessions.get(key);
    return known.get(known.size() - 1);
  }
}
