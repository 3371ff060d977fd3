package aitta.simulation.client;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.request.Request.Content;
import aitta.core.request.Request.Supersedes;
import aitta.simulation.WholeNodeRun;
import aitta.simulation.check.Check;
import aitta.simulation.cluster.WholeNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The clients of the buckets that are made strong during a {@link WholeNodeRun}. Unlike a Redis
 * database, such a bucket is strong only on a node that has received the settings.
 */
public final class StrongBucketClients {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final WholeNodeRun run;
  private final List<String> buckets = new ArrayList<>();
  private final Map<String, Key> lastWritten = new LinkedHashMap<>(); // by bucket
  private final Set<Key> unread = new LinkedHashSet<>(); // acknowledged, and not yet read at rest
  private int names;

  public StrongBucketClients(WholeNodeRun run) {
    this.run = run;
  }

  /** Makes a new bucket strong. The clients use it as soon as that is acknowledged. */
  public void create(WholeNode node) {
    String bucket = "strong" + names++;
    if (node.isReady()) {
      node.data()
          .makeStrong(
              bucket,
              () -> {
                node.log("has made bucket " + bucket + " strong");
                buckets.add(bucket);
                run.nodes().forEach(this::use);
              });
    }
  }

  /** Reads the last written key of each bucket through a node, and writes a new key. */
  public void use(WholeNode node) {
    if (node.isReady()) {
      lastWritten.values().forEach(key -> read(node, key, () -> {}));
      buckets.forEach(bucket -> write(node, Key.of(bucket, "k" + names++)));
    }
  }

  /**
   * Returns the smallest quorum that the guarantees cover. A strong bucket ignores it, but a node
   * that takes the bucket for an eventual one does not.
   */
  private static ConsistencyLevel quorumAt(WholeNode node) {
    return node.wasRestored() ? ConsistencyLevel.QUORUM : ConsistencyLevel.ONE;
  }

  private void write(WholeNode node, Key key) {
    Content content = new Content(new byte[8], "text/plain", "", 0);
    Supersedes all = Supersedes.AllKnown.INSTANCE;
    node.data()
        .submit(
            new Request.Write(key, content, all, null, quorumAt(node), false, false, TIMEOUT),
            outcome -> {
              if (outcome instanceof Outcome.WriteDone) {
                node.log("acknowledges " + key);
                lastWritten.put(key.bucket(), key);
                unread.add(key);
              }
            });
  }

  private void read(WholeNode node, Key key, Runnable onResponse) {
    node.data()
        .submit(
            new Request.Read(key, quorumAt(node), false, TIMEOUT),
            outcome -> {
              if (outcome instanceof Outcome.ReadDone done) {
                run.audit()
                    .require(
                        Check.BUCKET_STAYS_STRONG,
                        !done.siblings().isEmpty(),
                        () -> node.id + " misses the acknowledged write of " + key);
                onResponse.run();
              }
            });
  }

  /**
   * Describes a closed bucket or a key that has not been read at rest, or returns null. All nodes
   * must be ready. As a side effect, reads those keys and finishes abandoned changes.
   */
  public String whatIsUnsettled() {
    run.nodes().forEach(node -> node.data().finishAbandonedChanges());
    for (WholeNode node : run.nodes()) {
      if (!node.context().buckets().snapshot().closed().isEmpty()) {
        return "a bucket is closed on " + node.id;
      }
    }
    unread.forEach(key -> read(run.nodes().get(0), key, () -> unread.remove(key)));
    return unread.isEmpty() ? null : "a strong read fails: " + unread.iterator().next();
  }
}
