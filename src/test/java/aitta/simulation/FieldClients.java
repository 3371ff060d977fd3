package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.quorum.Request.Supersedes;
import aitta.core.version.ClientView;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Clients that add to a number or set it back, and write or delete fields of an object and the
 * object itself. In the end each addition that was acknowledged has counted once, and others at
 * most once; what was acknowledged is there unless something later may have replaced it, and
 * nothing that was replaced.
 */
final class FieldClients {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final BigInteger BASE = BigInteger.valueOf(4); // shows what counted twice
  private static final int MOST_ADDITIONS = 60; // as long as numbers may be
  private static final long NEVER = Long.MAX_VALUE;

  /** Write with its client's knowledge of it. */
  private static final class Sent {
    private final Key key;
    private final String value; // null for a delete
    private final long asked;
    private long done = NEVER; // when it was acknowledged
    private final Set<Sent> forgotten = new HashSet<>(); // earlier writes that it could not know of
    private Dot dot; // null until it is acknowledged
    private boolean knewAll = true;
    private boolean isHidden; // from the start, see isBehindValue

    Sent(Key key, String value, long asked) {
      this.key = key;
      this.value = value;
      this.asked = asked;
    }
  }

  private final SimulatedCluster cluster;
  private final List<Sent> additions = new ArrayList<>();
  private final List<Sent> writes = new ArrayList<>();

  FieldClients(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  void act(Plan.Action action, SplittableRandom random, Key key) {
    if (action.kind() == Plan.Kind.ADD) {
      if (additions.size() < MOST_ADDITIONS) {
        add(random, key);
      }
      return;
    }
    Sent sent = new Sent(key, value(random, key), cluster.timeline().now());
    noteForgotten(sent);
    writes.add(sent);
    // An owner that lacks a total can't tell how much of the next one does not count.
    sent.knewAll =
        cluster.ownersOf(FieldScenes.COUNT).stream()
                .filter(SimulatedNode::isUp)
                .map(owner -> owner.process().state().held(FieldScenes.COUNT))
                .distinct()
                .count()
            < 2;
    boolean isLatest = haveResets() ? isLatest() : !key.isPart() && (cluster.seed() & 1) == 1;
    submit(random, write(key, sent.value, Supersedes.AllKnown.INSTANCE, isLatest), sent);
  }

  private void noteForgotten(Sent by) {
    writes.stream()
        .filter(one -> one.dot != null && ForgottenWrites.isOne(cluster, one.key, one.dot))
        .forEach(by.forgotten::add);
  }

  private boolean haveResets() {
    return FieldScenes.haveResets(cluster.seed());
  }

  private boolean isLatest() {
    return haveResets() && (cluster.seed() >> 9 & 1) == 1;
  }

  /** Draws what to write; null for a delete. */
  private String value(SplittableRandom random, Key key) {
    if (key.equals(FieldScenes.NUMBER) || key.equals(FieldScenes.COUNT)) {
      return random.nextBoolean() ? "0" : null;
    }
    boolean deletes =
        key.isPart() ? random.nextInt(4) == 0 : !haveResets() || random.nextInt(3) > 0;
    return deletes ? null : "f" + writes.size();
  }

  private void add(SplittableRandom random, Key key) {
    String number = BASE.pow(additions.size()).toString();
    Sent sent = new Sent(key, number, cluster.timeline().now());
    additions.add(sent);
    submit(random, write(key, number, Supersedes.OwnTotal.INSTANCE, isLatest()), sent);
  }

  private static Request.Write write(
      Key key, String value, Supersedes supersedes, boolean isLatest) {
    Request.Content content =
        value == null
            ? null
            : new Request.Content(value.getBytes(StandardCharsets.US_ASCII), "text/plain", "", 0);
    return new Request.Write(
        key, content, supersedes, null, ConsistencyLevel.QUORUM, true, isLatest, TIMEOUT);
  }

  private void submit(SplittableRandom random, Request.Write write, Sent sent) {
    SimulatedNode node = cluster.nodes().get(random.nextInt(cluster.nodes().size()));
    if (!node.isUp()) {
      return;
    }
    cluster.tell(() -> "client of " + node.id + ": " + sent.value + " to " + sent.key);
    SimulatedProcess process = node.process();
    node.run(
        () ->
            process.submit(
                write,
                () -> true,
                outcome -> {
                  cluster.tell(
                      () ->
                          "  "
                              + sent.value
                              + " to "
                              + sent.key
                              + ": "
                              + (outcome instanceof Outcome.WriteDone done ? done.dot() : outcome));
                  if (outcome instanceof Outcome.WriteDone done) {
                    noteForgotten(sent);
                    sent.dot = done.dot();
                    sent.isHidden = isLatest() && isBehindValue(sent.key, done);
                    sent.done = Math.min(sent.done, cluster.timeline().now());
                  }
                }));
  }

  /**
   * Whether a field was written by an owner that had missed a value of its object, with an earlier
   * timestamp. In a {@code latest} bucket the value wins, whichever was acknowledged first.
   */
  private boolean isBehindValue(Key key, Outcome.WriteDone done) {
    return key.isPart()
        && cluster.ownersOf(key).stream()
            .filter(one -> one.isUp() && one.process().hasStarted())
            .flatMap(one -> one.process().state().held(key.object()).versions().stream())
            .anyMatch(value -> !value.deleted() && value.timestamp() >= done.seen().timestamp());
  }

  /** Checks a key of an owner once the cluster is at rest. */
  void checkAtRest(Key key) {
    NodeState state = cluster.ownersOf(key).get(0).process().state();
    Siblings held = state.held(key);
    if (key.equals(FieldScenes.NUMBER)) {
      checkNumber(key, held);
    } else if (key.equals(FieldScenes.COUNT)) {
      checkNumber(key, held.withObject(state.held(key.object())).shown(0));
    } else if (key.isPart()) {
      checkField(key, held.withObject(state.held(key.object())).shown(0));
    }
  }

  private static BigInteger number(Siblings held) {
    return ClientView.of(held, false, 0) instanceof ClientView.One one
        ? new BigInteger(new String(one.version().value(), StandardCharsets.US_ASCII))
        : BigInteger.ZERO;
  }

  private void checkNumber(Key key, Siblings held) {
    BigInteger left = number(held);
    for (Sent addition : additions) {
      int times = left.mod(BASE).intValue();
      left = left.divide(BASE);
      if (!addition.key.equals(key)) {
        continue;
      }
      boolean mayBeReplaced = addition.isHidden;
      boolean isReplaced = false;
      for (Sent write : writes) {
        boolean isOfNumber = write.key.equals(key);
        if (isOfNumber || write.key.equals(key.object())) {
          mayBeReplaced |= write.done == NEVER || write.done >= addition.asked;
          isReplaced |=
              (isOfNumber || write.knewAll) && write.done != NEVER && write.asked > addition.done;
        }
      }
      boolean isLost = times == 0 && addition.done != NEVER && !mayBeReplaced;
      if (times > (isReplaced ? 0 : 1) || isLost) {
        cluster.wrong(
            addition.value + " was counted " + times + " times: " + WriteLedger.describe(held));
      }
    }
  }

  private void checkField(Key key, Siblings shown) {
    List<String> values =
        shown.versions().stream()
            .filter(version -> !version.deleted())
            .map(version -> new String(version.value(), StandardCharsets.US_ASCII))
            .toList();
    for (Sent write : writes) {
      if (write.value == null || !write.key.equals(key) || write.done == NEVER) {
        continue;
      }
      boolean isShown = values.contains(write.value);
      boolean mayBeReplaced = write.isHidden;
      for (Sent other : writes) {
        if (other != write && (other.key.equals(key) || other.key.equals(key.object()))) {
          mayBeReplaced |= other.done == NEVER || other.done >= write.asked;
          boolean isLater = other.done != NEVER && other.asked > write.done;
          if (isShown && isLater && !other.forgotten.contains(write)) {
            cluster.wrong(write.value + " of " + key + " was replaced, and is there: " + shown);
          }
        }
      }
      if (!isShown && !mayBeReplaced) {
        cluster.wrong(write.value + " of " + key + " is lost: " + shown);
      }
    }
  }
}
