package aitta.core.feed;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A model of the change feed of one range. The owners accept writes, run anti-entropy, lose journal
 * events and garbage-collect tombstones. Meanwhile one client (the reader) follows the feed at any
 * owner, even a stale one.
 *
 * <p>Everything else about a replica is omitted. The state of a key is a number, and the higher
 * number wins. An odd number represents a delete.
 */
final class FeedModel {
  /** Bugs that can be planted in the model. The search must detect each of them. */
  enum Mistake {
    NONE,
    STARTS_IGNORED,
    MATCHES_REVERSED,
    NO_FLOOR,
    BEHIND_AS_AT_THE_END
  }

  enum Kind {
    WRITE,
    DELETE,
    SEND,
    BEGIN,
    FINISH,
    RESTART,
    CRASH,
    LOSE_DISK,
    /** Loses a disk even if it holds changes that no other owner has. */
    LOSE_ONLY_DISK,
    DECIDE,
    FORGET,
    READ,
    READ_ALL,
    FOLLOW
  }

  /**
   * One action in a history.
   *
   * @param owner the owner that acts
   * @param other depending on the kind: another owner, a key, or the number of changes to read
   */
  record Step(Kind kind, int owner, int other) {}

  private record Row(int state, long number) {}

  /** What an owner has on disk after an event. */
  private record Saved(Map<Integer, Row> rows, KnownFeedPositions places, int forgotten) {}

  private record Owner(
      List<Saved> events, KnownFeedPositions places, boolean isNew, boolean hasAll) {
    Saved now() {
      return events.get(events.size() - 1);
    }

    long next() {
      return FeedPosition.firstNumberAfter(events.size() - 1);
    }

    int state(int key) {
      Row row = now().rows().get(key);
      return row == null ? 0 : row.state();
    }
  }

  /** An anti-entropy exchange in progress: the states of both owners when it began. */
  private record Exchange(Owner one, Owner other) {}

  private record Decided(int key, int state) {}

  private static final String BUCKET = "barn";

  private final Mistake mistake;
  private final int keys;
  private Owner[] owners;
  private Exchange[] exchanges;
  private List<Decided> decided = List.of();
  private Map<Integer, Integer> delivered =
      Map.of(); // The state of each key as the feed client last saw it.
  private FeedPosition position = FeedPosition.BEGINNING;
  private int writes;
  private long starts;

  FeedModel(int owners, int keys, Mistake mistake) {
    this.mistake = mistake;
    this.keys = keys;
    this.owners = new Owner[owners];
    this.exchanges = new Exchange[owners * owners];
    for (int i = 0; i < owners; i++) {
      Saved nothing = new Saved(Map.of(), KnownFeedPositions.NONE, 0);
      this.owners[i] = started(new Owner(List.of(nothing), KnownFeedPositions.NONE, true, true));
    }
  }

  FeedModel copy() {
    FeedModel copy = new FeedModel(0, keys, mistake);
    copy.owners = owners.clone();
    copy.exchanges = exchanges.clone();
    copy.decided = decided;
    copy.delivered = delivered;
    copy.position = position;
    copy.writes = writes;
    copy.starts = starts;
    return copy;
  }

  /** Returns a fingerprint that is equal for model states with the same future behaviour. */
  String name() {
    return List.of(
            List.of(owners),
            java.util.Arrays.asList(exchanges),
            decided,
            delivered,
            position,
            writes)
        .toString();
  }

  List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      for (int owner = 0; owner < owners.length; owner++) {
        for (int other = 0; other < Math.max(owners.length, keys); other++) {
          steps.add(new Step(kind, owner, other));
        }
      }
    }
    return steps;
  }

  /** Executes a step, or returns false if the step is not possible in the current state. */
  boolean play(Step step) {
    int one = step.owner();
    int other = step.other();
    return switch (step.kind()) {
      case WRITE -> other < keys && write(one, other, 2 * ++writes);
      case DELETE -> other < keys && write(one, other, 2 * ++writes + 1);
      case SEND -> isPair(one, other) && send(one, other);
      case BEGIN -> isPair(one, other) && begin(one, other);
      case FINISH -> isPair(one, other) && finish(one, other);
      case RESTART -> other == 0 && restart(one, owners[one].events(), owners[one].hasAll());
      case CRASH -> other == 0 && crash(one);
      case LOSE_DISK -> other == 0 && loseDisk(one);
      case LOSE_ONLY_DISK -> other == 0 && loseOnlyDisk(one);
      case DECIDE -> one == 0 && other < keys && decide(other);
      case FORGET -> other == 0 && forget(one);
      case READ -> other < 2 && read(one, other);
      case READ_ALL -> other == 0 && read(one, Integer.MAX_VALUE);
      case FOLLOW -> other == 0 && follow(one);
    };
  }

  private boolean isPair(int one, int other) {
    return other < owners.length && one != other;
  }

  // ---- Actions of the owners

  private Owner started(Owner owner) {
    KnownFeedPositions places = owner.places().started(++starts, owner.next());
    return new Owner(owner.events(), places, owner.isNew(), owner.hasAll());
  }

  /**
   * Appends an event to an owner's journal. The event also persists the owner's {@link
   * KnownFeedPositions}.
   */
  private void append(int at, int forgotten, Consumer<Map<Integer, Row>> change) {
    Owner owner = owners[at];
    Map<Integer, Row> rows = new TreeMap<>(owner.now().rows());
    change.accept(rows);
    List<Saved> events = new ArrayList<>(owner.events());
    events.add(new Saved(rows, owner.places(), forgotten));
    owners[at] = new Owner(events, owner.places(), owner.isNew(), owner.hasAll());
  }

  private void know(int at, KnownFeedPositions places) {
    Owner owner = owners[at];
    owners[at] = new Owner(owner.events(), places, owner.isNew(), owner.hasAll());
  }

  private void join(int at, Map<Integer, Row> incoming) {
    Owner owner = owners[at];
    List<Integer> newer =
        incoming.keySet().stream()
            .filter(key -> incoming.get(key).state() > owner.state(key))
            .toList();
    if (!newer.isEmpty()) {
      append(
          at,
          owner.now().forgotten(),
          rows -> {
            for (int i = 0; i < newer.size(); i++) {
              int state = incoming.get(newer.get(i)).state();
              rows.put(
                  newer.get(i), new Row(state, FeedPosition.numberOf(owner.events().size(), i)));
            }
          });
    }
  }

  private boolean write(int at, int key, int state) {
    join(at, Map.of(key, new Row(state, 0)));
    return true;
  }

  private boolean haveForgottenTheSame(Owner one, Owner other) {
    return one.now().forgotten() == other.now().forgotten();
  }

  private boolean send(int from, int to) {
    if (!haveForgottenTheSame(owners[from], owners[to])) {
      return false;
    }
    join(to, owners[from].now().rows());
    return true;
  }

  private boolean begin(int one, int other) {
    int look = one * owners.length + other;
    boolean isPossible = exchanges[look] == null && catchUpForgetting(one, other);
    if (isPossible) {
      exchanges[look] = new Exchange(owners[one], owners[other]);
    }
    return isPossible;
  }

  /**
   * Brings two owners to the same round of tombstone garbage collection. An owner that is more than
   * one round behind discards its data and starts from scratch.
   */
  private boolean catchUpForgetting(int one, int other) {
    int ahead = owners[one].now().forgotten() - owners[other].now().forgotten();
    int late = ahead > 0 ? other : one;
    int last = owners[ahead > 0 ? one : other].now().forgotten();
    if (Math.abs(ahead) > 1) {
      if (!owners[late].isNew()) {
        loseDisk(late);
      }
      know(late, owners[late].places().withCollectedTombstone(0));
      append(late, last, rows -> {});
    } else if (ahead != 0) {
      forget(late);
    }
    return true;
  }

  private boolean finish(int one, int other) {
    Exchange look = exchanges[one * owners.length + other];
    exchanges[one * owners.length + other] = null;
    if (look == null
        || !haveForgottenTheSame(owners[one], owners[other])
        || look.one().now().forgotten() != owners[one].now().forgotten()
        || startOf(look.one()) != startOf(owners[one])
        || startOf(look.other()) != startOf(owners[other])) {
      return false;
    }
    join(one, look.other().now().rows());
    join(other, look.one().now().rows());
    FeedPosition ownPlace = new FeedPosition(startOf(owners[one]), owners[one].next());
    FeedPosition otherPlace = new FeedPosition(startOf(owners[other]), owners[other].next());
    match(one, new FeedSyncPoint(otherPlace, look.one().next()), look.other().hasAll());
    match(other, new FeedSyncPoint(ownPlace, look.other().next()), look.one().hasAll());
    return true;
  }

  private void match(int at, FeedSyncPoint match, boolean withAll) {
    FeedSyncPoint noted =
        mistake == Mistake.MATCHES_REVERSED
            ? new FeedSyncPoint(
                new FeedPosition(match.peer().start(), match.own()), match.peer().number())
            : match;
    Owner owner = owners[at];
    owners[at] =
        new Owner(
            owner.events(),
            owner.places().with(noted),
            false,
            owner.hasAll() || withAll && owners.length == 2);
    append(at, owner.now().forgotten(), rows -> {});
  }

  private static long startOf(Owner owner) {
    return owner.places().starts().get(owner.places().starts().size() - 1).id();
  }

  private boolean restart(int at, List<Saved> events, boolean hasAll) {
    Saved last = events.get(events.size() - 1);
    owners[at] = started(new Owner(events, last.places(), events.size() == 1, hasAll));
    return true;
  }

  /**
   * Drops an owner's last journal event, as a power failure would. This step is allowed only if
   * another owner has the same data, which is always true of acknowledged writes.
   */
  private boolean crash(int at) {
    List<Saved> events = owners[at].events();
    boolean isElsewhere =
        owners[at].now().rows().keySet().stream().allMatch(key -> isElsewhere(at, key));
    return events.size() > 1
        && isElsewhere
        && restart(at, events.subList(0, events.size() - 1), false);
  }

  private boolean isElsewhere(int at, int key) {
    return isElsewhere(at, key, owners[at].state(key));
  }

  private boolean isElsewhere(int at, int key, int state) {
    for (int i = 0; i < owners.length; i++) {
      if (i != at && owners[i].hasAll() && owners[i].state(key) >= state) {
        return true;
      }
    }
    return false;
  }

  private boolean loseDisk(int at) {
    for (int key : owners[at].now().rows().keySet()) {
      if (!isElsewhere(at, key)) {
        return false;
      }
    }
    return restart(at, List.of(new Saved(Map.of(), KnownFeedPositions.NONE, 0)), false);
  }

  /**
   * Wipes an owner's disk. This step is not allowed if the disk holds the only copy of a change
   * that the feed client has received, because a feed cannot retract a change.
   */
  private boolean loseOnlyDisk(int at) {
    boolean isUntold =
        owners[at].now().rows().keySet().stream()
            .allMatch(key -> isElsewhere(at, key, delivered.getOrDefault(key, 0)));
    return isUntold && restart(at, List.of(new Saved(Map.of(), KnownFeedPositions.NONE, 0)), false);
  }

  // ---- Tombstone garbage collection

  private boolean decide(int key) {
    int state = owners[0].state(key);
    for (Owner owner : owners) {
      if (!owner.hasAll()
          || owner.state(key) != state
          || owner.now().forgotten() != decided.size()
          || state % 2 == 0) {
        return false;
      }
    }
    decided = new ArrayList<>(decided);
    decided.add(new Decided(key, state));
    return true;
  }

  private boolean forget(int at) {
    Owner owner = owners[at];
    if (owner.now().forgotten() == decided.size()) {
      return false;
    }
    Decided next = decided.get(owner.now().forgotten());
    Row row = owner.now().rows().get(next.key());
    if (row == null || row.state() == next.state()) {
      long number = row == null ? FeedPosition.numberOf(owner.events().size(), 0) : row.number();
      know(
          at,
          owner.places().withCollectedTombstone(BUCKET, mistake == Mistake.NO_FLOOR ? -1 : number));
      append(at, owner.now().forgotten() + 1, rows -> rows.remove(next.key()));
    } else {
      append(at, owner.now().forgotten() + 1, rows -> {});
    }
    return true;
  }

  // ---- Actions of the change feed client

  /**
   * Gives the feed client a snapshot of an owner's current data, and lets it follow only later
   * changes.
   */
  private boolean follow(int at) {
    position = owners[at].places().resumePosition(BUCKET, FeedPosition.NOW, owners[at].next());
    delivered = new TreeMap<>();
    owners[at].now().rows().forEach((key, row) -> delivered.put(key, row.state()));
    return true;
  }

  private boolean read(int at, int max) {
    Owner owner = owners[at];
    FeedPosition given =
        mistake == Mistake.STARTS_IGNORED && position.start() != 0
            ? new FeedPosition(startOf(owner), position.number(), position.began())
            : position;
    FeedPosition from = owner.places().resumePosition(BUCKET, given, owner.next());
    if (from == null) {
      position = FeedPosition.BEGINNING;
      delivered = Map.of();
      return true;
    }
    List<Integer> changed = new ArrayList<>(owner.now().rows().keySet());
    changed.removeIf(key -> owner.now().rows().get(key).number() < from.number());
    changed.sort((a, b) -> Long.compare(numberOf(owner, a), numberOf(owner, b)));
    delivered = new TreeMap<>(delivered);
    changed.stream().limit(max).forEach(key -> delivered.put(key, owner.state(key)));
    boolean isBehind = changed.size() > max;
    long next = isBehind ? numberOf(owner, changed.get(max)) : owner.next();
    position =
        isBehind && mistake != Mistake.BEHIND_AS_AT_THE_END
            ? from.pausedAt(next)
            : from.movedTo(next);
    return true;
  }

  private static long numberOf(Owner owner, int key) {
    return owner.now().rows().get(key).number();
  }

  /**
   * Lets all owners converge, reads the feed of owner {@code last} to the end, and compares the
   * keys that the client has received with that owner's keys.
   *
   * @return a description of the first difference, or an empty string if there is none
   */
  String wrong(int last) {
    FeedModel rest = copy();
    rest.exchanges = new Exchange[exchanges.length];
    for (int round = 0; round < 3; round++) {
      for (int i = 0; i < owners.length; i++) {
        while (rest.forget(i)) {}
      }
      for (int i = 0; i < owners.length; i++) {
        for (int j = 0; j < owners.length; j++) {
          if (i != j) {
            rest.begin(i, j);
            rest.finish(i, j);
          }
        }
      }
    }
    Owner owner = rest.owners[last];
    rest.read(last, Integer.MAX_VALUE);
    rest.read(last, Integer.MAX_VALUE);
    for (int key = 0; key < keys; key++) {
      int state = owner.state(key);
      int known = rest.delivered.getOrDefault(key, 0);
      boolean isRight = state == known || isGone(state) && isGone(known);
      if (!isRight) {
        return "key %s has state %s on owner %s, but the client has state %s"
            .formatted(key, state, last, known);
      }
    }
    return "";
  }

  private static boolean isGone(int state) {
    return state == 0 || state % 2 == 1;
  }
}
