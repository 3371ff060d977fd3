package aitta.simulation.client;

import aitta.core.fairness.Tenant;
import aitta.core.feed.FeedPart;
import aitta.core.feed.FeedPosition;
import aitta.core.model.Key;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.store.feed.Feed;
import aitta.server.store.feed.FeedOutcome;
import aitta.server.store.feed.FeedRequest;
import aitta.server.store.feed.Feeds;
import aitta.simulation.check.Check;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.cluster.SimulatedProcess;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.StrongScenarios;
import aitta.testing.DirectRef;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Clients that stay connected to the change feed of a strong bucket, through each node's production
 * {@link Feeds} actor. They must catch up even while a node is down, not only after all faults have
 * healed.
 */
public final class ConnectedReaders {
  private static final long SECOND = 1_000_000_000;

  /** Time within which a change feed client must receive the changes that the Raft leader has. */
  private static final long CATCH_UP_NANOS = 8 * SECOND;

  /**
   * A position in the change feed, and the version of each key that the client had received up to
   * that position.
   */
  private record Cursor(FeedPosition place, Map<Key, String> known) {
    static final Cursor BEGINNING = new Cursor(FeedPosition.BEGINNING, Map.of());
  }

  private final SimulatedCluster cluster;
  private final String bucket;
  private final int range;
  private final SplittableRandom random;
  private final List<Client> clients = new ArrayList<>();
  private Map<Key, String> served = Map.of(); // the version of each key at the leader
  private long servedSinceNanos; // when the leader began to serve these versions
  private long lastServedNanos;
  private boolean isOver;

  public ConnectedReaders(SimulatedCluster cluster, Plan plan) {
    this.cluster = cluster;
    Key strong = StrongScenarios.history(plan.keys().get(0));
    this.bucket = strong.bucket();
    this.range = StrongScenarios.rangeOf(strong);
    this.random = new SplittableRandom(plan.seed() + 1);
    for (SimulatedNode node : cluster.nodes()) {
      clients.add(new Client(node, false));
      clients.add(new Client(node, true));
    }
  }

  /**
   * Lets the clients read until {@code endNanos}. They then disconnect, so that the cluster can
   * become idle.
   */
  public void runUntil(long endNanos) {
    cluster
        .timeline()
        .after(
            SECOND,
            () -> {
              if (now() < endNanos) {
                clients.forEach(Client::tick);
                readFromLeader();
                runUntil(endNanos);
              } else {
                isOver = true;
                clients.forEach(Client::disconnect);
              }
            });
  }

  private long now() {
    return cluster.timeline().now();
  }

  private void readFromLeader() {
    RangeMessage.FetchChanges all =
        new RangeMessage.FetchChanges(
            1, range, 0, true, bucket, new byte[0], FeedPosition.BEGINNING, 1_000, false, false);
    for (SimulatedNode owner : cluster.ownersOf(range)) {
      if (owner.isUp()) {
        owner
            .process()
            .handleRequest(
                owner.id,
                all,
                reply -> {
                  if (reply instanceof RangeMessage.Changes changes) {
                    check(changes);
                  }
                });
      }
    }
  }

  private void check(RangeMessage.Changes ofLeader) {
    Map<Key, String> current = new TreeMap<>();
    ofLeader.changes().forEach(change -> apply(change, current));
    if (!current.equals(served) || now() - lastServedNanos > 2 * SECOND) {
      served = current;
      servedSinceNanos = now();
    }
    lastServedNanos = now();
    for (Client client : clients) {
      long since = Math.max(servedSinceNanos, client.startedNanos);
      if (client.node.isUp() && !isOver && now() - since > CATCH_UP_NANOS) {
        cluster
            .audit()
            .require(
                Check.FEED_KEEPS_UP,
                client.known.equals(served),
                () ->
                    "a reader at %s knows %s, but the leader has %s"
                        .formatted(client.node.id, client.known, served));
      }
    }
  }

  private static void apply(RangeMessage.Changed change, Map<Key, String> known) {
    if (change.isDeleted()) {
      known.remove(change.key());
    } else {
      known.put(
          change.key(),
          change.entry().versions().stream().map(version -> version.dot()).toList().toString());
    }
  }

  /** A feed client of one node. When its feed closes, it reconnects with its last cursor. */
  private final class Client {
    private final SimulatedNode node;
    private final boolean goesBack;
    private final List<Cursor> cursors = new ArrayList<>(List.of(Cursor.BEGINNING));
    private Map<Key, String> known = new TreeMap<>();
    private SimulatedProcess process; // the connected process; null if disconnected
    private Feed feed; // null until the feed is open
    private long startedNanos; // since when the client has been able to read

    /**
     * Creates a disconnected client.
     *
     * @param goesBack whether the client sometimes reconnects with an older cursor or from the
     *     beginning
     */
    Client(SimulatedNode node, boolean goesBack) {
      this.node = node;
      this.goesBack = goesBack;
    }

    void tick() {
      if (!node.isUp() || !node.process().hasStarted()) {
        startedNanos = now();
        return;
      }
      startedNanos = Math.max(startedNanos, node.process().startedNanos());
      if (goesBack && feed != null && random.nextInt(12) == 0) {
        disconnect();
        cursors.subList(1 + random.nextInt(cursors.size()), cursors.size()).clear();
        startedNanos = now();
        connect();
      } else if (process != node.process()) {
        connect();
      }
    }

    void disconnect() {
      if (feed != null) {
        feed.close();
      }
      feed = null;
      process = null;
    }

    private void connect() {
      Cursor last = cursors.get(cursors.size() - 1);
      known = new TreeMap<>(last.known());
      feed = null;
      SimulatedProcess asked = node.process();
      process = asked;
      FeedRequest request =
          new FeedRequest(
              bucket,
              true,
              new byte[0],
              FeedPart.WHOLE,
              List.of(range),
              List.of(last.place()),
              false,
              Duration.ofHours(1),
              Duration.ofSeconds(2));
      CompletableFuture<FeedOutcome> opened = new CompletableFuture<>();
      opened.thenAccept(outcome -> {
        if (process == asked) {
          opened(outcome);
        } else if (outcome instanceof FeedOutcome.Opened late) {
          late.feed().close();
        }
      });
      asked.feeds().tell(new Feeds.Open(request, Tenant.SYSTEM, DirectRef.of(opened::complete)));
    }

    private void opened(FeedOutcome outcome) {
      if (outcome instanceof FeedOutcome.Opened open) {
        feed = open.feed();
        read(feed);
        return;
      }
      process = null;
      // An expired cursor is expected, because simulated tombstones are garbage-collected within
      // seconds.
      if (outcome == FeedOutcome.Expired.INSTANCE) {
        cursors.subList(1, cursors.size()).clear();
      }
    }

    private void read(Feed from) {
      from.next()
          .whenComplete((news, failure) -> {
            if (feed != from) {
              return;
            } else if (failure != null) {
              disconnect();
              return;
            }
            for (Feed.Line line : news.lines()) {
              if (line instanceof Feed.Checkpoint mark) {
                cursors.add(new Cursor(mark.cursor().positions().get(0), new TreeMap<>(known)));
              } else {
                apply(((Feed.Change) line).changed(), known);
              }
            }
            read(from);
          });
    }
  }
}
