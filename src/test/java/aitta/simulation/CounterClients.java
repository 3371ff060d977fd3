package aitta.simulation;

import static aitta.simulation.FieldScenes.COUNTER;
import static aitta.simulation.LifeWrites.MILLI;
import static aitta.simulation.LifeWrites.TIMEOUT;

import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.quorum.Request.Supersedes;
import aitta.core.version.ClientView;
import aitta.core.version.Precondition;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.simulation.CounterWrites.Kind;
import aitta.simulation.CounterWrites.Sent;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Clients of a key whose number has times to live, as that of a rate limiter. They add to it, also
 * in the moment of its end, and set, delete, touch and read it. See {@link CounterWrites}.
 */
final class CounterClients {
  private static final Request READ =
      new Request.Read(COUNTER, ConsistencyLevel.QUORUM, true, TIMEOUT);
  private static final int MOST_WRITES = 60; // as long as numbers may be

  private final SimulatedCluster cluster;
  private final boolean isLatest;
  private final boolean allExpire;
  private final CounterWrites writes = new CounterWrites();

  CounterClients(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.isLatest = (cluster.seed() >> 8 & 1) == 1;
    this.allExpire = (cluster.seed() >> 9 & 1) == 1;
  }

  void act(SplittableRandom random) {
    int chance = random.nextInt(20);
    Kind kind =
        chance < 13 ? Kind.ADD : chance < 16 ? Kind.SET : chance < 18 ? Kind.DELETE : Kind.TOUCH;
    SimulatedNode node = anyNode(random);
    long ttl = write(kind, node, random);
    if (ttl != 0 && random.nextInt(3) == 0) {
      for (int more = 0; more < 3; more++) {
        long after = ttl + random.nextLong(-3 * MILLI, 3 * MILLI);
        cluster.timeline().after(after, () -> write(Kind.ADD, node, random));
      }
    }
    SimulatedNode reader = anyNode(random);
    cluster.timeline().after(random.nextLong(3_000 * MILLI), () -> read(reader, found -> {}));
  }

  private SimulatedNode anyNode(SplittableRandom random) {
    return cluster.nodes().get(random.nextInt(cluster.nodes().size()));
  }

  /** Returns its time to live, in ns. */
  private long write(Kind kind, SimulatedNode node, SplittableRandom random) {
    boolean expires =
        kind == Kind.TOUCH || kind != Kind.DELETE && (allExpire || random.nextInt(3) == 0);
    long ttl = expires ? random.nextLong(100, 3_000) * MILLI : 0;
    boolean isStrict = kind != Kind.ADD || random.nextInt(4) > 0;
    if (kind == Kind.TOUCH || kind != Kind.ADD && random.nextInt(3) == 0) {
      long asked = now();
      read(node, found -> send(node, kind, ttl, true, found, asked));
    } else {
      send(node, kind, ttl, isStrict, null, 0);
    }
    return ttl;
  }

  /**
   * @param read what the client has read for a context or a condition; null for a write without
   */
  private void send(
      SimulatedNode node, Kind kind, long ttl, boolean isStrict, Siblings read, long readAsked) {
    if (!node.isUp() || writes.all.size() == MOST_WRITES) {
      return;
    }
    ClientView view = read == null ? null : ClientView.of(read, isLatest, node.clock.millis());
    if (kind == Kind.TOUCH && !(view instanceof ClientView.One)) {
      return;
    }
    CounterWrites.Read seen = read == null ? null : new CounterWrites.Read(number(view), readAsked);
    Sent sent = writes.add(kind, ttl, isStrict, seen, now());
    writes.all.stream().filter(this::isKnownToAll).forEach(sent.known::add);
    byte[] value = sent.number.toString().getBytes(StandardCharsets.US_ASCII);
    Supersedes supersedes =
        kind == Kind.ADD ? Supersedes.OwnTotal.INSTANCE : Supersedes.AllKnown.INSTANCE;
    Precondition condition = null;
    if (kind == Kind.TOUCH) { // as the route for it
      condition = new Precondition.Matches(Set.of(view.currentEtag()));
    } else if (read != null) {
      supersedes = new Supersedes.Exactly(read.seen());
    }
    long expires = ttl == 0 ? 0 : node.clock.millis() + ttl / MILLI;
    Request.Content content =
        switch (kind) {
          case DELETE -> null;
          case TOUCH -> Request.Content.present(expires);
          default -> new Request.Content(value, "text/plain", "", expires);
        };
    cluster.tell(() -> "client of " + node.id + ": " + sent);
    node.submit(
        new Request.Write(
            COUNTER,
            content,
            supersedes,
            condition,
            ConsistencyLevel.QUORUM,
            isStrict,
            isLatest,
            TIMEOUT),
        outcome -> answered(sent, outcome));
  }

  private boolean isKnownToAll(Sent sent) {
    return sent.dot != null
        && cluster.ownersOf(COUNTER).stream()
            .allMatch(
                one ->
                    one.isUp() && one.process().state().held(COUNTER).context().covers(sent.dot));
  }

  private void answered(Sent sent, Outcome outcome) {
    cluster.tell(
        () ->
            "  "
                + sent
                + ": "
                + (outcome instanceof Outcome.WriteDone done ? done.dot() : outcome));
    if (outcome instanceof Outcome.WriteDone done) {
      sent.done = now();
      sent.dot = done.dot();
    } else if (!(outcome instanceof Outcome.QuorumNotMet)) {
      sent.isRefused = true;
    }
  }

  private void read(SimulatedNode node, Consumer<Siblings> then) {
    long asked = now();
    node.submit(
        READ,
        outcome -> {
          if (outcome instanceof Outcome.ReadDone found) {
            check(found.siblings(), node, asked, false);
            then.accept(found.siblings());
          }
        });
  }

  private long now() {
    return cluster.timeline().now();
  }

  /** Of values that were set at once, all count here. */
  private static BigInteger number(ClientView view) {
    Stream<Version> shown =
        view instanceof ClientView.One one
            ? Stream.of(one.version())
            : view instanceof ClientView.Several several
                ? several.versions().stream()
                : Stream.empty();
    return shown
        .filter(version -> !version.deleted())
        .map(version -> new BigInteger(new String(version.value(), StandardCharsets.US_ASCII)))
        .reduce(BigInteger.ZERO, BigInteger::or);
  }

  void checkAtRest(Siblings held) {
    SimulatedNode owner = cluster.ownersOf(COUNTER).get(0);
    check(held, owner, now(), true);
    long millis = owner.clock.millis();
    if (held.hasLive(millis) && ClientView.of(held, false, millis) == ClientView.Nothing.INSTANCE) {
      cluster.wrong("the number has ended, and counts as live: " + WriteLedger.describe(held));
    }
  }

  private void check(Siblings found, SimulatedNode node, long asked, boolean isAtRest) {
    BigInteger number = number(ClientView.of(found, isLatest, node.clock.millis()));
    cluster.tell(() -> "client of " + node.id + " reads " + writes.describe(number));
    boolean addsToSibling = !isLatest && found.isNumber();
    for (Sent sent : writes.all) {
      int times = sent.timesIn(number);
      boolean isWrong =
          times > 1
              || times == 1
                  && (writes.isReplaced(sent, asked) || allExpire && writes.hasExpired(sent, asked))
              || times == 0
                  && (sent.isStrict || isAtRest)
                  && writes.mustBeThere(sent, asked, now())
                  && !(addsToSibling && found.has(sent.dot) && writes.mayHaveNewerSibling(sent));
      if (isWrong) {
        cluster.wrong(sent + " counts " + times + " times in " + WriteLedger.describe(found));
      }
    }
  }
}
