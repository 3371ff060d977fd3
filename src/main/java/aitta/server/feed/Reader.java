package aitta.server.feed;

import aitta.core.feed.FeedCursors.FeedCursor;
import aitta.core.feed.Place;
import aitta.server.peer.RangeMessage.Changed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/** Client that follows a bucket, and what it is still to be told. For one thread. */
final class Reader {
  /** Bytes that wait for the client. With more it reads by itself again, once it has taken them. */
  static final long MAX_BYTES = 64 << 10;

  /** Time between two cursors. */
  static final long CURSOR_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * Maximum number of changes between two cursors. A backlog is sent much faster than a client may
   * process it, so cursors by time alone would give a slow client no point to resume from.
   */
  static final int CURSOR_CHANGES = 100;

  /** Questions at once before the first answer, when little is asked for. */
  private static final int AT_ONCE_TO_OPEN = 32;

  private static final int AT_ONCE = 4;

  /** Time after which to look again, however little there is to expect, or however much. */
  private static final long LEAST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long MOST_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Why a reader has to end. */
  record Failure(Course.Trouble trouble, int range) {}

  private final FeedRequest request;
  private final HeldBytes memory;
  private final BitSet ranges = new BitSet();
  private final Map<Integer, Course> own = new HashMap<>(); // of ranges that only it reads
  private final Map<Integer, Place> ahead = new HashMap<>(); // of the course that it shares
  private final Deque<Course> queue = new ArrayDeque<>(); // those to be asked for
  private List<Feed.Line> lines = new ArrayList<>();
  private long bytes;
  private int asked;
  private int unknown; // ranges of which no owner has answered yet
  private int finished; // ranges that are read to their end, if it does not wait
  private Failure failure;
  private boolean hasMoved; // since the last cursor
  private boolean needsCursor = true; // before the next change
  private int changesSinceCursor;
  private long cursorNanos;
  private long changedNanos; // when it was opened, or a change was told

  Reader(FeedRequest request, HeldBytes memory) {
    this.request = request;
    this.memory = memory;
    request.ranges().forEach(ranges::set);
  }

  FeedRequest request() {
    return request;
  }

  /** Whether it goes on once it has everything. */
  boolean waits() {
    return !request.quiet().isZero();
  }

  Map<Integer, Course> own() {
    return own;
  }

  /** Whether it is told of a range by the course that all share. */
  boolean shares(int range) {
    return ranges.get(range) && !own.containsKey(range);
  }

  // Its ranges

  /** Reads a range by itself from now on. */
  void read(Course course) {
    own.put(course.range(), course);
    queue.add(course);
  }

  /**
   * Whether it was told all that was told to those who share the course of a range.
   *
   * @param shared null if there is none
   */
  boolean joins(Course mine, Course shared) {
    return waits()
        && shared != null
        && shared.isKnown()
        && !mine.at().isProvisional()
        && shared.at().start() == mine.at().start()
        && shared.at().number() <= mine.at().number();
  }

  /** Shares the course of a range from now on, at which it is, or further. */
  void share(Course mine, Place shared) {
    own.remove(mine.range());
    if (mine.at().number() > shared.number()) {
      ahead.put(mine.range(), mine.at());
    }
  }

  /** Whether it was told everything up to a place of the course that it shares. */
  boolean knows(int range, Place at) {
    Place mine = ahead.get(range);
    if (mine == null) {
      return false;
    }
    boolean isBeyond = mine.start() == at.start() && mine.number() >= at.number();
    if (!isBeyond) {
      ahead.remove(range);
    }
    return isBeyond;
  }

  void again(Course course) {
    queue.add(course);
  }

  /** Takes the next course to ask for; null if the reader has enough for now. */
  Course next() {
    if (queue.isEmpty()) {
      return null;
    }
    if (isOpen()) {
      boolean mayAsk = asked < (request.values() ? 1 : AT_ONCE) && !isFull() && !memory.isFull();
      return mayAsk ? queue.poll() : null;
    }
    // Nothing is taken from it yet, so those that have answered wait for the others.
    for (Iterator<Course> all = queue.iterator(); all.hasNext() && asked < AT_ONCE_TO_OPEN; ) {
      Course course = all.next();
      if (!course.isKnown()) {
        all.remove();
        return course;
      }
    }
    return null;
  }

  void asks(Ask ask) {
    asked++;
    memory.hold(ask.bytes(request.values()));
  }

  void isAnswered(Ask ask) {
    asked--;
    memory.release(ask.bytes(request.values()));
  }

  /** Gives back the memory of what waits for the client: that has it now, or is gone. */
  void close() {
    lines = new ArrayList<>();
    memory.release(bytes);
    bytes = 0;
  }

  void awaitsFirstAnswer() {
    unknown++;
  }

  void hasFirstAnswer() {
    unknown--;
  }

  /** Whether each range can be read. */
  boolean isOpen() {
    return unknown == 0;
  }

  /** Records that a range is read to its end. */
  void finished() {
    finished++;
  }

  void fail(Course.Trouble trouble, int range) {
    failure = failure == null ? new Failure(trouble, range) : failure;
  }

  /** Why it has to end; null while it need not. */
  Failure failure() {
    return failure;
  }

  // What it is told

  /**
   * Tells a change.
   *
   * @param shared course of a range that it shares
   */
  void tell(Changed change, long nowNanos, IntFunction<Course> shared) {
    if (needsCursor || changesSinceCursor >= CURSOR_CHANGES) {
      mark(nowNanos, shared);
    }
    lines.add(new Feed.Change(change));
    changesSinceCursor++;
    bytes += change.entry().bytes();
    memory.hold(change.entry().bytes());
    changedNanos = nowNanos;
    hasMoved = true;
  }

  /** Records that it has got on, whether there was a change for it or not. */
  void moved() {
    hasMoved = true;
  }

  /**
   * Records that a range is read from another owner, which may know less of some keys and tell of
   * them again. Who goes on with a cursor from before that would never hear that it was right.
   */
  void turned() {
    needsCursor = true;
  }

  boolean isFull() {
    return bytes >= MAX_BYTES || bytes > 0 && memory.isFull();
  }

  void opened(long nowNanos) {
    changedNanos = nowNanos;
  }

  private boolean isOver(long nowNanos, boolean isTroubled) {
    return waits()
        ? own.isEmpty() && !isTroubled && nowNanos - changedNanos >= request.quiet().toNanos()
        : finished == request.ranges().size();
  }

  /**
   * Takes what there is for the client.
   *
   * @param shared course of a range that it shares
   * @param isTroubled whether one of these cannot go on now, so that nobody knows if this is all
   * @return null if there is nothing now
   */
  Feed.News take(long nowNanos, IntFunction<Course> shared, boolean isTroubled) {
    boolean isLast = isOver(nowNanos, isTroubled);
    boolean isDue = hasMoved && nowNanos - cursorNanos >= CURSOR_NANOS;
    if (isLast || isDue || cursorNanos == 0) {
      mark(nowNanos, shared);
    }
    if (lines.isEmpty()) {
      return null;
    }
    List<Feed.Line> told = lines;
    close();
    return new Feed.News(told, isLast);
  }

  /** Time until there may be something for the client without any change. */
  long quietNanos(long nowNanos) {
    long untilCursor = hasMoved ? cursorNanos + CURSOR_NANOS - nowNanos : MOST_NANOS;
    long untilEnd =
        waits() && own.isEmpty() ? changedNanos + request.quiet().toNanos() - nowNanos : MOST_NANOS;
    return Math.max(LEAST_NANOS, Math.min(MOST_NANOS, Math.min(untilCursor, untilEnd)));
  }

  private void mark(long nowNanos, IntFunction<Course> shared) {
    List<Place> places = new ArrayList<>(request.ranges().size());
    for (int range : request.ranges()) {
      Course mine = own.get(range);
      places.add((mine == null ? shared.apply(range) : mine).at());
    }
    if (places.contains(Place.NOW)) {
      return; // for who goes on from there it would be a later time
    }
    lines.add(new Feed.Mark(new FeedCursor(request.strong(), request.part(), places)));
    cursorNanos = nowNanos;
    changesSinceCursor = 0;
    needsCursor = false;
    hasMoved = false;
  }
}
