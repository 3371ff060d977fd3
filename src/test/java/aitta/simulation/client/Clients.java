package aitta.simulation.client;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.Siblings;
import aitta.server.store.RequestScope;
import aitta.simulation.check.Check;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.cluster.SimulatedProcess;
import aitta.simulation.scenario.CartScenarios;
import aitta.simulation.scenario.Option;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.StrongScenarios;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Simulated clients of eventual buckets. A key's bucket determines how the clients write it: {@code
 * beside} only with causal contexts, {@code register} only by strict overwrites, {@code plain} in
 * both ways, and {@code latest} by last-write-wins overwrites.
 */
public final class Clients {
  /** A request that has not received its response yet. */
  private record PendingRequest(
      SimulatedNode node, SimulatedProcess process, long asked, Supplier<String> what) {}

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final SimulatedCluster cluster;

  private final ListingClients listings;

  private final CartClients carts;

  private final LoneClient lone;
  private final boolean isFaultFree;
  private final List<Key> keys;
  private final ClientMemory memory;
  private int written;
  private final List<PendingRequest> waiting = new ArrayList<>();
  private final Set<PendingRequest> givenUp = new HashSet<>();

  public Clients(SimulatedCluster cluster, Plan plan) {
    this.cluster = cluster;
    this.isFaultFree = plan.isFaultFree() && !plan.layout().hasRegions();

    this.keys = plan.keys();
    this.carts = new CartClients(cluster);
    this.lone = new LoneClient(cluster);
    this.listings = new ListingClients(cluster, keys);
    this.memory = new ClientMemory(cluster);
  }

  /** Sends a client request. Returns the pending request, or null if the chosen node is down. */
  private PendingRequest submit(
      Plan.Action action,
      SplittableRandom random,
      Request request,
      Supplier<String> what,
      Consumer<Outcome> then) {
    SimulatedNode node = cluster.nodeOf(action, random);
    if (!node.isUp()) {
      return null;
    }
    PendingRequest open = new PendingRequest(node, node.process(), cluster.timeline().now(), what);
    waiting.add(open);
    Consumer<Outcome> availabilityCheck = cluster.availability().onRequest(node, request);
    cluster.log(() -> "client of " + node.id + ": " + what.get());
    RequestScope scope =
        request instanceof Request.Write write ? arrive(write, node) : RequestScope.NONE;
    node.run(() ->
        open.process()
            .submit(
                request,
                scope,
                outcome -> {
                  if (givenUp.remove(open)) {
                    return;
                  }
                  cluster
                      .audit()
                      .require(
                          Check.ONE_RESPONSE,
                          waiting.remove(open),
                          () -> what.get() + " got two responses");
                  cluster.log(() -> "  " + what.get() + ": " + describe(outcome));
                  requireQuorum(open, request, outcome);
                  availabilityCheck.accept(outcome);
                  if (action.kind().isRequired()) {
                    requireServed(open, outcome);
                  }
                  then.accept(outcome);
                }));
    return open;
  }

  /** Starts the timeout of a write, even if its node is frozen. */
  private RequestScope arrive(Request.Write write, SimulatedNode node) {
    long arrivedNanos = node.monotonicNanos();
    cluster
        .ledger()
        .arrived(write, () -> node.monotonicNanos() - arrivedNanos >= write.timeout().toNanos());
    return cluster.bug().scope(RequestScope.NONE.since(arrivedNanos));
  }

  /**
   * Sends a write. With {@link Option#IMPATIENT_CLIENTS}, some clients stop waiting soon afterwards
   * and write a newer value.
   */
  private PendingRequest send(Plan.Action action, SplittableRandom random, Request.Write write) {
    long asked = cluster.timeline().now();
    List<SimulatedNode> owners = cluster.ownersOf(write.key());
    PendingRequest open =
        submit(
            action,
            random,
            write,
            () -> describe(write),
            outcome -> done(write, asked, owners, outcome));
    if (cluster.has(Option.IMPATIENT_CLIENTS)
        && open != null
        && write.content() != null
        && random.nextInt(3) == 0) {
      long timeout = random.nextLong(1_000_000, random.nextBoolean() ? 20_000_000 : 600_000_000);
      cluster.timeline().after(timeout, () -> giveUp(open, write, random));
    }
    return open;
  }

  private void giveUp(PendingRequest open, Request.Write write, SplittableRandom random) {
    if (waiting.remove(open)) {
      givenUp.add(open);
      cluster.log(() -> "  " + open.what().get() + ": the client gives up");
      boolean delete = random.nextInt(4) == 0;
      Plan.Kind kind = delete ? Plan.Kind.STRICT_DELETE : Plan.Kind.STRICT_WRITE;
      act(new Plan.Action(0, kind, 0, keys.indexOf(write.key()), Plan.ANY, 0), random);
    }
  }

  static String describe(Outcome outcome) {
    if (outcome instanceof Outcome.WriteDone done) {
      return "done as " + done.dot() + " by " + done.answered();
    } else if (outcome instanceof Outcome.ReadDone read) {
      return read.siblings().versions().toString();
    }
    return outcome instanceof Outcome.QuorumNotMet notMet
        ? "only " + notMet.received() + " of " + notMet.required()
        : outcome.getClass().getSimpleName();
  }

  /**
   * Checks that a successful request had as many replica responses as its consistency level
   * requires.
   */
  private void requireQuorum(PendingRequest open, Request request, Outcome outcome) {
    boolean enough =
        outcome instanceof Outcome.ReadDone read
            ? read.answered()
                >= cluster.quorums().of((Request.Read) request, read, open.asked(), open.node().id)
            : !(outcome instanceof Outcome.WriteDone write)
                || write.answered()
                    >= cluster.quorums().of((Request.Write) request, write, open.asked());
    cluster
        .audit()
        .require(Check.QUORUM_SIZE, enough, () -> "fewer replicas than requested: " + outcome);
  }

  private void requireServed(PendingRequest request, Outcome outcome) {
    cluster
        .audit()
        .require(
            Check.SERVES_DESPITE_REGION_FAULT,
            outcome instanceof Outcome.WriteDone
                || outcome instanceof Outcome.ReadDone read && !read.siblings().isEmpty(),
            () -> request.what().get() + " at " + request.node().id + ": " + outcome);
  }

  public void act(Plan.Action action, SplittableRandom random) {
    Key key = cluster.keyOf(action, random);
    switch (action.kind()) {
      case WRITE -> write(action, random, key);
      case OVERWRITE ->
          write(action, random, action.key() == Plan.ANY ? register(random, key) : key);
      case WRITE_TO_ALL -> write(action, random, key, false, ConsistencyLevel.ALL, false);
      case REQUIRED_WRITE -> write(action, random, key, false, ConsistencyLevel.QUORUM, false);
      case REQUIRED_DELETE -> write(action, random, key, true, ConsistencyLevel.QUORUM, false);
      case REQUIRED_READ -> read(action, random, key, ConsistencyLevel.QUORUM, false);
      case STRICT_WRITE -> writeStrictly(action, random, key, false);
      case STRICT_DELETE -> writeStrictly(action, random, key, true);
      case READ -> {
        boolean one = random.nextInt(4) == 0;
        boolean all = random.nextInt(8) == 0;
        boolean strict = random.nextInt(3) != 0;
        read(
            action,
            random,
            key,
            one ? ConsistencyLevel.ONE : all ? ConsistencyLevel.ALL : ConsistencyLevel.QUORUM,
            strict);
      }

      case FILL_CART -> carts.act(cluster.nodeOf(action, random), random);
      case LONE_REQUEST -> lone.act(random);
      case LIST, LIST_STRICTLY, DELETE_ALL -> listings.act(action, random, key.bucket());
      case STRICT_READ -> read(action, random, key, ConsistencyLevel.QUORUM, true);
      default -> throw new IllegalArgumentException(action.kind() + " is not a client action");
    }
  }

  private void read(
      Plan.Action action, SplittableRandom random, Key key, ConsistencyLevel r, boolean strict) {
    long asked = cluster.timeline().now();
    submit(
        action,
        random,
        new Request.Read(key, r, strict, TIMEOUT),
        () -> (strict ? "strict " : "") + r + " read of " + key,
        outcome -> {
          if (outcome instanceof Outcome.ReadDone done) {
            memory.read(key, done.siblings());
            if (strict && r.of(done.n()) > done.n() / 2) {
              cluster.ledger().readStrictly(key, done.siblings(), asked);
            }
          }
        });
  }

  private Request.Content content() {
    byte[] value = ("v" + ++written).getBytes(StandardCharsets.US_ASCII);
    return new Request.Content(value, "text/plain", "", 0);
  }

  private void write(Plan.Action action, SplittableRandom random, Key key) {
    if (key.bucket().equals("register")) {
      writeStrictly(action, random, key, false);
      return;
    }
    boolean delete = random.nextInt(4) == 0;
    ConsistencyLevel w =
        random.nextInt(5) == 0
            ? ConsistencyLevel.ONE
            : random.nextInt(8) == 0 ? ConsistencyLevel.ALL : ConsistencyLevel.QUORUM;
    write(action, random, key, delete, w, random.nextInt(3) == 0);
  }

  private void writeStrictly(Plan.Action action, SplittableRandom random, Key key, boolean delete) {
    write(action, random, key, delete, ConsistencyLevel.QUORUM, true);
  }

  private void write(
      Plan.Action action,
      SplittableRandom random,
      Key key,
      boolean delete,
      ConsistencyLevel w,
      boolean strict) {
    boolean register = key.bucket().equals("register");
    boolean latest = key.bucket().equals("latest");
    boolean overwrites =
        register || latest || key.bucket().equals("plain") && random.nextInt(2) == 0;
    ClientMemory.Session session = memory.someOf(key, random);
    Request.Supersedes supersedes =
        overwrites ? Request.Supersedes.AllKnown.INSTANCE : Request.Supersedes.Nothing.INSTANCE;
    if (!overwrites && session != null) {
      supersedes = new Request.Supersedes.Exactly(session.seen());
      cluster.ledger().writesWith(key, session);
    }
    PendingRequest open =
        send(
            action,
            random,
            new Request.Write(
                key, delete ? null : content(), supersedes, null, w, strict, latest, TIMEOUT));
    if (register && open != null) {
      // A strong read starts the range's Raft group, so that the group is exposed to this
      // scenario's faults too.
      readFromLeader(open.node(), key, outcome -> {});
    }
  }

  private String describe(Request.Write write) {
    String what =
        write.content() == null
            ? "delete"
            : "put " + new String(write.content().value(), StandardCharsets.US_ASCII);
    String with =
        write.supersedes() instanceof Request.Supersedes.Exactly exactly
            ? " after "
                + exactly.seen().context()
                + (exactly.seen().abbreviated() ? ", abbreviated" : "")
            : " " + write.supersedes().getClass().getSimpleName();
    return (write.strict() ? "strict " : "") + write.w() + " " + what + " of " + write.key() + with;
  }

  private void done(
      Request.Write write, long asked, List<SimulatedNode> ownersBefore, Outcome outcome) {
    if (outcome instanceof Outcome.WriteDone done) {
      cluster.ledger().acknowledged(write, done, asked, isFaultFree);
      cluster.copies().check(write, done, asked, ownersBefore);
      cluster.watch().check(write.key());
      memory.written(write.key(), done);
    }
    if (write.supersedes() instanceof Request.Supersedes.Exactly) {
      cluster
          .audit()
          .require(
              Check.CONTEXT_ACCEPTED,
              !(outcome instanceof Outcome.InvalidContext),
              () -> describe(write) + " was refused: " + outcome);
    }
  }

  /**
   * Returns a random key of the {@code register} bucket, or {@code other} if the run has no such
   * key.
   */
  private Key register(SplittableRandom random, Key other) {
    List<Key> registers = keys.stream().filter(k -> k.bucket().equals("register")).toList();
    return registers.isEmpty() ? other : registers.get(random.nextInt(registers.size()));
  }

  /**
   * Reads and overwrites a key whose siblings together exceed the limits. Replicas refuse to merge
   * such siblings, so they cannot converge until a client resolves them.
   */
  public void resolveExcessSiblings(Key key) {
    Siblings all =
        cluster.nodes().stream()
            .filter(SimulatedNode::isUp)
            .map(node -> node.process().state().all(key))
            .reduce(Siblings.EMPTY, Siblings::join);
    if (!cluster.limits().canJoin(Siblings.EMPTY, all)) {
      SplittableRandom random = new SplittableRandom(cluster.timeline().now());
      Plan.Action read =
          new Plan.Action(0, Plan.Kind.STRICT_READ, 0, keys.indexOf(key), Plan.ANY, 0);
      submit(
          read,
          random,
          // The read uses a sloppy quorum, because an owner may still be catching up.
          new Request.Read(key, ConsistencyLevel.ALL, false, TIMEOUT),
          () -> "read of the siblings of " + key,
          outcome -> {
            if (outcome instanceof Outcome.ReadDone done) {
              memory.read(key, done.siblings());
              overwrite(read, random, key);
            }
          });
    }
  }

  private void overwrite(Plan.Action action, SplittableRandom random, Key key) {
    ClientMemory.Session newest = memory.newestOf(key);
    Request.Supersedes supersedes = new Request.Supersedes.Exactly(newest.seen());
    Request.Write write =
        new Request.Write(
            key, content(), supersedes, null, ConsistencyLevel.QUORUM, true, false, TIMEOUT);
    cluster.ledger().writesWith(key, newest);
    send(action, random, write);
  }

  /**
   * Checks that a strong read of each range, sent through each node, reaches the leader before it
   * times out.
   */
  public void requireLeaders(List<SimulatedNode> nodes) {
    askLeaders(nodes)
        .forEach((asked, outcome) ->
            cluster
                .audit()
                .require(
                    Check.LEADER_AT_REST,
                    outcome instanceof Outcome.ReadDone,
                    () -> "a strong read " + asked + " found no leader: " + outcome));
  }

  /**
   * Sends a strong read for each range through each node. Returns the outcomes, keyed by a
   * description of the read.
   */
  public Map<String, Outcome> askLeaders(List<SimulatedNode> nodes) {
    Map<String, Outcome> outcomes = new TreeMap<>();
    for (Key key : keys) {
      for (SimulatedNode node : nodes) {
        String asked = "in the range of " + key + " through " + node.id;
        outcomes.put(asked, new Outcome.Overloaded("no response"));
        readFromLeader(node, key, outcome -> outcomes.put(asked, outcome));
      }
    }
    cluster.timeline().runUntil(cluster.timeline().now() + 2 * TIMEOUT.toNanos());
    return outcomes;
  }

  /** Reads a strong object that hashes to the same range as {@code key}. */
  private static void readFromLeader(SimulatedNode node, Key key, Consumer<Outcome> then) {
    node.submit(
        new Request.Read(StrongScenarios.history(key), ConsistencyLevel.QUORUM, true, TIMEOUT),
        then);
  }

  /**
   * Describes a request that still has no response, or returns null if there is none. Requests to
   * killed processes are ignored.
   */
  public String describePendingRequest() {
    waiting.removeIf(open -> open.node().process() != open.process());
    return waiting.isEmpty() ? null : waiting.get(0).what().get() + " never received a response";
  }

  public void checkAtRest(Key key, Siblings held) {
    if (key.equals(LoneClient.KEY)) {
      lone.checkAtRest();
    } else if (key.equals(CartScenarios.CART)) {
      carts.checkAtRest(held);
    }
    int writers = held.context().size();
    int starts = cluster.nodes().stream().mapToInt(SimulatedNode::starts).sum();
    cluster
        .audit()
        .require(
            Check.CONTEXT_SIZE,
            writers <= Math.max(40, 4 * starts),
            () -> "the context of " + key + " has grown to " + writers + " entries");
  }
}
