package aitta.core.feed;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The state that lets an owner of a range resume a change feed from a position that was issued by
 * another owner, or by itself before a restart. The state is persisted before any response that
 * depends on it is sent.
 *
 * <p>A change number is valid only within the incarnation of the log that issued it, because a
 * crash may lose the last events, whose numbers are then reused. Each start of the log therefore
 * begins an incarnation with a fresh id and records the next change number at that time.
 *
 * @param starts the incarnations of this owner's log, the current one last
 * @param matches the sync points with other owners, ordered by {@link FeedSyncPoint#own}
 * @param floors for each bucket, the change number below which a reader may have missed deletes
 *     whose tombstones have been collected
 * @param floor the floor of all buckets that have no entry in {@code floors}
 */
public record KnownFeedPositions(
    List<Incarnation> starts, List<FeedSyncPoint> matches, Map<String, Long> floors, long floor) {
  /**
   * One incarnation of the log, which lasts from a start of the replica to the next.
   *
   * @param number the next change number at the time of the start
   */
  record Incarnation(long id, long number) {}

  /** The state of a replica whose log has never been started. */
  public static final KnownFeedPositions NONE =
      new KnownFeedPositions(List.of(), List.of(), Map.of(), 0);

  static final int MAX_STARTS = 128;
  static final int MAX_MATCHES = 64;

  /**
   * The maximum number of buckets with their own floor. The buckets with the most recently
   * collected tombstones are kept.
   */
  static final int MAX_FLOORS = 64;

  private static final int FORMAT = 1;

  public KnownFeedPositions {
    starts = List.copyOf(starts);
    matches = List.copyOf(matches);
    floors = Map.copyOf(floors);
  }

  /**
   * Returns this state with a new incarnation of the log.
   *
   * @param id a fresh, random id for the incarnation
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
   * Returns the index of the sync point to evict: the one whose loss causes the fewest redelivered
   * changes relative to its age. As a result, older sync points are spaced further apart.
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
   * Records that the tombstone with this change number has been collected, which raises the floor
   * of its bucket.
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
      other = Math.max(floor, all.remove(lowest));
    }
    return new KnownFeedPositions(starts, matches, all, other);
  }

  /**
   * Records that tombstones of any bucket with change numbers up to {@code number} may have been
   * collected.
   */
  public KnownFeedPositions withCollectedTombstone(long number) {
    return number < floor ? this : new KnownFeedPositions(starts, matches, floors, number + 1);
  }

  private long floorOf(String bucket) {
    return Math.max(floor, floors.getOrDefault(bucket, 0L));
  }

  /**
   * Returns the highest floor of any bucket. A reader of all buckets whose position is below it may
   * have missed deletes whose tombstones have been collected.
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
   * Translates a reader's position into the position from which this owner resumes the bucket's
   * feed.
   *
   * @param given the reader's position, which any owner may have issued
   * @param next the number of this owner's next change
   * @return the position, or null if the reader may have missed a delete whose tombstone has been
   *     collected
   */
  public FeedPosition resumePosition(String bucket, FeedPosition given, long next) {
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
   * Returns the change number from which to resume a reader whose position this owner issued. The
   * result is lower than {@code number} if a crash has lost the last events of that incarnation.
   * Collected tombstones are not considered.
   *
   * @param start the incarnation in which the reader received all changes below {@code number}
   * @param next the number of this owner's next change
   * @return the change number, or -1 if the incarnation belongs to another owner or is too old to
   *     be remembered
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
   * Returns whether this log issued the position and still has every change before it. If the log
   * issued the position but no longer contains it, the log was rolled back, and no change will
   * report what the rollback has undone.
   *
   * @param next the number of this owner's next change
   */
  public boolean contains(FeedPosition given, long next) {
    return survivingChangeNumber(given.start(), given.number(), next) == given.number();
  }

  /** Returns whether the log has been started more than once. */
  public boolean hasRestarted() {
    return starts.size() > 1;
  }

  /**
   * Translates a change number of any owner into the highest local number below which the reader is
   * known to have received every change.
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
   * Encodes this state in format 1: the version byte; the floor; the list of incarnations (id,
   * change number); the list of sync points (peer's incarnation, peer's number, own number); and
   * the list of floors (bucket, number). Each list is preceded by its length.
   */
  public byte[] encode() {
    Output out = new Output(32 + 16 * starts.size() + 24 * matches.size()).putByte(FORMAT);
    out.putVarint(floor).putVarint(starts.size());
    starts.forEach(start -> out.putLong(start.id()).putVarint(start.number()));
    out.putVarint(matches.size());
    matches.forEach(
        match ->
            out.putLong(match.peer().start())
                .putVarint(match.peer().number())
                .putVarint(match.own()));
    out.putVarint(floors.size());
    new TreeMap<>(floors).forEach((bucket, own) -> out.putString(bucket).putVarint(own));
    return out.toBytes();
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @param row the stored bytes, or null if nothing is stored, which decodes to {@link #NONE}
   */
  public static KnownFeedPositions decode(byte[] row) {
    if (row == null) {
      return NONE;
    }
    Input in = new Input(row).expectFormat(FORMAT, "known places");
    long floor = in.getVarint();
    List<Incarnation> starts = new ArrayList<>();
    for (int left = in.getCount(9); left > 0; left--) {
      starts.add(new Incarnation(in.getLong(), in.getVarint()));
    }
    List<FeedSyncPoint> matches = new ArrayList<>();
    for (int left = in.getCount(10); left > 0; left--) {
      matches.add(
          new FeedSyncPoint(new FeedPosition(in.getLong(), in.getVarint()), in.getVarint()));
    }
    Map<String, Long> floors = new HashMap<>();
    for (int left = in.getCount(2); left > 0; left--) {
      floors.put(in.getString(), in.getVarint());
    }
    return new KnownFeedPositions(starts, matches, floors, floor);
  }
}
