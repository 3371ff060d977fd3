package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.Precondition;
import aitta.core.version.Siblings;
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
 * Clients that read and write, and remember what they were shown. Keys of {@code beside} are only
 * written with contexts, those of {@code register} only conditionally, those of {@code plain} in
 * any other way.
 */
final class Clients {
  /** Request without an answer yet. */
  private record Open(
      SimulatedNode node, SimulatedProcess process, long asked, Supplier<String> what) {}

  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  private final SimulatedCluster cluster;
  private final SimulatedFaults faults;
  private final ListingClients listings;
  private final FieldClients fields;
  private final CounterClients counters;
  private final CartClients carts;
  private final LifeClients lives;
  private final LoneClient lone;
  private final boolean isQuiet;
  private final List<Key> keys;
  private final ClientMemory memory;
  private int written;
  private final List<Open> waiting = new ArrayList<>();
  private final Set<Open> givenUp = new HashSet<>();
  private final boolean clientsGiveUp;

  Clients(SimulatedCluster cluster, Plan plan, SimulatedFaults faults) {
    this.cluster = cluster;
    this.faults = faults;
    this.isQuiet = plan.isQuiet();
    this.clientsGiveUp = plan.clientsGiveUp();
    this.keys = plan.keys();
    this.fields = new FieldClients(cluster);
    this.counters = new CounterClients(cluster);
    this.carts = new CartClients(cluster, keys.get(0));
    this.lives = new LifeClients(cluster);
    this.lone = new LoneClient(cluster);
    this.listings = new ListingClients(cluster, keys);
    this.memory = new ClientMemory(cluster.ledger());
  }

  /** Sends a request. Returns null if the node is down. */
  private Open submit(
      Plan.Action action,
      SplittableRandom random,
      Request request,
      Supplier<String> what,
      Consumer<Outcome> then) {
    SimulatedNode node = cluster.nodeOf(action, random);
    if (!node.isUp()) {
      return null;
    }
    Open open = new Open(node, node.process(), cluster.timeline().now(), what);
    waiting.add(open);
    cluster.tell(() -> "client of " + node.id + ": " + what.get());
    node.run(
        () ->
            open.process()
                .submit(
                    request,
                    () -> waiting.contains(open),
                    outcome -> {
                      if (givenUp.remove(open)) {
                        return;
                      }
                      if (!waiting.remove(open)) {
                        cluster.wrong("a request was answered twice: " + what.get());
                      }
                      cluster.tell(() -> "  " + what.get() + ": " + describe(outcome));
                      requireQuorum(request, outcome);
                      then.accept(outcome);
                    }));
    return open;
  }

  /** Sends a write. Some clients close their connection soon, and write something newer. */
  private void send(Plan.Action action, SplittableRandom random, Request.Write write) {
    long asked = cluster.timeline().now();
    GoneHints before = new GoneHints(cluster.deliveries(), cluster.expiredHints());
    Open open =
        submit(
            action,
            random,
            write,
            () -> describe(write),
            outcome -> done(write, asked, before, outcome));
    if (clientsGiveUp && open != null && write.content() != null && random.nextInt(3) == 0) {
      long patience = random.nextLong(1_000_000, random.nextBoolean() ? 20_000_000 : 600_000_000);
      cluster.timeline().after(patience, () -> giveUp(open, write, random));
    }
  }

  private void giveUp(Open open, Request.Write write, SplittableRandom random) {
    if (waiting.remove(open)) {
      givenUp.add(open);
      cluster.tell(() -> "  " + open.what().get() + ": the client gives up");
      cluster.ledger().givenUp(write);
      boolean delete = random.nextInt(4) == 0;
      Plan.Kind kind = delete ? Plan.Kind.STRICT_DELETE : Plan.Kind.STRICT_WRITE;
      act(new Plan.Action(0, kind, 0, keys.indexOf(write.key()), Plan.ANY, 0), random);
    }
  }

  private static String describe(Outcome outcome) {
    if (outcome instanceof Outcome.WriteDone done) {
      return "done as " + done.dot() + " by " + done.answered();
    } else if (outcome instanceof Outcome.ReadDone read) {
      return read.siblings().versions().toString();
    }
    return outcome instanceof Outcome.QuorumNotMet notMet
        ? "only " + notMet.received() + " of " + notMet.required()
        : outcome.getClass().getSimpleName();
  }

  /** Checks that as many replicas answered as the consistency level needs. */
  private void requireQuorum(Request request, Outcome outcome) {
    boolean enough =
        outcome instanceof Outcome.ReadDone read
            ? read.answered() >= ((Request.Read) request).r().of(read.n())
            : !(outcome instanceof Outcome.WriteDone write)
                || write.answered() >= ((Request.Write) request).w().of(write.n());
    if (!enough) {
      cluster.wrong("fewer replicas than requested: " + outcome);
    }
  }

  void act(Plan.Action action, SplittableRandom random) {
    Key key = cluster.keyOf(action, random);
    switch (action.kind()) {
      case WRITE -> write(action, random, key);
      case CONDITIONAL -> {
        boolean any = action.key() == Plan.ANY;
        writeConditionally(action, random, any ? register(random, key) : key);
      }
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
      case ADD, WRITE_FIELD, DELETE_OBJECT -> fields.act(action, random, key);
      case FILL_CART -> carts.act(cluster.nodeOf(action, random), random);
      case USE_LIFE -> {
        if (key.equals(FieldScenes.COUNTER)) {
          counters.act(random);
        } else if (FieldScenes.haveOneClient(cluster.seed())) {
          lone.act(random);
        } else {
          lives.act(random);
        }
      }
      case LIST, LIST_STRICTLY, DELETE_ALL -> listings.act(action, random, key.bucket());
      case STRICT_READ -> read(action, random, key, ConsistencyLevel.QUORUM, true);
      default -> throw new IllegalArgumentException(action.kind() + " is not an action of clients");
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
            memory.shown(key, done.siblings());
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
      writeConditionally(action, random, key);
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
    if (key.bucket().equals("register") && !delete) {
      writeConditionally(action, random, key);
    } else {
      write(action, random, key, delete, ConsistencyLevel.QUORUM, true);
    }
  }

  private void write(
      Plan.Action action,
      SplittableRandom random,
      Key key,
      boolean delete,
      ConsistencyLevel w,
      boolean strict) {
    boolean register = key.bucket().equals("register");
    boolean plain = register || key.bucket().equals("plain") && random.nextInt(2) == 0;
    boolean latest = key.bucket().equals("latest") || isLatestRegister(key);
    ClientMemory.Session session = memory.someOf(key, random);
    Request.Supersedes supersedes =
        plain || key.bucket().equals("latest")
            ? Request.Supersedes.AllKnown.INSTANCE
            : session == null
                ? Request.Supersedes.Nothing.INSTANCE
                : new Request.Supersedes.Exactly(session.seen());
    Precondition condition = register ? Precondition.SomethingLive.INSTANCE : null;
    Request.Write write =
        new Request.Write(
            key, delete ? null : content(), supersedes, condition, w, strict, latest, TIMEOUT);
    if (session != null && supersedes instanceof Request.Supersedes.Exactly) {
      cluster.ledger().writes(key, supersedes, session.shown());
    }
    send(action, random, write);
  }

  private String describe(Request.Write write) {
    String what =
        write.content() == null
            ? "delete"
            : "put " + new String(write.content().value(), StandardCharsets.US_ASCII);
    String with =
        write.precondition() != null
            ? " if " + write.precondition()
            : write.supersedes() instanceof Request.Supersedes.Exactly exactly
                ? " after " + exactly.seen().context()
                : " " + write.supersedes().getClass().getSimpleName();
    return (write.strict() ? "strict " : "") + write.w() + " " + what + " of " + write.key() + with;
  }

  /** Hints that have left their nodes so far. */
  private record GoneHints(List<Long> deliveries, long expired) {}

  private void done(Request.Write write, long asked, GoneHints before, Outcome outcome) {
    if (outcome instanceof Outcome.WriteDone done) {
      long now = cluster.timeline().now();
      boolean quorate = write.strict() && write.w().of(done.n()) > done.n() / 2;
      boolean knows = isQuiet || quorate && !faults.hasLostDisk();
      cluster.ledger().acknowledged(write, done, asked, now, knows, isQuiet);
      requireDurable(write, done, before);
      cluster.watch().look(write.key());
      if (write.precondition() == null) {
        memory.written(write.key(), done);
      } else {
        memory.shown(write.key(), done.siblings());
      }
    } else if (outcome instanceof Outcome.PreconditionFailed failed) {
      if (write.content() != null) {
        cluster.ledger().refused(write);
      }
      memory.shown(write.key(), failed.current());
      cluster.ledger().readStrictly(write.key(), failed.current(), asked);
    } else if (outcome instanceof Outcome.InvalidContext invalid) {
      cluster.wrong("a context was refused that had been given out: " + invalid.detail());
    }
  }

  /** Checks that as many nodes as promised have the version on disk when the client is answered. */
  private void requireDurable(Request.Write write, Outcome.WriteDone done, GoneHints before) {
    int holders = faults.hasLostDisk() ? 1 : 0;
    // A former owner may have dropped its replica since.
    int wanted = Math.min(write.w().of(done.n()), cluster.ownersOf(write.key()).size());
    if (!write.strict() && cluster.expiredHints() != before.expired()) {
      // It may have joined an old hint, which goes once a majority of the owners has it.
      wanted = Math.min(wanted, done.n() / 2 + 1);
    }
    for (SimulatedNode node : cluster.nodes()) {
      boolean known =
          node.isUp() && node.process().hasStarted() && node.process().state().isReady();
      holders +=
          !known || node.process().state().holds(write.key(), done.dot(), write.strict()) ? 1 : 0;
    }
    // Two hints for one owner become one version in its replica.
    boolean hintsMayBeDelivered =
        !write.strict() && !cluster.deliveries().equals(before.deliveries());
    if (holders < wanted && !hintsMayBeDelivered) {
      cluster.wrong(
          done.dot()
              + " of "
              + write.key()
              + " was acknowledged by "
              + wanted
              + ", and "
              + holders
              + " have it on disk");
    }
  }

  /** Chooses a register, since conditions are only for these; {@code other} if there is none. */
  private Key register(SplittableRandom random, Key other) {
    List<Key> registers = keys.stream().filter(k -> k.bucket().equals("register")).toList();
    return registers.isEmpty() ? other : registers.get(random.nextInt(registers.size()));
  }

  /** Half of the registers lie in a bucket where the latest version wins. */
  private static boolean isLatestRegister(Key key) {
    return key.bucket().equals("register") && key.hashCode() % 2 == 0;
  }

  private void writeConditionally(Plan.Action action, SplittableRandom random, Key key) {
    if (!key.bucket().equals("register")) {
      write(action, random, key);
      return;
    }
    List<String> known = memory.etags(key);
    Precondition precondition;
    if (known.isEmpty() || random.nextInt(6) == 0) {
      precondition = Precondition.NothingLive.INSTANCE;
    } else if (random.nextInt(5) == 0) {
      precondition = Precondition.SomethingLive.INSTANCE;
    } else {
      int back = random.nextInt(4) == 0 ? random.nextInt(known.size()) : 0;
      precondition = new Precondition.Matches(Set.of(known.get(known.size() - 1 - back)));
    }
    Request.Write write =
        new Request.Write(
            key,
            content(),
            Request.Supersedes.AllKnown.INSTANCE,
            precondition,
            ConsistencyLevel.QUORUM,
            false,
            isLatestRegister(key),
            TIMEOUT);
    cluster.ledger().asks(write);
    send(action, random, write);
  }

  /**
   * Merges siblings that are too large to be joined: owners refuse them until a client does that.
   */
  void mergeCrowd(Key key) {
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
          new Request.Read(key, ConsistencyLevel.ALL, false, TIMEOUT), // one may be catching up
          () -> "read of the siblings of " + key,
          outcome -> {
            if (outcome instanceof Outcome.ReadDone done) {
              memory.shown(key, done.siblings());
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
    cluster.ledger().writes(key, supersedes, newest.shown());
    send(action, random, write);
  }

  /** Checks that a conditional write finds the leader of its range in time, whoever is asked. */
  void requireLeaders(List<SimulatedNode> nodes) {
    askLeaders(nodes)
        .forEach(
            (asked, outcome) -> {
              boolean isOfValue = // the object of a field may be one
                  outcome instanceof Outcome.WrongKind && FieldScenes.haveResets(cluster.seed());
              if (!(outcome instanceof Outcome.PreconditionFailed) && !isOfValue) {
                cluster.wrong("a conditional write " + asked + " found no leader: " + outcome);
              }
            });
  }

  /** Returns the outcomes of writes whose condition does not hold, by what was asked. */
  Map<String, Outcome> askLeaders(List<SimulatedNode> nodes) {
    Map<String, Outcome> outcomes = new TreeMap<>();
    for (Key key : keys) {
      Request.Write write =
          new Request.Write(
              key,
              content(),
              Request.Supersedes.AllKnown.INSTANCE,
              new Precondition.Matches(Set.of("none")),
              ConsistencyLevel.QUORUM,
              false,
              false,
              TIMEOUT);
      for (SimulatedNode node : nodes) {
        String asked = "of " + key + " through " + node.id;
        outcomes.put(asked, new Outcome.Overloaded("no answer"));
        node.run(
            () ->
                node.process().submit(write, () -> true, outcome -> outcomes.put(asked, outcome)));
      }
    }
    cluster.timeline().runUntil(cluster.timeline().now() + 2 * TIMEOUT.toNanos());
    return outcomes;
  }

  /**
   * Describes an unanswered request; null if there is none. Requests to killed processes do not
   * count.
   */
  String whoWaits() {
    waiting.removeIf(open -> open.node().process() != open.process());
    return waiting.isEmpty() ? null : waiting.get(0).what().get() + " was never answered";
  }

  void checkAtRest(Key key, Siblings held) {
    if (FieldScenes.haveOneClient(cluster.seed())) {
      lone.checkAtRest();
    } else if (key.equals(FieldScenes.LIFE)) {
      lives.checkAtRest();
    } else if (key.equals(FieldScenes.COUNTER)) {
      counters.checkAtRest(held);
    } else if (CartScenes.areOf(cluster.seed())) {
      carts.checkAtRest(held);
    } else if (key.bucket().equals(FieldScenes.BUCKET)) {
      fields.checkAtRest(key);
    }
    if (key.bucket().equals("register") && held.versions().size() > 1) {
      cluster.wrong("conditional writes left siblings of " + key + ": " + held.versions());
    }
    int writers = held.context().size();
    int starts = cluster.nodes().stream().mapToInt(SimulatedNode::starts).sum();
    if (writers > Math.max(40, 4 * starts)) { // no client here uses more writer ids of a start
      cluster.wrong("the context of " + key + " has grown to " + writers + " entries");
    }
  }
}
