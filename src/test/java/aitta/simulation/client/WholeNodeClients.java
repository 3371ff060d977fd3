package aitta.simulation.client;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.request.Request.Content;
import aitta.core.request.Request.Supersedes;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.cluster.settings.SettingsKeeper;
import aitta.simulation.WholeNodeRun;
import aitta.simulation.check.Check;
import aitta.simulation.check.Exemption;
import aitta.simulation.cluster.WholeNode;
import aitta.simulation.scenario.Plan;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.apache.pekko.pattern.StatusReply;

/**
 * The clients of a {@link WholeNodeRun}. Each write goes to a new key and is read again at rest.
 * Like a front end, they use only nodes that are ready.
 */
public final class WholeNodeClients {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** A numbered Redis database is always strong, and keeps all its keys in one range. */
  private static final String STRONG_BUCKET = "redis-0";

  /** The bucket whose properties are changed concurrently. Other changes have a bucket each. */
  private static final String SHARED_BUCKET = "shared";

  /** An acknowledged change, and how many disks its node had lost by then. */
  private record Setting(String bucket, WholeNode node, int disksLost) {}

  private final WholeNodeRun run;
  private final Set<Key> unread = new LinkedHashSet<>(); // acknowledged, and not yet read at rest
  private final List<Long> strongWriteTimes = new ArrayList<>();
  private final List<Setting> settings = new ArrayList<>();
  private int requests;
  private int acknowledged;
  private int readRounds;

  public WholeNodeClients(WholeNodeRun run) {
    this.run = run;
  }

  public void write(WholeNode node) {
    write(node, Key.of("plain", "k" + requests), 8, () -> {});
  }

  public void writeStrong(WholeNode node, int bytes) {
    Key key = Key.of(STRONG_BUCKET, "k" + requests);
    write(node, key, bytes, () -> strongWriteTimes.add(run.timeline().now()));
  }

  private void write(WholeNode node, Key key, int bytes, Runnable onAcknowledged) {
    requests++;
    if (!node.isReady()) {
      return;
    }
    Content content = new Content(new byte[bytes], "text/plain", "", 0);
    Supersedes all = Supersedes.AllKnown.INSTANCE;
    node.data()
        .submit(
            new Request.Write(
                key, content, all, null, ConsistencyLevel.QUORUM, true, false, TIMEOUT),
            outcome -> {
              if (outcome instanceof Outcome.WriteDone) {
                acknowledged++;
                unread.add(key);
                onAcknowledged.run();
              }
            });
  }

  /** Returns the number of strong writes that were acknowledged before this simulated time. */
  public long strongKeysBefore(long nanos) {
    return strongWriteTimes.stream().filter(at -> at < nanos).count();
  }

  public void changeSetting(WholeNode node, SplittableRandom random) {
    String bucket = random.nextBoolean() ? SHARED_BUCKET : "b" + requests++;
    if (node.isReady()) {
      Setting setting = new Setting(bucket, node, node.disksLost());
      Map<String, String> changes = Map.of("r", random.nextBoolean() ? "one" : "all");
      node.log("changes bucket " + bucket + ": " + changes);
      Consumer<StatusReply<Map<String, String>>> onReply =
          reply -> {
            if (reply.isSuccess()) {
              settings.add(setting);
            }
          };
      node.context()
          .settingsKeeper()
          .tell(new SettingsKeeper.Change(bucket, changes, DirectRef.of(onReply)));
    }
  }

  /**
   * Describes a difference between the nodes' settings or a key that cannot be read, or returns
   * null. All nodes must be ready. As a side effect, reads the keys that have not been read yet.
   */
  public String whatIsUnsettled() {
    WholeNode first = run.nodes().get(0);
    for (WholeNode node : run.nodes()) {
      if (!propertiesOn(node).equals(propertiesOn(first))) {
        return node.id + " and " + first.id + " have different bucket properties";
      }
    }
    // Without an operator, some ranges may never recover, so the reads are tried only a few times.
    if (!unread.isEmpty() && (!mayNeedOperator() || readRounds < 10)) {
      readRounds++;
      List.copyOf(unread).forEach(key -> read(first, key));
      return "a strict read fails: " + unread.iterator().next();
    }
    for (Setting setting : settings) {
      boolean isLost = setting.node().disksLost() > setting.disksLost();
      run.audit()
          .require(
              Check.SETTING_KEPT,
              propertiesOn(first).containsKey(setting.bucket())
                  || run.audit().exempts(Exemption.SETTING_ON_LOST_DISK, isLost),
              () -> "the properties of bucket " + setting.bucket() + " are lost");
    }
    return null;
  }

  private static Map<String, BucketProperties> propertiesOn(WholeNode node) {
    return node.context().buckets().snapshot().properties();
  }

  private void read(WholeNode node, Key key) {
    // A write has two copies only if the ring had at least two members from the start.
    boolean mayBeLost = disksLost() > (run.plan().founders() > 1 ? 1 : 0);
    node.data()
        .submit(
            new Request.Read(key, ConsistencyLevel.QUORUM, true, TIMEOUT),
            outcome -> {
              if (outcome instanceof Outcome.ReadDone done && unread.remove(key)) {
                run.audit()
                    .require(
                        Check.STRICT_READ,
                        !done.siblings().isEmpty()
                            || run.audit().exempts(Exemption.LOST_COPY, mayBeLost),
                        () -> "a strict read misses the acknowledged write of " + key);
              }
            });
  }

  private int disksLost() {
    return run.nodes().stream().mapToInt(WholeNode::disksLost).sum();
  }

  /** Returns whether every replica must be able to recover without an operator. */
  public boolean canRecoverUnaided() {
    return disksLost() == 0 || !mayNeedOperator();
  }

  /** Whether too few owners may be left to confirm that each other's replicas are complete. */
  private boolean mayNeedOperator() {
    Plan plan = run.plan();
    return plan.founders() < 3 || disksLost() > (plan.nodes() == plan.founders() ? 1 : 0);
  }

  public String summary() {
    return acknowledged + " writes and " + settings.size() + " settings acknowledged";
  }
}
