package aitta.simulation.client;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.FieldOrder;
import aitta.core.request.FieldRange;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.request.Request.Content;
import aitta.core.request.Request.Supersedes;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.row.Rows;
import aitta.core.strong.row.Transaction;
import aitta.core.version.Precondition;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.simulation.check.Check;
import aitta.simulation.check.RaftRows;
import aitta.simulation.check.RecordingExecutor;
import aitta.simulation.check.StrongHistory;
import aitta.simulation.check.StrongModel;
import aitta.simulation.client.StrongRequest.Kind;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.cluster.SimulatedProcess;
import aitta.simulation.disk.OpenDisk;
import aitta.simulation.scenario.Option;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.StrongScenarios;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Simulated clients that read and write the objects of a strong bucket through any node. */
public final class StrongClients {
  /**
   * The last value that a client received for a key, identified by the number of the request that
   * wrote it and by its ETag.
   */
  private record Seen(int write, String etag) {}

  /**
   * Describes when a written value should expire. A client specifies either an absolute time or a
   * time to live (TTL).
   *
   * @param atMillis the absolute expiry time, according to the clock of the node that receives the
   *     write; 0 if the value never expires
   * @param ttlMillis the TTL, or 0 if the client specifies only the absolute time
   */
  private record Expiry(long atMillis, long ttlMillis) {
    static final Expiry NEVER = new Expiry(0, 0);

    Content of(Content content) {
      return ttlMillis == 0
          ? content
          : content.withTtl(Duration.ofMillis(ttlMillis), atMillis - ttlMillis);
    }
  }

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final Kind[] OF_VALUES = {
    Kind.PUT,
    Kind.PUT,
    Kind.CREATE,
    Kind.CREATE,
    Kind.REPLACE,
    Kind.REPLACE,
    Kind.REPLACE,
    Kind.DELETE,
    Kind.TOUCH,
    Kind.READ,
    Kind.READ,
    Kind.READ
  };
  private static final Kind[] OF_COUNTERS = {
    Kind.ADD, Kind.ADD, Kind.ADD, Kind.ADD, Kind.ADD, Kind.READ, Kind.DELETE
  };
  private static final Kind[] OF_MAPS = {Kind.READ_ALL, Kind.READ_ALL, Kind.TOUCH, Kind.DELETE};

  private final SimulatedCluster cluster;
  private final Key sameRangeKey;
  private final List<Key> objects;
  private final RecordingExecutor executor;
  private final StrongHistory history;
  private final Map<Key, Seen> seen = new HashMap<>();
  private final Map<StrongRequest, SimulatedProcess> waiting = new HashMap<>();
  private final Set<SimulatedNode> asked = new HashSet<>(); // nodes that were sent a final write

  public StrongClients(SimulatedCluster cluster, Key sameRangeKey) {
    this.cluster = cluster;
    this.sameRangeKey = sameRangeKey;
    this.objects = StrongScenarios.objects(sameRangeKey);
    this.executor = cluster.strongExecutor();
    this.history =
        new StrongHistory(
            executor::request,
            () -> cluster.nodes().stream().mapToLong(SimulatedNode::missedNanos).sum(),
            cluster.audit());
    cluster.onProgressReport(
        request -> history.progressReported(request, cluster.timeline().now()));
  }

  public void act(Plan.Action action, SplittableRandom random) {
    SimulatedNode node = cluster.nodeOf(action, random);
    if (!node.isUp()) {
      return;
    }
    Key key = objects.get(random.nextInt(objects.size()));
    boolean isMap = key.equals(objects.get(5));
    Kind[] kinds = isMap ? OF_MAPS : key.equals(objects.get(2)) ? OF_COUNTERS : OF_VALUES;
    Kind kind = kinds[random.nextInt(kinds.length)];
    if (action.lastsMillis() == StrongScenarios.READ) {
      submit(node, key, isMap ? Kind.READ_ALL : Kind.READ, Expiry.NEVER);
    } else if (key.isPart()) {
      submit(node, key, kind == Kind.TOUCH ? Kind.PUT : kind, Expiry.NEVER);
    } else {
      boolean ends = kind == Kind.TOUCH || random.nextInt(3) == 0;
      submit(node, key, kind, ends ? end(node, random.nextLong(-50, 2_000)) : Expiry.NEVER);
    }
  }

  private Expiry end(SimulatedNode node, long inMillis) {
    boolean isTtl = cluster.has(Option.STRONG_TTLS) && inMillis > 0 && inMillis % 4 != 0;
    return new Expiry(node.clock.millis() + inMillis, isTtl ? inMillis : 0);
  }

  private void submit(SimulatedNode node, Key key, Kind kind, Expiry end) {
    Seen shown = kind == Kind.REPLACE ? seen.get(key) : null;
    int number = executor.count() + 1;
    Kind done = kind == Kind.REPLACE && shown == null ? Kind.READ : kind;
    if (key.equals(objects.get(0)) && number % 2 == 0) {
      done = done == Kind.PUT ? Kind.PUT_BOTH : done == Kind.READ ? Kind.READ_BOTH : done;
    }
    StrongRequest request =
        new StrongRequest(
            number,
            done,
            key,
            shown == null ? 0 : shown.write(),
            requestOf(done, key, number, shown, end));
    Request sent = executor.register(request, cluster.has(Option.HTTP_WRITES) && number % 5 != 0);
    StrongHistory.Known known = history.known();
    SimulatedProcess process = node.process();
    waiting.put(request, process);
    Consumer<Outcome> availabilityCheck = cluster.availability().onRequest(node, sent);
    cluster.log(() -> "client of " + node.id + ": " + request);
    node.run(() -> {
      history.begun(request, cluster.timeline().now());
      process.submit(
          sent,
          outcome -> {
            cluster
                .audit()
                .require(
                    Check.ONE_RESPONSE,
                    waiting.remove(request) != null,
                    () -> "a request received two responses: " + request);
            answered(node, request, known, outcome);
            availabilityCheck.accept(outcome);
          });
    });
  }

  private Request requestOf(Kind kind, Key key, int number, Seen shown, Expiry end) {
    if (kind == Kind.PUT_BOTH || kind == Kind.READ_BOTH) {
      boolean reads = kind == Kind.READ_BOTH;
      Kind ofOther = reads ? Kind.READ : number % 4 == 0 ? Kind.CREATE : Kind.PUT;
      return new Request.Batch(
          List.of(
              requestOf(reads ? Kind.READ : Kind.PUT, key, number, null, Expiry.NEVER),
              requestOf(ofOther, objects.get(1), number, null, Expiry.NEVER)),
          TIMEOUT);
    }
    Content content =
        switch (kind) {
          case DELETE -> null;
          case TOUCH -> end.of(Content.present(end.atMillis()));
          case ADD -> new Content(bytes("1"), "text/plain", "", 0);
          default -> end.of(new Content(bytes("v" + number), "text/plain", "", end.atMillis()));
        };
    Precondition condition =
        switch (kind) {
          case CREATE -> Precondition.NothingLive.INSTANCE;
          case REPLACE -> new Precondition.Matches(Set.of(shown.etag()));
          case TOUCH -> Precondition.SomethingLive.INSTANCE;
          default -> null;
        };
    Supersedes all =
        kind == Kind.ADD ? Supersedes.Increment.INSTANCE : Supersedes.AllKnown.INSTANCE;
    ConsistencyLevel quorum = ConsistencyLevel.QUORUM;
    FieldRange whole = new FieldRange(FieldOrder.NAME, new byte[0], new byte[0], 100);
    return switch (kind) {
      case READ -> new Request.Read(key, quorum, true, TIMEOUT);
      case READ_ALL -> new Request.ReadFields(key, whole, TIMEOUT);
      default -> new Request.Write(key, content, all, condition, quorum, true, false, TIMEOUT);
    };
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private void answered(
      SimulatedNode node, StrongRequest request, StrongHistory.Known known, Outcome outcome) {
    if (!(outcome instanceof Outcome.CommandsDone done)) {
      cluster.log(() -> "  " + request + ": " + outcome);
      asked.remove(node);
      if (!(outcome instanceof Outcome.QuorumNotMet notMet)
          || notMet.effect() == Outcome.QuorumNotMet.Effect.NONE) {
        history.refused(request);
      }
      return;
    }
    cluster
        .audit()
        .require(
            Check.FULL_DISK,
            !executor.hadNoRoom(done),
            () -> request + " was executed by a leader whose disk was full");
    String[] answer = executor.textOf(done).split("\\|", -1);
    cluster.log(() -> "  " + request + ": " + answer[2] + after(answer[0]));
    StrongModel after =
        history.checkResponse(
            request, known, answer[0], StrongHistory.parseTime(answer[1]), answer[2]);
    if (after.writeOf(request.key()) != 0 && !answer[3].equals("null")) {
      seen.put(request.key(), new Seen(after.writeOf(request.key()), answer[3]));
    }
  }

  private static String after(String writes) {
    return " (" + writes.replaceAll("@[0-9-]*", "").trim() + ")";
  }

  /**
   * Checks whether the cluster has converged. Returns a description of a request that has no
   * response or of a difference between replicas, or null if there is neither. As a side effect,
   * sends one final write through each node.
   */
  public String whatIsUnsettled() {
    if (executor.count() == 0) {
      return null;
    }
    for (SimulatedNode node : cluster.nodes()) {
      if (node.isUp() && asked.add(node)) {
        submit(node, objects.get(0), Kind.PUT, Expiry.NEVER);
      }
    }
    waiting
        .entrySet()
        .removeIf(
            one -> cluster.nodes().stream().noneMatch(node -> node.process() == one.getValue()));
    if (!waiting.isEmpty()) {
      return waiting.keySet().iterator().next() + " has no response";
    }
    List<SimulatedNode> owners = cluster.ownersOf(sameRangeKey);
    RaftRows first = rowsOf(owners.get(0));
    for (SimulatedNode owner : owners) {
      RaftRows rows = rowsOf(owner);
      String writes = executor.historyIn(new ObjectStore(new Transaction(rows, 1L << 40, 0)));
      history.check(writes);
      String difference = rows.differenceTo(first);
      if (difference != null) {
        return owner.id + " has " + difference + " of " + owners.get(0).id;
      }
      if (history.hasMoreThan(writes)) {
        return owner.id + " has " + rows + ", which contain only the writes " + writes;
      }
    }
    return null;
  }

  /** Records that an operator has given up the strong writes that no surviving owner has. */
  public void acceptLoss(int range) {
    if (range == sameRangeKey.range(SimulatedCluster.RANGES)) {
      history.acceptLoss(
          executor.count(),
          cluster.ownersOf(range).stream()
              .filter(owner -> !cluster.lostDisks().contains(owner.disk()))
              .map(this::writesInLogOf)
              .toList());
      seen.clear();
    }
  }

  private String writesInLogOf(SimulatedNode owner) {
    OpenDisk disk = owner.isUp() ? owner.process().state().disk() : new OpenDisk(owner.disk());
    RaftRows rows = new RaftRows(disk, sameRangeKey.range(SimulatedCluster.RANGES));
    Rows held = rows.isWhole() ? rows.withAllEntries() : rows;
    return executor.historyIn(new ObjectStore(new Transaction(held, 1L << 40, 0)));
  }

  /** Checks that a restore has exactly the writes that the responses have reported. */
  void checkRestored(Map<Key, Siblings> restored) {
    List<Version> saved = restored.getOrDefault(executor.historyKey(), Siblings.EMPTY).versions();
    String writes =
        saved.isEmpty() ? "" : new String(saved.get(0).value(), StandardCharsets.US_ASCII);
    cluster
        .audit()
        .require(
            Check.BACKUP_RESTORES,
            writes.equals(history.writes()),
            () ->
                "a restore has the strong writes"
                    + after(writes)
                    + " instead of"
                    + after(history.writes()));
  }

  private RaftRows rowsOf(SimulatedNode owner) {
    return new RaftRows(
        owner.process().state().disk(), sameRangeKey.range(SimulatedCluster.RANGES));
  }
}
