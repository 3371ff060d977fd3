package aitta.simulation;

import static aitta.simulation.LifeWrites.MILLI;
import static aitta.simulation.LifeWrites.SKEW;
import static aitta.simulation.LifeWrites.TIMEOUT;

import aitta.core.model.Key;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.PartOrder;
import aitta.core.quorum.PartPage;
import aitta.core.quorum.PartRange;
import aitta.core.quorum.Request;
import aitta.core.quorum.Request.Supersedes;
import aitta.core.version.ClientView;
import aitta.core.version.ObjectEnd;
import aitta.core.version.ObjectLife;
import aitta.core.version.Precondition;
import aitta.core.version.Siblings;
import aitta.simulation.LifeWrites.Kind;
import aitta.simulation.LifeWrites.Sent;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Clients of one object that has fields, a value or nothing, and often a time to live. What they
 * wrote is there in the end if nothing can have ended it, and is not there if something must have.
 */
final class LifeClients {
  private static final BigInteger BASE = BigInteger.valueOf(4); // shows what counted twice
  static final Key FIELD = FieldScenes.LIFE.inMap("a");
  static final Key OTHER_FIELD = FieldScenes.LIFE.inMap("b");
  static final Key NUMBER = FieldScenes.LIFE.inMap("n");
  static final Request READ_ALL =
      new Request.ReadParts(
          FieldScenes.LIFE,
          new PartRange(PartOrder.NAME, new byte[0], new byte[0], 100),
          ConsistencyLevel.QUORUM,
          true,
          TIMEOUT);

  private final SimulatedCluster cluster;
  private final boolean races;
  private final boolean leases;
  private final LifeWrites writes;

  LifeClients(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.races = FieldScenes.themeOf(cluster.seed()) >= Plan.FIRST_SEED_WITH_RACES;
    this.leases = FieldScenes.haveLeases(cluster.seed());
    this.writes =
        new LifeWrites(
            cluster.nodes().size() == FieldScenes.MOST_NODES
                && !StrongScenes.areOf(cluster.seed()));
    // By the time a write is answered, a repair may have brought that owner what it lacked.
    cluster.whenUninformed(
        () -> writes.all.stream().filter(this::isOpen).forEach(this::notesForgotten));
  }

  private boolean isOpen(Sent sent) {
    return !sent.isDone() && cluster.timeline().now() < sent.asked + TIMEOUT.toNanos();
  }

  void act(SplittableRandom random) {
    int chance = random.nextInt(20);
    Kind kind =
        chance < 7
            ? Kind.FIELD
            : chance < 12
                ? Kind.NUMBER
                : chance < 14 ? Kind.VALUE : chance < 17 ? Kind.DELETE : Kind.TOUCH;
    if (races) {
      kind = kind == Kind.NUMBER ? Kind.VALUE : kind == Kind.TOUCH ? Kind.DELETE : kind;
    }
    if (leases && kind != Kind.DELETE && random.nextBoolean()) {
      kind = Kind.FIELD;
    }
    boolean expires = kind == Kind.TOUCH || kind != Kind.DELETE && random.nextInt(3) == 0;
    SimulatedNode node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    if (!node.isUp()) {
      return;
    }
    boolean isConditional =
        kind == Kind.VALUE && random.nextBoolean()
            || kind == Kind.FIELD && random.nextInt(4) < (races || leases ? 3 : 1);
    boolean isBrief = expires && (leases || !(isConditional && kind == Kind.FIELD));
    long ttl = isBrief ? random.nextLong(100, 3_000) * MILLI : 0;
    String text = kind == Kind.NUMBER ? power(numbers()) : "v" + writes.all.size();
    Key key =
        switch (kind) {
          case FIELD -> leases && random.nextBoolean() ? OTHER_FIELD : FIELD;
          case NUMBER -> NUMBER;
          default -> FieldScenes.LIFE;
        };
    Precondition condition = isConditional ? Precondition.NothingLive.INSTANCE : null;
    if (isConditional && leases && kind == Kind.FIELD && random.nextInt(3) == 0) {
      condition = Precondition.SomethingLive.INSTANCE;
    }
    Sent sent =
        new Sent(kind, key, text, ttl, condition, node, cluster.timeline().now(), isCutOff(node));
    writes.all.add(sent);
    notesForgotten(sent);
    if (sent.endsAll()) {
      writes.all.stream().filter(one -> mayBeMissed(one, node)).forEach(sent.missed::add);
    }
    seesNumber(sent, 0);
    if (ttl != 0) {
      seesNumber(sent, ttl - SKEW);
      seesNumber(sent, ttl + SKEW);
    }
    if (kind == Kind.TOUCH) {
      touch(sent);
    } else {
      long expiresAt = ttl == 0 ? 0 : node.clock.millis() + ttl / MILLI;
      submit(sent, request(sent, expiresAt), outcome -> answered(sent, outcome));
    }
    if (FieldScenes.havePages(cluster.seed())) {
      SimulatedNode reader = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
      cluster.timeline().after(random.nextLong(2_000 * MILLI), () -> readAll(reader));
    }
  }

  /** Reads all fields from a strict quorum, which repairs the owners that are asked. */
  private void readAll(SimulatedNode node) {
    if (!node.isUp()) {
      return;
    }
    long asked = cluster.timeline().now();
    SimulatedProcess process = node.process();
    Consumer<Outcome> then =
        outcome -> {
          if (outcome instanceof Outcome.PartsRead found) {
            checkRead(node, found.page(), asked);
          }
        };
    node.run(() -> process.submit(READ_ALL, () -> true, then));
  }

  private void checkRead(SimulatedNode node, PartPage page, long asked) {
    Map<Key, Siblings> fields = new HashMap<>();
    page.parts().forEach(part -> fields.put(part.key(), part.siblings()));
    Shown shown = shown(key -> fields.getOrDefault(key, Siblings.EMPTY), node.clock.millis());
    cluster.tell(() -> "client of " + node.id + " reads" + shown);
    long now = cluster.timeline().now();
    for (Sent sent : writes.all) {
      int times = sent.isOfField() ? shown.times(sent) : 0;
      boolean isWrong =
          times > 1
              || times == 1 && sent.kind == Kind.FIELD && !writes.mayBeShown(sent, asked)
              || times == 0
                  && sent.isOfField()
                  && sent.done < asked
                  && writes.mustBeThere(sent, null, now);
      if (isWrong) {
        cluster.wrong(describe(sent) + " is read " + times + " times:" + shown);
      }
    }
  }

  /**
   * Notes later whether all owners know the same of the number. One that lacks a total can't tell
   * how much of the next one does not count.
   */
  private void seesNumber(Sent sent, long after) {
    Runnable look =
        () ->
            sent.knewAll &=
                cluster.ownersOf(FieldScenes.LIFE).stream()
                        .filter(SimulatedNode::isUp)
                        .map(owner -> owner.process().state().held(NUMBER))
                        .distinct()
                        .count()
                    < 2;
    if (after <= 0) {
      look.run();
    } else {
      cluster.timeline().after(after, look);
    }
  }

  private void notesForgotten(Sent by) {
    if (!by.isConditional) {
      writes.all.stream()
          .filter(one -> one.isDone() && ForgottenWrites.isOne(cluster, one.key, one.dot))
          .forEach(by.forgotten::add);
    }
  }

  /** Whether an owner lacks a field, or a node that would write by its hint of the object. */
  private boolean mayBeMissed(Sent field, SimulatedNode asked) {
    if (!field.isOfField() || !field.isDone()) {
      return false;
    }
    List<SimulatedNode> owners = cluster.ownersOf(field.key);
    NodeState fallback = asked.process().state();
    return owners.stream()
            .filter(SimulatedNode::isUp)
            .anyMatch(one -> !one.process().state().held(field.key).context().covers(field.dot))
        || !owners.contains(asked)
            && ObjectEnd.of(fallback.all(FieldScenes.LIFE)).expiresAtMillis() != 0
            && !fallback.holds(field.key, field.dot, false);
  }

  private long numbers() {
    return writes.all.stream().filter(sent -> sent.kind == Kind.NUMBER).count();
  }

  private static String power(long exponent) {
    return BASE.pow((int) exponent).toString();
  }

  /** Whether a node reaches no owner. */
  private boolean isCutOff(SimulatedNode node) {
    return cluster.ownersOf(FieldScenes.LIFE).stream()
        .noneMatch(owner -> owner == node || cluster.isReachable(node, owner));
  }

  private static Request.Write request(Sent sent, long expiresAt) {
    Request.Content content =
        sent.kind == Kind.DELETE
            ? null
            : new Request.Content(
                sent.text.getBytes(StandardCharsets.US_ASCII), "text/plain", "", expiresAt);
    Supersedes supersedes =
        sent.kind == Kind.NUMBER ? Supersedes.OwnTotal.INSTANCE : Supersedes.AllKnown.INSTANCE;
    return new Request.Write(
        sent.key,
        content,
        supersedes,
        sent.condition,
        ConsistencyLevel.QUORUM,
        !sent.wasCutOff,
        false,
        TIMEOUT);
  }

  /** Does as the route for it. */
  private void touch(Sent sent) {
    Request.Read read = new Request.Read(FieldScenes.LIFE, ConsistencyLevel.QUORUM, true, TIMEOUT);
    submit(
        sent,
        read,
        outcome -> {
          if (outcome instanceof Outcome.ReadDone found && found.hasFields()) {
            submit(sent, READ_ALL, fields -> touch(sent, found.siblings(), fields));
          } else {
            sent.isRefused = true;
          }
        });
  }

  private void touch(Sent sent, Siblings object, Outcome fields) {
    long millis = sent.node.clock.millis();
    if (!(fields instanceof Outcome.PartsRead found) || !found.page().hasLive(millis)) {
      sent.isRefused = true;
      return;
    }
    Request.Write write =
        new Request.Write(
            FieldScenes.LIFE,
            Request.Content.present(millis + sent.ttl / MILLI),
            new Supersedes.Exactly(ObjectLife.timesToLive(object, millis)),
            null,
            ConsistencyLevel.QUORUM,
            true,
            false,
            TIMEOUT);
    submit(sent, write, written -> answered(sent, written));
  }

  private void submit(Sent sent, Request request, Consumer<Outcome> then) {
    if (!sent.node.isUp()) {
      return;
    }
    cluster.tell(() -> "client of " + sent.node.id + ": " + describe(sent));
    SimulatedProcess process = sent.node.process();
    sent.node.run(() -> process.submit(request, () -> true, then));
  }

  private void answered(Sent sent, Outcome outcome) {
    long now = cluster.timeline().now();
    cluster.tell(
        () ->
            "  "
                + describe(sent)
                + ": "
                + (outcome instanceof Outcome.WriteDone done ? done.dot() : outcome));
    boolean isFound =
        sent.needsNothing()
            ? outcome instanceof Outcome.PreconditionFailed
            : sent.isConditional && outcome instanceof Outcome.WriteDone;
    if (isFound && sent.kind == Kind.FIELD && !writes.mayBeFound(sent)) {
      cluster.wrong(describe(sent) + " found a field that had ended");
    }
    if (outcome instanceof Outcome.WriteDone done) {
      notesForgotten(sent);
      sent.done = Math.min(sent.done, now);
      sent.dot = done.dot();
      sent.stayedCutOff = isCutOff(sent.node);
      if (sent.needsNothing()) {
        for (Sent field : writes.all) {
          boolean isSeen = sent.kind == Kind.FIELD ? field.isOfSameField(sent) : field.isOfField();
          if (isSeen && field != sent && writes.mustBeThere(field, sent, now)) {
            cluster.wrong(describe(sent) + " was done over " + describe(field));
          }
        }
      }
    } else if (!(outcome instanceof Outcome.QuorumNotMet)) {
      sent.isRefused = true; // nothing was done
      if (outcome instanceof Outcome.WrongKind && !writes.mayBeOfOtherKind(sent, now)) {
        cluster.wrong(describe(sent) + " was refused for a value that was deleted");
      }
    }
  }

  private static String describe(Sent sent) {
    return sent.kind
        + (sent.key == OTHER_FIELD ? " b " : " ")
        + sent.text
        + (sent.ttl == 0 ? "" : " for " + sent.ttl / MILLI + " ms")
        + (sent.isConditional ? " if there is " + (sent.needsNothing() ? "nothing" : "one") : "");
  }

  /** Checks what an owner has once the cluster is at rest. */
  void checkAtRest() {
    for (Sent value : writes.all) {
      for (Sent field : writes.all) {
        if (value.kind == Kind.VALUE && writes.excludeEachOther(value, field)) {
          cluster.wrong(describe(value) + " was done, and " + describe(field) + ", too");
        }
      }
    }
    SimulatedNode owner = cluster.ownersOf(FieldScenes.LIFE).get(0);
    NodeState state = owner.process().state();
    Siblings object = state.held(FieldScenes.LIFE);
    long now = cluster.timeline().now();
    Shown shown = shown(key -> state.held(key).withObject(object), owner.clock.millis());
    for (Sent sent : writes.all) {
      if (!sent.isOfField()) {
        continue;
      }
      int times = shown.times(sent);
      boolean isWrong =
          times > 1
              || times == 1 && sent.isDone() && writes.mustBeGone(sent, now)
              || times == 1 && writes.mustHaveExpired(sent, now)
              || times == 0 && writes.mustBeThere(sent, null, now);
      if (isWrong) {
        cluster.wrong(
            describe(sent)
                + " is there "
                + times
                + " times:"
                + shown
                + " of "
                + WriteLedger.describe(object));
      }
    }
  }

  /** What a reader sees of the fields. */
  private record Shown(String values, BigInteger number) {
    int times(Sent field) {
      return field.kind == Kind.NUMBER
          ? number.divide(new BigInteger(field.text)).mod(BASE).intValue()
          : values.contains(" " + field.text + " ") ? 1 : 0;
    }

    @Override
    public String toString() {
      return values + number;
    }
  }

  /**
   * @param fields siblings by key, with those of the object
   */
  private static Shown shown(Function<Key, Siblings> fields, long millis) {
    return new Shown(
        values(fields.apply(FIELD), millis) + values(fields.apply(OTHER_FIELD), millis),
        ClientView.of(fields.apply(NUMBER), false, millis) instanceof ClientView.One one
            ? new BigInteger(new String(one.version().value(), StandardCharsets.US_ASCII))
            : BigInteger.ZERO);
  }

  private static String values(Siblings field, long millis) {
    StringBuilder text = new StringBuilder(" ");
    field.shown(millis).versions().stream()
        .filter(version -> version.isLive(millis))
        .forEach(
            version ->
                text.append(new String(version.value(), StandardCharsets.US_ASCII)).append(' '));
    return text.toString();
  }
}
