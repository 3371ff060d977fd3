package aitta.simulation;

import static aitta.simulation.LifeWrites.MILLI;
import static aitta.simulation.LifeWrites.SKEW;
import static aitta.simulation.LifeWrites.TIMEOUT;
import static java.util.concurrent.CompletableFuture.completedFuture;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.quorum.ConsistencyLevel;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.PartPage;
import aitta.core.quorum.Request;
import aitta.core.quorum.Request.Supersedes;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.ObjectLife;
import aitta.core.version.Precondition;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.simulation.ObjectModel.Answer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The only client of an object. It does all that can be done to one, a request after the other,
 * each with a strict quorum, through any node. So nothing is concurrent, and every answer has to be
 * that of the {@link ObjectModel}, whichever owner has missed what. It stops once it can't know
 * what is there: after a write without an answer, or one so slow that the object may have expired.
 */
final class LoneClient {
  private static final Key OBJECT = FieldScenes.LIFE;
  private static final List<Key> FIELDS =
      List.of(
          OBJECT.inMap("a"),
          OBJECT.inMap("a"),
          OBJECT.inMap("b"),
          OBJECT.part(PartKind.RANKING, new byte[] {'a'}));

  /** Time before an expiry in which no request begins. */
  private static final long MARGIN = 200 * MILLI;

  /** Time around an expiry in which clocks often differ on it. */
  private static final long CLOSE = 40 * MILLI;

  /** What a read has shown of the object or of a field. */
  private record Shown(Map<Key, String> rows, Siblings own, ClientContext seen, String etag) {}

  private final SimulatedCluster cluster;
  private final ObjectModel model = new ObjectModel();
  private final Queue<SplittableRandom> waiting = new ArrayDeque<>();
  private final StaleOwner stale;
  private final boolean hasStaleOwners;
  private final int valuesInTen;
  private boolean latest;
  private boolean isBusy; // for ever once it has stopped
  private int written;
  private SimulatedNode node; // of the present request

  LoneClient(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.stale = new StaleOwner(cluster);
    this.hasStaleOwners = FieldScenes.haveStaleOwners(cluster.seed());
    SplittableRandom random = new SplittableRandom(cluster.seed()).split();
    this.latest = random.nextBoolean();
    this.valuesInTen = 1 + 4 * random.nextInt(3);
  }

  /** Makes a request as soon as the earlier ones are answered. */
  void act(SplittableRandom random) {
    waiting.add(random);
    if (!isBusy) {
      if (hasStaleOwners) {
        stale.move(random);
      }
      next();
    }
  }

  private void next() {
    isBusy = !waiting.isEmpty();
    if (isBusy && model.mayBeOver(now() + MARGIN)) {
      if (model.isEndKnown() && FieldScenes.haveCloseEnds(cluster.seed())) {
        SplittableRandom random = waiting.remove();
        long at = model.expire() - SKEW + random.nextLong(-CLOSE, CLOSE);
        cluster.timeline().at(Math.max(at, now()), () -> goOnAfter(beginAnew(random)));
      } else if (model.isEndKnown()) {
        cluster.tell(() -> "the client waits until the object has expired");
        cluster.timeline().at(model.expire(), this::next);
      }
    } else if (isBusy) {
      goOnAfter(request(waiting.remove()));
    }
  }

  private void goOnAfter(CompletableFuture<?> request) {
    request.whenComplete(
        (any, failure) -> {
          if (failure != null) {
            cluster.wrong("the client has failed: " + failure);
          }
          next();
        });
  }

  /**
   * Replaces the object while the clocks differ on whether it has expired: either way it is known
   * what is there then. The next requests follow at once, often at an owner that has missed this.
   */
  private CompletableFuture<?> beginAnew(SplittableRandom random) {
    List<SimulatedNode> fit = nodesWithQuorum();
    node = fit.get(random.nextInt(fit.size()));
    Request.Content value = random.nextInt(4) == 0 ? content("" + 1000 * ++written, 0) : null;
    return write(OBJECT, value, Supersedes.AllKnown.INSTANCE, null)
        .thenCompose(
            done -> {
              if (random.nextInt(4) > 0) {
                stale.comeBack();
              }
              return anyOrAddition(random);
            })
        .thenCompose(done -> anyOrAddition(random))
        .thenCompose(done -> read(OBJECT));
  }

  private CompletableFuture<?> anyOrAddition(SplittableRandom random) {
    if (random.nextInt(3) == 0) {
      return request(random);
    }
    List<SimulatedNode> fit = nodesWithQuorum();
    node = stale.orElse(fit.get(random.nextInt(fit.size())));
    boolean isOfField =
        model.has(OBJECT) ? !model.rows().containsKey(OBJECT) : random.nextBoolean();
    return add(isOfField ? FIELDS.get(0) : OBJECT, random.nextInt(3) == 0 ? ttlMillis(random) : 0);
  }

  /** Reads the object through every node; again once long times to live are over. */
  void checkAtRest() {
    readEverywhere();
    if (hasStaleOwners) {
      cluster.timeline().runUntil(now() + StaleOwner.MAX_TTL_MILLIS * MILLI);
      readEverywhere();
    }
  }

  private void readEverywhere() {
    if (isBusy || !model.isEndKnown() && model.mayBeOver(now() + MARGIN)) {
      return;
    }
    if (model.mayBeOver(now() + MARGIN)) {
      cluster.timeline().runUntil(model.expire());
    }
    for (SimulatedNode each : cluster.nodes()) {
      node = each;
      read(OBJECT);
    }
    cluster.timeline().runUntil(now() + TIMEOUT.toNanos());
  }

  private CompletableFuture<?> request(SplittableRandom random) {
    List<SimulatedNode> fit = nodesWithQuorum();
    if (fit.isEmpty()) {
      return completedFuture(null);
    }
    node = stale.orElse(fit.get(random.nextInt(fit.size())));
    latest ^= random.nextInt(50) == 0; // the bucket gets the other policy
    Key key = random.nextInt(10) < valuesInTen ? OBJECT : FIELDS.get(random.nextInt(FIELDS.size()));
    long ttl = random.nextInt(hasStaleOwners ? 2 : 3) == 0 ? ttlMillis(random) : 0;
    return switch (random.nextInt(12)) {
      case 0, 1 -> read(OBJECT);
      case 2 -> read(key);
      case 3 -> touch(ttlMillis(random));
      case 4 -> write(random.nextBoolean() ? key : OBJECT, null, random);
      case 5 -> write(FIELDS.get(random.nextInt(FIELDS.size())), null, random);
      case 6, 7, 8 -> add(key, ttl);
      default -> {
        boolean isNumber = key.kind() == PartKind.RANKING || random.nextInt(3) > 0;
        yield write(key, content((isNumber ? "" : "v") + 1000 * ++written, ttl), random);
      }
    };
  }

  private long ttlMillis(SplittableRandom random) {
    return hasStaleOwners ? StaleOwner.ttlMillis(random) : random.nextLong(700, 3_000);
  }

  private List<SimulatedNode> nodesWithQuorum() {
    return cluster.nodes().stream().filter(this::reachesQuorum).toList();
  }

  private boolean reachesQuorum(SimulatedNode from) {
    List<SimulatedNode> owners = cluster.ownersOf(OBJECT);
    long reached =
        owners.stream()
            .filter(to -> cluster.isReachable(from, to) && from.believesReachable(to.id))
            .count();
    return from.isUp() && !from.isFrozen() && reached > owners.size() / 2;
  }

  private Request.Content content(String text, long ttlMillis) {
    return new Request.Content(text.getBytes(StandardCharsets.US_ASCII), "text/plain", "", 0)
        .lasting(ttlMillis == 0 ? null : Duration.ofMillis(ttlMillis), node.clock.millis());
  }

  /** An owner that has missed the number begins it once more, with the time to live of this one. */
  private CompletableFuture<?> add(Key key, long ttl) {
    boolean isUnsure =
        key == OBJECT
            && ttl != 0
            && model.has(key)
            && !ownersAgree(key, to -> cluster.isReachable(node, to));
    Request.Content number = content(Integer.toString(++written), ttl);
    long from = now() + ttl * MILLI - SKEW;
    return write(key, number, Supersedes.OwnTotal.INSTANCE, null)
        .thenRun(
            () -> {
              if (isUnsure && model.rows().containsKey(key)) {
                model.mayEndFrom(from);
              }
            });
  }

  private boolean ownersAgree() {
    return Stream.concat(Stream.of(OBJECT), FIELDS.stream())
        .allMatch(key -> ownersAgree(key, any -> true));
  }

  private boolean ownersAgree(Key key, Predicate<SimulatedNode> counts) {
    List<SimulatedNode> owners = cluster.ownersOf(key).stream().filter(counts).toList();
    int range = key.range(SimulatedCluster.RANGES);
    return owners.stream()
            .allMatch(
                one ->
                    one.isUp()
                        && one.process().hasStarted()
                        && one.process().state().isCaughtUp(range))
        && owners.stream().map(one -> one.process().state().held(key)).distinct().count() == 1;
  }

  private CompletableFuture<?> write(Key key, Request.Content content, SplittableRandom random) {
    Supersedes all = Supersedes.AllKnown.INSTANCE;
    return switch (random.nextInt(10)) {
      case 0 -> write(key, content, all, Precondition.NothingLive.INSTANCE);
      case 1 -> write(key, content, all, Precondition.SomethingLive.INSTANCE);
      case 2 -> read(key).thenCompose(shown -> write(key, content, all, matches(shown)));
      case 3, 4 ->
          read(key)
              .thenCompose(
                  shown -> write(key, content, new Supersedes.Exactly(shown.seen()), null));
      default -> write(key, content, all, null);
    };
  }

  private static Precondition matches(Shown shown) {
    return shown.etag() == null ? null : new Precondition.Matches(Set.of(shown.etag()));
  }

  /** Does as the route for it. */
  private CompletableFuture<?> touch(long ttl) {
    return read(OBJECT)
        .thenCompose(
            shown -> {
              if (shown.rows().isEmpty()) {
                return completedFuture(null);
              }
              Request.Content present =
                  Request.Content.present(0).lasting(Duration.ofMillis(ttl), node.clock.millis());
              return shown.etag() != null
                  ? write(OBJECT, present, Supersedes.AllKnown.INSTANCE, matches(shown))
                  : write(
                      OBJECT,
                      present,
                      new Supersedes.Exactly(
                          ObjectLife.timesToLive(shown.own(), node.clock.millis())),
                      null);
            });
  }

  private CompletableFuture<Void> write(
      Key key, Request.Content content, Supersedes supersedes, Precondition condition) {
    boolean isOfFields = content != null && content.isPresent() && condition == null;
    Request.Write write =
        new Request.Write(
            key,
            content == null ? null : content.from(node.clock.millis()),
            supersedes,
            condition,
            ConsistencyLevel.QUORUM,
            true,
            latest && !isOfFields,
            TIMEOUT);
    long asked = now();
    Answer expected = model.answerTo(write);
    boolean mayBeMissed = !ownersAgree();
    // While one owner is away and another has missed the delete of the last field, that counts.
    boolean mayFindField = key == OBJECT && condition != null && !model.has(key);
    boolean mayFindOtherKind = key.isPart() && condition != null && mostOwnersHaveOtherKind(key);
    String what = describe(write);
    cluster.tell(told(what));
    return submit(write)
        .thenCompose(
            outcome -> {
              Answer answer = answerOf(outcome);
              cluster.tell(() -> "  " + (answer == null ? outcome : answer));
              // An owner that has missed the object begins one of another kind beside it.
              boolean isBeside =
                  answer == Answer.DONE && expected == Answer.WRONG_KIND && condition == null;
              if (answer == null
                  || mayFindOtherKind && answer == Answer.WRONG_KIND && answer != expected
                  || mayBeMissed && (isBeside || mayFindField && answer != expected)) {
                return new CompletableFuture<>();
              }
              if (answer == Answer.DONE && expected == answer) {
                model.apply(write, asked);
              }
              boolean areBothRight = // a write can be refused for two reasons
                  answer == Answer.PRECONDITION_FAILED
                      && expected == Answer.WRONG_KIND
                      && condition != Precondition.NothingLive.INSTANCE;
              if (answer != expected && !areBothRight) {
                cluster.wrong(what + " was answered " + answer + ", not " + expected);
              }
              return model.mayBeOver(now()) ? new CompletableFuture<>() : completedFuture(null);
            });
  }

  /**
   * Each owner judges by itself whether a conditional field fits. Two that have missed different
   * deletes make a quorum that refuses it.
   */
  private boolean mostOwnersHaveOtherKind(Key field) {
    List<SimulatedNode> owners = cluster.ownersOf(field);
    List<Key> others = FIELDS.stream().filter(one -> one.kind() != field.kind()).toList();
    long refusing =
        owners.stream()
            .filter(one -> one.isUp() && one.process().hasStarted())
            .map(one -> one.process().state())
            .filter(state -> others.stream().anyMatch(other -> hasLive(state, other)))
            .count();
    return refusing > owners.size() / 2 && !ownersAgree();
  }

  private boolean hasLive(NodeState state, Key field) {
    return state.held(field).withObject(state.held(OBJECT)).hasLive(node.clock.millis());
  }

  /** Null unless it says whether the write was done. */
  private static Answer answerOf(Outcome outcome) {
    if (outcome instanceof Outcome.WriteDone) {
      return Answer.DONE;
    }
    if (outcome instanceof Outcome.PreconditionFailed) {
      return Answer.PRECONDITION_FAILED;
    }
    return outcome instanceof Outcome.WrongKind ? Answer.WRONG_KIND : null;
  }

  private Supplier<String> told(String what) {
    String line = "client of " + node.id + ": " + what;
    return () -> line;
  }

  private static String describe(Request.Write write) {
    Request.Content content = write.content();
    String verb =
        content == null
            ? "delete"
            : content.isPresent()
                ? "touch"
                : (write.adds() ? "add " : "put ")
                    + new String(content.value(), StandardCharsets.US_ASCII);
    return verb
        + " of "
        + write.key()
        + (content == null || content.ttlMillis() == 0 ? "" : " for " + content.ttlMillis() + " ms")
        + (write.latest() ? ", latest" : "")
        + (write.supersedes() instanceof Supersedes.Exactly ? ", with a context" : "")
        + (write.precondition() == null ? "" : ", if " + name(write.precondition()));
  }

  private static String name(Precondition condition) {
    return condition.getClass().getSimpleName();
  }

  /** Reads as the route does, and checks what is shown. */
  private CompletableFuture<Shown> read(Key key) {
    Request.Read read = new Request.Read(key, ConsistencyLevel.QUORUM, true, TIMEOUT);
    cluster.tell(told("read of " + key));
    return submit(read, Outcome.ReadDone.class)
        .thenCompose(
            done -> done.hasFields() ? readFields(read, done) : completedFuture(show(key, done)))
        .thenApply(
            shown -> {
              Map<Key, String> expected = model.rows();
              expected.keySet().removeIf(row -> key.isPart() && !row.equals(key));
              cluster.tell(() -> "  " + shown.rows());
              if (!shown.rows().equals(expected)) {
                cluster.wrong("a read of " + key + " shows " + shown.rows() + ", not " + expected);
              }
              return shown;
            });
  }

  private CompletableFuture<Shown> readFields(Request.Read read, Outcome.ReadDone object) {
    return submit(LifeClients.READ_ALL, Outcome.PartsRead.class)
        .thenCompose(
            found ->
                found.page().hasLive(node.clock.millis())
                    ? completedFuture(show(found, object.siblings()))
                    : submit(read, Outcome.ReadDone.class).thenApply(done -> show(OBJECT, done)));
  }

  private Shown show(Key key, Outcome.ReadDone done) {
    Map<Key, String> rows = new TreeMap<>();
    String etag = put(rows, key, done.siblings());
    return new Shown(rows, done.siblings(), done.siblings().seen(node.clock.millis()), etag);
  }

  private Shown show(Outcome.PartsRead found, Siblings object) {
    Map<Key, String> rows = new TreeMap<>();
    ClientContext seen = object.seen(node.clock.millis()).join(found.object());
    for (PartPage.Part part : found.page().parts()) {
      put(rows, part.key(), part.siblings());
      List<Dot> dots =
          part.siblings().versions().stream()
              .map(Version::dot)
              .filter(dot -> dot.writer() != Dot.CONDITIONAL)
              .toList();
      seen = seen.join(new ClientContext(Context.ofDots(dots), part.siblings().highestTimestamp()));
    }
    return new Shown(rows, object, seen, null);
  }

  /** Adds what a client sees of a row, if anything, and returns its ETag. */
  private String put(Map<Key, String> rows, Key key, Siblings siblings) {
    ClientView view = ClientView.of(siblings, latest, node.clock.millis());
    if (view instanceof ClientView.One one) {
      rows.put(key, new String(one.version().value(), StandardCharsets.US_ASCII));
    } else if (view instanceof ClientView.Several several) {
      rows.put(key, several.versions().toString());
    }
    return view.currentEtag();
  }

  /** Never completes unless the answer is of this type. */
  private <T> CompletableFuture<T> submit(Request request, Class<T> type) {
    return submit(request)
        .thenCompose(
            outcome ->
                type.isInstance(outcome)
                    ? completedFuture(type.cast(outcome))
                    : new CompletableFuture<>());
  }

  /** Never completes if the node dies, or the object may have expired by the answer. */
  private CompletableFuture<Outcome> submit(Request request) {
    CompletableFuture<Outcome> answer = new CompletableFuture<>();
    if (node.isUp()) {
      SimulatedProcess process = node.process();
      node.run(
          () ->
              process.submit(
                  request,
                  () -> true,
                  outcome -> {
                    if (!model.mayBeOver(now())) {
                      answer.complete(outcome);
                    }
                  }));
    }
    return answer;
  }

  private long now() {
    return cluster.timeline().now();
  }
}
