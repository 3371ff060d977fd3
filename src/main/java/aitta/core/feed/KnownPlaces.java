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
 * What an owner of a range remembers to let readers go on that come from other owners, or from
 * before its own last start. It is on disk before anything is told that rests on it.
 *
 * <p>A number means something only under the start that told it: after a crash the last events may
 * be gone, and others get their numbers. So the log begins each start under a fresh id, and notes
 * up to where it had everything then.
 *
 * @param starts starts of this owner's log, the present one last
 * @param matches with other owners, in the order of {@link Match#own}
 * @param floors by bucket: readers before this number may have missed deletes that are forgotten
 * @param floor the same for all other buckets
 */
public record KnownPlaces(
    List<Start> starts, List<Match> matches, Map<String, Long> floors, long floor) {
  /**
   * A start of the log.
   *
   * @param number of the next change then
   */
  record Start(long id, long number) {}

  /** What a table knows before its log has started. */
  public static final KnownPlaces NONE = new KnownPlaces(List.of(), List.of(), Map.of(), 0);

  static final int MAX_STARTS = 128;
  static final int MAX_MATCHES = 64;

  /** Buckets with a floor of their own: those with the latest deletes. */
  static final int MAX_FLOORS = 64;

  private static final int FORMAT = 1;

  public KnownPlaces {
    starts = List.copyOf(starts);
    matches = List.copyOf(matches);
    floors = Map.copyOf(floors);
  }

  /**
   * Begins a start of the log.
   *
   * @param id fresh and random
   * @param next number of the next change
   */
  public KnownPlaces started(long id, long next) {
    List<Start> all = new ArrayList<>(starts);
    all.add(new Start(id, next));
    return new KnownPlaces(
        all.subList(Math.max(0, all.size() - MAX_STARTS), all.size()), matches, floors, floor);
  }

  /** Notes a match; returns the same object if it says nothing new. */
  public KnownPlaces with(Match match) {
    if (matches.stream().anyMatch(known -> known.covers(match))) {
      return this;
    }
    List<Match> all = new ArrayList<>(matches);
    all.removeIf(match::covers);
    int at = all.size();
    while (at > 0 && all.get(at - 1).own() > match.own()) {
      at--;
    }
    all.add(at, match);
    if (all.size() > MAX_MATCHES) {
      all.remove(leastMissed(all));
    }
    return new KnownPlaces(starts, all, floors, floor);
  }

  /**
   * Finds the match without which readers repeat the least, compared with what they repeat anyway:
   * so there are ever fewer older ones.
   */
  private static int leastMissed(List<Match> all) {
    long newest = all.get(all.size() - 1).own();
    int least = 0;
    double fewest = Double.MAX_VALUE;
    for (int i = 0; i < all.size(); i++) {
      Match one = all.get(i);
      long before = 0;
      for (Match other : all.subList(0, i)) {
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

  /** Notes that the entry of a deleted key, which had this number, is forgotten. */
  public KnownPlaces forgotten(String bucket, long number) {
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
    return new KnownPlaces(starts, matches, all, other);
  }

  /** Notes that deletes of any bucket may be forgotten that had numbers up to this one. */
  public KnownPlaces forgotten(long number) {
    return number < floor ? this : new KnownPlaces(starts, matches, floors, number + 1);
  }

  private long floorOf(String bucket) {
    return Math.max(floor, floors.getOrDefault(bucket, 0L));
  }

  /** Readers of all buckets before this number may have missed deletes that are forgotten. */
  public long highestFloor() {
    return floors.values().stream().reduce(floor, Math::max);
  }

  /**
   * Returns the place behind all that this owner has.
   *
   * @param next number of its next change
   */
  public Place end(long next) {
    return new Place(starts.get(starts.size() - 1).id(), next);
  }

  /**
   * Returns where a reader of a bucket goes on at this owner.
   *
   * @param given where it is, as some owner has told it
   * @param next number of this owner's next change
   * @return null if it may have missed what is forgotten
   */
  public Place goOn(String bucket, Place given, long next) {
    long start = starts.get(starts.size() - 1).id();
    if (given.start() == 0) {
      return new Place(start, 0, next).movedTo(Math.min(given.number(), next));
    }
    long complete = ownNumber(given.start(), given.complete(), next);
    long number = given.start() == start ? Math.min(given.number(), next) : complete;
    long began = given.began() == 0 ? 0 : ownNumber(given.start(), given.began(), next);
    if (Math.max(number, began) < floorOf(bucket)) {
      return null;
    }
    return new Place(start, 0, began).movedTo(complete).pausedAt(number);
  }

  /**
   * Returns the number from which on a reader has to be told changes that this owner itself has
   * told everything before, but for what is forgotten.
   *
   * @param start under which it was told everything below {@code number}
   * @param next number of the next change
   * @return -1 if that was no start of this owner, or one long ago
   */
  public long toldUntil(long start, long number, long next) {
    for (int i = 0; i < starts.size(); i++) {
      if (starts.get(i).id() == start) {
        return Math.min(number, i + 1 < starts.size() ? starts.get(i + 1).number() : next);
      }
    }
    return -1;
  }

  /**
   * Whether this log has issued a position and still has every change before it. If the log has
   * issued it but no longer has it, the log was rolled back, and no change will report what the
   * rollback has undone.
   *
   * @param next number of the next change
   */
  public boolean contains(Place given, long next) {
    return toldUntil(given.start(), given.number(), next) == given.number();
  }

  /** Whether the log has been started more than once. */
  public boolean hasRestarted() {
    return starts.size() > 1;
  }

  /** Highest number here below which there is nothing that the reader has not been told. */
  private long ownNumber(long start, long number, long next) {
    long own = toldUntil(start, number, next);
    if (own >= 0) {
      return own;
    }
    own = 0;
    for (Match match : matches) {
      own = match.peer().start() == start && match.peer().number() <= number ? match.own() : own;
    }
    return own;
  }

  /**
   * Format 1: version byte, floor; number of starts, each with id and number; number of matches,
   * each with the other owner's start and number, and the own one; number of buckets, each with its
   * floor.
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
   * @param row null for {@link #NONE}
   */
  public static KnownPlaces decode(byte[] row) {
    if (row == null) {
      return NONE;
    }
    Input in = new Input(row).expectFormat(FORMAT, "known places");
    long floor = in.getVarint();
    List<Start> starts = new ArrayList<>();
    for (int left = in.getCount(9); left > 0; left--) {
      starts.add(new Start(in.getLong(), in.getVarint()));
    }
    List<Match> matches = new ArrayList<>();
    for (int left = in.getCount(10); left > 0; left--) {
      matches.add(new Match(new Place(in.getLong(), in.getVarint()), in.getVarint()));
    }
    Map<String, Long> floors = new HashMap<>();
    for (int left = in.getCount(2); left > 0; left--) {
      floors.put(in.getString(), in.getVarint());
    }
    return new KnownPlaces(starts, matches, floors, floor);
  }
}
