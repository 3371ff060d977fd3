package aitta.server.store.feed;

import aitta.core.feed.FeedCursors.FeedCursor;
import aitta.core.feed.Place;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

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

  private final Map<Integer, Course> own = new HashMap<>(); // of ranges that only it reads
  private final Map<Integer, Course> shared = new HashMap<>(); // of the other ranges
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

  /** Returns the reader's own or shared course of one of its ranges. */
  Course course(int range) {
    return own.getOrDefault(range, shared.get(range));
  }

  /** Returns the courses that it shares with other readers. */
  List<Course> shared() {
    return List.copyOf(shared.values());
  }

  boolean shares(Course course) {
    return shared.get(course.range()) == course;
  }

  // Its ranges

  /** Reads a range by itself from now on. */
  void read(Course course) {
    shared.remove(course.range());
    ahead.remove(course.range());
    own.put(course.range(), course);
    queue.add(course);
  }

  /** Follows a shared course from now on. The reader's own course must not be behind it. */
  void share(Course course) {
    Course mine = own.remove(course.range());
    if (mine != null && mine.at().number() > course.at().number()) {
      ahead.put(course.range(), mine.at());
    }
    shared.put(course.range(), course);
    course.addSharer();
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

  /** Adds a change to the lines for the client. */
  void tell(Changed change, long nowNanos) {
    if (needsCursor || changesSinceCursor >= CURSOR_CHANGES) {
      mark(nowNanos);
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
   * Takes the lines for the client.
   *
   * @param isTroubled whether a shared course is failing, so that there may be more changes
   * @return null if there are none
   */
  Feed.News take(long nowNanos, boolean isTroubled) {
    boolean isLast = isOver(nowNanos, isTroubled);
    boolean isDue = hasMoved && nowNanos - cursorNanos >= CURSOR_NANOS;
    if (isLast || isDue || cursorNanos == 0) {
      mark(nowNanos);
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

  private void mark(long nowNanos) {
    List<Place> places = new ArrayList<>(request.ranges().size());
    for (int range : request.ranges()) {
      places.add(course(range).at());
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
