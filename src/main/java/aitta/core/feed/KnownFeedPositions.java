package aitta.core.feed;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The state with which an owner of a range resumes a client's change feed after a failover or
 * restart. It translates feed positions that were issued by another owner, or by this owner before
 * it restarted. The state is persisted before any response that depends on it is sent.
 *
 * <p>An <em>incarnation</em> is one run of the replica, from one start to the next. A change number
 * is valid only within the incarnation that issued it, because a crash may lose the last journal
 * events, whose numbers are then reused. Each incarnation therefore has a fresh id and records its
 * first change number.
 *
 * @param starts the incarnations of this owner's replica, the current one last
 * @param matches the sync points with other owners, ordered by {@link FeedSyncPoint#own}
 * @param floors for each bucket, the lowest change number from which a client can resume. Below it,
 *     the client may have missed deletes whose tombstones have been garbage-collected
 * @param floor the same limit for all buckets that have no entry in {@code floors}
 */
public record KnownFeedPositions(
    List<Incarnation> starts, List<FeedSyncPoint> matches, Map<String, Long> floors, long floor) {
  /**
   * One run of the replica, from one start to the next.
   *
   * @param number the next change number at the time of the start
   */
  record Incarnation(long id, long number) {}

  /** The state of a replica that has never been started. */
  public static final KnownFeedPositions NONE =
      new KnownFeedPositions(List.of(), List.of(), Map.of(), 0);

  static final int MAX_STARTS = 128;
  static final int MAX_MATCHES = 64;

  /**
   * The maximum number of buckets in {@link #floors}. The buckets whose tombstones were
   * garbage-collected most recently are kept, and the others use {@link #floor}.
   */
  static final int MAX_FLOORS = 64;

  private static final int FORMAT = 1;

  public KnownFeedPositions {
    starts = List.copyOf(starts);
    matches = List.copyOf(matches);
    floors = Map.copyOf(floors);
  }

  /**
   * Returns a copy that records a start of the replica.
   *
   * @param id a fresh random id for this run of the replica
   * @param next the number of the next change
   */
  public KnownFeedPositions started(long id, long next) {
    List<Incarnation> all = new ArrayList<>(starts);
    all.add(new Incarnation(id, next));
    return new KnownFeedPositions(
        all.subList(Math.max(0, all.size() - MAX_STARTS), all.size()), matches, floors, floor);
  }

  /**
   * Returns this state with a sync point added, or the same instance if a known sync point already
   * implies it.
   */
  public KnownFeedPositions with(FeedSyncPoint match) {
    if (matches.stream().anyMatch(known -> known.covers(match))) {
      return this;
    }
    List<FeedSyncPoint> all = new ArrayList<>(matches);
    all.removeIf(match::covers);
    int at = all.size();
    while (at > 0 && all.get(at - 1).own() > match.own()) {
      at--;
    }
    all.add(at, match);
    if (all.size() > MAX_MATCHES) {
      all.remove(indexToEvict(all));
    }
    return new KnownFeedPositions(starts, all, floors, floor);
  }

  /**
   * Chooses the sync point to evict from a full list, and returns its index.
   *
   * <p>A sync point is a position from which a change feed client can resume after a failover. Once
   * it is evicted, the client has to resume from the preceding sync point, and receives the changes
   * between the two a second time. The cost of an eviction is that number of changes divided by the
   * sync point's age, because few clients lag far enough to need an old sync point. The cheapest
   * sync point is evicted, so recent sync points stay dense and old ones become sparse.
   */
  private static int indexToEvict(List<FeedSyncPoint> all) {
    long newest = all.get(all.size() - 1).own();
    int least = 0;
    double fewest = Double.MAX_VALUE;
    for (int i = 0; i < all.size(); i++) {
      FeedSyncPoint one = all.get(i);
      long before = 0;
      for (FeedSyncPoint other : all.subList(0, i)) {
        before = other.peer().start() == one.peer().start() ? other.own() : before;
      }
      double more = (one.own() - before) / (1.0 + newest - one.own());
      if (more < fewest) {
        least = i;
        fewest = more;
      }
    }
    return least;
  }

  /**
   * Records that the tombstone with this change number has been garbage-collected. Clients of the
   * bucket's change feed that have not read that change can no longer resume.
   */
  public KnownFeedPositions withCollectedTombstone(String bucket, long number) {
    if (number < floorOf(bucket)) {
      return this;
    }
    Map<String, Long> all = new HashMap<>(floors);
    all.put(bucket, number + 1);
    long other = floor;
    if (all.size() > MAX_FLOORS) {
      String lowest = Collections.min(all.entrySet(), Map.Entry.comparingByValue()).getKey();
      other = Math.max(floor, Objects.requireNonNull(all.remove(lowest)));
    }
    return new KnownFeedPositions(starts, matches, all, other);
  }

  /**
   * Records that tombstones of any bucket with change numbers up to {@code number} may have been
   * garbage-collected.
   */
  public KnownFeedPositions withCollectedTombstone(long number) {
    return number < floor ? this : new KnownFeedPositions(starts, matches, floors, number + 1);
  }

  private long floorOf(String bucket) {
    return Math.max(floor, floors.getOrDefault(bucket, 0L));
  }

  /**
   * Returns the lowest change number from which the change feeds of all buckets can be resumed.
   * Below it, some deletes are missing because their tombstones have been garbage-collected.
   */
  public long highestFloor() {
    return floors.values().stream().reduce(floor, Math::max);
  }

  /**
   * Returns the feed position after the last change of this owner.
   *
   * @param next the number of this owner's next change
   */
  public FeedPosition end(long next) {
    return new FeedPosition(starts.get(starts.size() - 1).id(), next);
  }

  /**
   * Translates a client's change feed position into this owner's current numbering.
   *
   * @param given the client's position, which any owner may have issued
   * @param next the number of this owner's next change
   * @return the position from which to resume, or null if the client may have missed a delete whose
   *     tombstone has been garbage-collected
   */
  public @Nullable FeedPosition resumePosition(String bucket, FeedPosition given, long next) {
    long start = starts.get(starts.size() - 1).id();
    if (given.start() == 0) {
      return new FeedPosition(start, 0, next).movedTo(Math.min(given.number(), next));
    }
    long complete = ownNumber(given.start(), given.complete(), next);
    long number = given.start() == start ? Math.min(given.number(), next) : complete;
    long began = given.began() == 0 ? 0 : ownNumber(given.start(), given.began(), next);
    if (Math.max(number, began) < floorOf(bucket)) {
      return null;
    }
    return new FeedPosition(start, 0, began).movedTo(complete).pausedAt(number);
  }

  /**
   * Returns the change number from which to resume a change feed position that this owner issued.
   * The result is lower than {@code number} if a crash has lost the journal events that the client
   * read last. Garbage-collected tombstones are not considered.
   *
   * @param start the id of the replica's run that issued the position
   * @param number the client has received all changes below this number
   * @param next the number of this owner's next change
   * @return the change number, or -1 if {@code start} belongs to another owner or is too old to be
   *     remembered
   */
  public long survivingChangeNumber(long start, long number, long next) {
    for (int i = 0; i < starts.size(); i++) {
      if (starts.get(i).id() == start) {
        return Math.min(number, i + 1 < starts.size() ? starts.get(i + 1).number() : next);
      }
    }
    return -1;
  }

  /**
   * Returns whether this replica issued the change feed position and still has every change before
   * that position. If the replica issued the position but lacks some of those changes, the replica
   * was rolled back. The feed cannot report which changes the rollback has undone.
   *
   * @param next the number of this owner's next change
   */
  public boolean contains(FeedPosition given, long next) {
    return survivingChangeNumber(given.start(), given.number(), next) == given.number();
  }

  /** Returns whether the replica has been started more than once. */
  public boolean hasRestarted() {
    return starts.size() > 1;
  }

  /**
   * Translates a change number of any owner into this owner's numbering. The result is the highest
   * local number below which the change feed client is known to have received every change.
   */
  private long ownNumber(long start, long number, long next) {
    long own = survivingChangeNumber(start, number, next);
    if (own >= 0) {
      return own;
    }
    own = 0;
    for (FeedSyncPoint match : matches) {
      own = match.peer().start() == start && match.peer().number() <= number ? match.own() : own;
    }
    return own;
  }

  /**
   * Encodes this state.
   *
   * <pre>
   * byte    format version: 1
   * varint  floor
   * varint  number of starts, then for each: 8 bytes id, varint change number
   * varint  number of sync points, then for each:
   *           8 bytes start id of the peer, varint peer's number, varint own number
   * varint  number of floors, then for each: text bucket, varint change number
   * </pre>
   */
  public byte[] encode() {
    Output out = new Output(32 + 16 * starts.size() + 24 * matches.size()).putByte(FORMAT);
    out.putVarint(floor).putVarint(starts.size());
    starts.forEach(start -> out.putLong(start.id()).putVarint(start.number()));
    out.putVarint(matches.size());
    matches.forEach(match ->
        out.putLong(match.peer().start()).putVarint(match.peer().number()).putVarint(match.own()));
    out.putVarint(floors.size());
    new TreeMap<>(floors).forEach((bucket, own) -> out.putString(bucket).putVarint(own));
    return out.toBytes();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @param row the stored bytes, or null if nothing is stored, which decodes to {@link #NONE}
   */
  public static KnownFeedPositions decode(byte @Nullable [] row) {
    if (row == null) {
      return NONE;
    }
    Input in = new Input(row).expectFormat(FORMAT, "the change feed history");
    long floor = in.getVarint();
    List<Incarnation> starts = in.getList(9, () -> new Incarnation(in.getLong(), in.getVarint()));
    List<FeedSyncPoint> matches =
        in.getList(
            10,
            () ->
                new FeedSyncPoint(new FeedPosition(in.getLong(), in.getVarint()), in.getVarint()));
    Map<String, Long> floors = new HashMap<>();
    for (int left = in.getCount(2); left > 0; left--) {
      floors.put(in.getString(), in.getVarint());
    }
    return new KnownFeedPositions(starts, matches, floors, floor);
  }
}
