package aitta.simulation.client;

import aitta.api.DeletionReport;
import aitta.core.fairness.Tenant;
import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.store.sharding.DeletionDispatcher;
import aitta.server.store.sharding.DeletionJob;
import aitta.simulation.check.Check;
import aitta.simulation.check.Exemption;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.cluster.SimulatedProcess;
import aitta.simulation.scenario.Plan;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * Clients that list or delete all keys of a bucket. They check that a listing misses no key and
 * that a deletion leaves none.
 */
final class ListingClients {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** Time within which each node receives a new status report from every other node. */
  private static final long REPORTED_NANOS = 2_500_000_000L;

  private static final long POLL_NANOS = 50_000_000;

  private final SimulatedCluster cluster;
  private final List<Key> keys;

  ListingClients(SimulatedCluster cluster, List<Key> keys) {
    this.cluster = cluster;
    this.keys = keys;
  }

  /**
   * Lists or deletes all keys of a bucket. A listing that reads one owner per range is delayed
   * until the nodes have reported which owners are missing writes. Such a listing is skipped during
   * a partition, because each side would list only its own keys.
   */
  void act(Plan.Action action, SplittableRandom random, String bucket) {
    if (action.kind() == Plan.Kind.LIST) {
      if (cluster.isFullyConnected()) {
        cluster.timeline().after(REPORTED_NANOS, () -> listNow(action, random, bucket));
      }
      return;
    }
    SimulatedNode node = cluster.nodeOf(action, random);
    if (node.isUp() && action.kind() == Plan.Kind.DELETE_ALL) {
      node.run(() -> deleteAll(node, bucket));
    } else if (node.isUp()) {
      list(node, bucket, ConsistencyLevel.QUORUM);
    }
  }

  private void listNow(Plan.Action action, SplittableRandom random, String bucket) {
    if (cluster.isFullyConnected()) {
      list(cluster.nodeOf(action, random), bucket, ConsistencyLevel.ONE);
    }
  }

  private void deleteAll(SimulatedNode node, String bucket) {
    long began = cluster.timeline().now();
    cluster.log(() -> "client of " + node.id + ": delete all keys of " + bucket);
    SimulatedProcess process = node.process();
    DeletionJob job =
        new DeletionJob(node.id + "." + began, bucket, "", bucket + '\1', node.clock.millis());
    ActorRef<DeletionDispatcher.StartResponse> replyTo =
        DirectRef.of(response -> {
          if (response
              // A deletion is refused if too many are already running.
              instanceof DeletionDispatcher.Started) {
            awaitEnd(node, process, job.id(), () -> checkDeleted(node, bucket, began));
          }
        });
    long deadlineNanos = node.clock.nanos() + TIMEOUT.toNanos();
    node.run(() ->
        process
            .listings()
            .deletions()
            .tell(new DeletionDispatcher.Start(job, Tenant.SYSTEM, deadlineNanos, replyTo)));
  }

  private void awaitEnd(SimulatedNode node, SimulatedProcess process, String id, Runnable ifDone) {
    ActorRef<Optional<DeletionDispatcher.Found>> replyTo =
        DirectRef.of(found -> {
          DeletionReport.State state = found.orElseThrow().report().state();
          if (state == DeletionReport.State.RUNNING) {
            awaitEnd(node, process, id, ifDone);
          } else if (state == DeletionReport.State.DONE) {
            ifDone.run();
          }
        });
    cluster
        .timeline()
        .after(
            POLL_NANOS,
            () -> {
              if (node.process() == process) {
                node.run(() ->
                    process.listings().deletions().tell(new DeletionDispatcher.Find(id, replyTo)));
              }
            });
  }

  /** Checks that no version acknowledged before the deletion began is left. */
  private void checkDeleted(SimulatedNode node, String bucket, long began) {
    cluster.log(() -> node.id + " has deleted all keys of " + bucket);
    for (Key key : keys) {
      if (key.bucket().equals(bucket)) {
        List<SimulatedNode> owners = cluster.ownersOf(key);
        List<Version> left =
            owners.stream()
                .filter(SimulatedNode::isUp)
                .map(owner -> owner.process().state().held(key))
                .reduce(Siblings.EMPTY, Siblings::join)
                .versions()
                .stream()
                .filter(version -> !version.deleted())
                .filter(
                    version -> cluster.ledger().wasStrictlyAcknowledged(key, version.dot(), began))
                .toList();
        cluster
            .audit()
            .require(
                Check.DELETE_ALL,
                left.isEmpty(),
                () -> "a deletion of all keys left " + left + " of " + key);
      }
    }
  }

  private void list(SimulatedNode node, String bucket, ConsistencyLevel r) {
    boolean isQuorum = r.equals(ConsistencyLevel.QUORUM);
    long before = cluster.timeline().now() - (isQuorum ? 0 : REPORTED_NANOS);
    ListRequest all =
        new ListRequest(
            ListRequest.Show.KEYS,
            bucket + '\0',
            bucket + '\1',
            100,
            1 << 20,
            false,
            TIMEOUT,
            cluster.bug().asked(r));
    SimulatedProcess process = node.process();
    node.run(() -> process.list(all, outcome -> check(node, bucket, before, isQuorum, outcome)));
  }

  private void check(
      SimulatedNode node, String bucket, long before, boolean isQuorum, ListOutcome outcome) {
    if (outcome instanceof ListOutcome.Page page) {
      List<String> names = page.entries().stream().map(ListEntry::name).toList();
      cluster.log(() -> node.id + " lists " + names.size() + " keys");
      for (Key key : keys) {
        boolean listed = names.contains(bucket + '\0' + key.encodedName());
        if (key.bucket().equals(bucket) && cluster.ledger().mustBeListed(key, before)) {
          boolean isPartitioned =
              cluster.ownersOf(key).stream()
                  .anyMatch(owner ->
                      !cluster.isReachable(node, owner) || !node.believesReachable(owner.id));
          cluster
              .audit()
              .require(
                  Check.LISTING,
                  listed
                      || cluster
                          .audit()
                          .exempts(Exemption.PARTITIONED_LISTING, !isQuorum && isPartitioned),
                  () -> node.id + " does not list " + key);
        }
      }
    }
  }
}
