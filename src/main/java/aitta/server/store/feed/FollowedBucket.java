package aitta.server.store.feed;

import aitta.core.feed.Place;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import aitta.server.cluster.peer.message.RangeMessage.Changes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Decides, for all readers of one bucket at this node, which owners to request changes from and
 * which readers receive them. It uses no actor and no clock, and runs on one thread.
 *
 * <p>A reader begins with its own {@link Course} for each range. When a course reaches the end of
 * its range, the reader joins a shared course that reads the same owner, so that each later change
 * is fetched once for all of them. A reader whose client is too slow gets its own courses back.
 *
 * <p>In an eventual bucket each owner has its own numbering, so a course stays with its owner and
 * waits for that owner's signals. In a strong bucket only the leader responds, and it may change at
 * any time. A course therefore tries the owners in their order, and a signal of any node counts.
 */
final class FollowedBucket {
  /** How a request for changes has failed. */
  enum Failure {
    /** The owner has not responded in time. */
    TIMEOUT,
    /** The owner cannot serve the range now. */
    UNAVAILABLE,
    /** The owner has forgotten deletes after the position. Another owner may still have them. */
    FORGOTTEN,
    /** The position is from a history that was rolled back. */
    ROLLED_BACK
  }

  private final IntFunction<List<NodeId>> owners;
  private final boolean strong;
  private final boolean values;
  private final Set<Reader> readers = new LinkedHashSet<>();
  private final Prefixes prefixes = new Prefixes();
  private final Map<Integer, List<Course>> shared = new HashMap<>(); // by range
  private final Set<Course> failing = new LinkedHashSet<>(); // no owner answers for them
  private List<Ask> asks = new ArrayList<>();
  private Set<Reader> woken = new LinkedHashSet<>();

  /**
   * @param owners owners of a range that can be reached, the best first
   * @param values whether its readers want values
   */
  FollowedBucket(IntFunction<List<NodeId>> owners, boolean strong, boolean values) {
    this.owners = owners;
    this.strong = strong;
    this.values = values;
  }

  // Facts

  void open(Reader reader, long nowNanos) {
    readers.add(reader);
    prefixes.add(reader);
    reader.opened(nowNanos);
    for (int i = 0; i < reader.request().ranges().size(); i++) {
      int range = reader.request().ranges().get(i);
      Place place = reader.request().places().get(i);
      if (reader.waits() && place.equals(Place.NOW)) {
        joinAny(reader, range, nowNanos);
      } else {
        reader.read(new Course(range, reader, place));
      }
      if (!reader.course(range).isKnown()) {
        reader.awaitsFirstAnswer();
      }
    }
    askFor(reader, nowNanos);
    woken.add(reader);
  }

  private void joinAny(Reader reader, int range, long nowNanos) {
    if (sharedIn(range).isEmpty()) {
      ask(share(new Course(range, null, Place.NOW)), nowNanos);
    }
    reader.share(sharedIn(range).get(0));
  }

  void close(Reader reader) {
    readers.remove(reader);
    prefixes.remove(reader);
    reader.shared().forEach(this::leave);
    reader.close();
    failing.removeIf(course -> course.reader() == reader);
  }

  boolean isUnused() {
    return readers.isEmpty();
  }

  Collection<Reader> readers() {
    return readers;
  }

  void answered(Ask ask, Changes answer, long nowNanos) {
    Course course = ask.course();
    if (!course.awaits(ask)) {
      return;
    }
    failing.remove(course);
    if (course.reader() != null) {
      course.reader().isAnswered(ask);
    }
    if (turns(course, answer) && !answer.changes().isEmpty()) {
      course.turned();
      retry(course, nowNanos);
    } else if (course.isShared()) {
      answeredToAll(course, answer, nowNanos);
    } else if (readers.contains(course.reader())) {
      answeredToOne(course, answer, nowNanos);
    }
  }

  /** Whether a response comes from another numbering, which may have older states of some keys. */
  private boolean turns(Course course, Changes answer) {
    return !strong && course.turnsTo(answer.at());
  }

  private void answeredToOne(Course course, Changes answer, long nowNanos) {
    Reader reader = course.reader();
    if (!course.isKnown()) {
      reader.hasFirstAnswer();
    }
    if (turns(course, answer)) {
      reader.turned();
    }
    answer.changes().forEach(change -> reader.tell(change, nowNanos));
    // A first read is over at the end of the range.
    Place at = answer.at();
    course.moved(answer.more() ? at : new Place(at.start(), at.number()));
    if (answer.more()) {
      reader.moved();
      reader.again(course);
    } else {
      atEnd(course, nowNanos);
    }
    askFor(reader, nowNanos);
    woken.add(reader);
  }

  private void atEnd(Course mine, long nowNanos) {
    Reader reader = mine.reader();
    Course all =
        sharedIn(mine.range()).stream()
            .filter(course -> course.at().start() == mine.at().start())
            .findFirst()
            .orElse(null);
    if (!reader.waits()) {
      reader.finished();
    } else if (all == null) {
      all = share(mine.copyFor(null));
      reader.share(all);
      ask(all, nowNanos); // signals were ignored while there was no such course
    } else if (all.at().number() <= mine.at().number()) {
      reader.share(all);
    } else {
      reader.moved();
      reader.again(mine); // a later response to the shared course has overtaken this one
    }
  }

  private List<Course> sharedIn(int range) {
    return shared.getOrDefault(range, List.of());
  }

  private List<Course> allShared() {
    return shared.values().stream().flatMap(List::stream).toList();
  }

  private Course share(Course all) {
    shared.computeIfAbsent(all.range(), range -> new ArrayList<>()).add(all);
    return all;
  }

  private void leave(Course all) {
    if (all.removeSharer()) {
      drop(all);
    }
  }

  private void drop(Course course) {
    course.abandon();
    failing.remove(course);
    if (course.isShared()) {
      shared.get(course.range()).remove(course);
    }
  }

  private void answeredToAll(Course course, Changes answer, long nowNanos) {
    int range = course.range();
    boolean isFirst = !course.isKnown();
    Set<Reader> full = new LinkedHashSet<>();
    for (Changed change : answer.changes()) {
      prefixes.each(
          change.key().name(),
          reader -> {
            if (reader.shares(course) && !reader.knows(range, answer.at())) {
              reader.tell(change, nowNanos);
              woken.add(reader);
              if (reader.isFull()) {
                full.add(reader);
              }
            }
          });
    }

    if (turns(course, answer)) {
      readers.stream().filter(reader -> reader.shares(course)).forEach(Reader::turned);
    }
    course.moved(answer.at());
    if (isFirst) {
      readers.stream().filter(reader -> reader.shares(course)).forEach(this::hasFirstAnswer);
    }
    full.forEach(this::fallBehind);
    if ((course.isPending() || answer.more()) && sharedIn(range).contains(course)) {
      ask(course, nowNanos);
    }
  }

  private void hasFirstAnswer(Reader reader) {
    reader.hasFirstAnswer();
    woken.add(reader);
  }

  /** Gives a reader its own courses, from where it is. */
  private void fallBehind(Reader reader) {
    for (Course all : reader.shared()) {
      if (all.isKnown()) {
        reader.read(all.copyFor(reader));
        leave(all);
      }
    }
  }

  void refused(Ask ask, Failure failure, long nowNanos) {
    Course course = ask.course();
    if (!course.awaits(ask)) {
      return;
    }
    course.refused(failure == Failure.FORGOTTEN);
    Reader reader = course.reader();
    if (reader != null) {
      reader.isAnswered(ask);
    }
    if (failure == Failure.ROLLED_BACK) {
      end(course, Course.Trouble.EXPIRED);
      return;
    }
    if (reader != null && failure == Failure.TIMEOUT) {
      // The feed would not open in time if each of its ranges waited for the same node.
      reader.own().values().stream()
          .filter(other -> !other.isKnown())
          .forEach(other -> other.skip(ask.owner()));
    }
    retry(course, nowNanos);
  }

  private void retry(Course course, long nowNanos) {
    Reader reader = course.reader();
    if (reader == null) {
      ask(course, nowNanos);
    } else if (readers.contains(reader)) {
      reader.again(course);
      askFor(reader, nowNanos);
    }
  }

  /**
   * Records that something may have changed at a node.
   *
   * @param ranges null for all
   */
  void changed(NodeId node, BitSet ranges, long nowNanos) {
    List<Course> courses =
        ranges == null
            ? allShared()
            : ranges.stream().mapToObj(this::sharedIn).flatMap(List::stream).toList();
    for (Course all : courses) {
      if (strong || node.equals(all.owner())) {
        again(all, nowNanos);
      }
    }
  }

  /** Records that a node has stopped sending signals. Its courses fail over to other owners. */
  void gone(NodeId node, long nowNanos) {
    for (Course all : allShared()) {
      if (node.equals(all.owner())) {
        all.refused(false);
        ask(all, nowNanos);
      } else if (strong) {
        again(all, nowNanos); // the owner that responded last may have lost its majority
      }
    }
  }

  /**
   * Asks others in place of nodes that are no owners any more, or out of reach: those tell nothing
   * of what changes.
   *
   * @param now owners that can be reached, of each range
   */
  void look(IntFunction<List<NodeId>> now, long nowNanos) {
    for (Course all : allShared()) {
      if (!failing.contains(all) && !now.apply(all.range()).contains(all.owner())) {
        all.refused(false);
        ask(all, nowNanos);
      }
    }
  }

  /** Lets readers ask that had to wait for memory. */
  void goOn(long nowNanos) {
    List.copyOf(readers).forEach(reader -> askFor(reader, nowNanos));
  }

  /** Asks again for ranges of which no owner has answered. */
  void retry(long nowNanos) {
    List.copyOf(failing).stream().filter(Course::wake).forEach(course -> retry(course, nowNanos));
  }

  /** Whether {@link #retry} is to be called soon. */
  boolean hasFailed() {
    return !failing.isEmpty();
  }

  /** Ends readers whose ranges have had no answer for this time. */
  void endAfter(long limitNanos, long nowNanos) {
    for (Course course : List.copyOf(failing)) {
      if (course.failingNanos(nowNanos) >= limitNanos) {
        end(course, Course.Trouble.SILENCE);
      }
    }
  }

  // Effects

  /** Questions to send now. Each is returned once. */
  List<Ask> asks() {
    List<Ask> now = asks;
    asks = new ArrayList<>();
    return now;
  }

  /** Readers for which there may be something. Each is returned once for a fact. */
  Set<Reader> woken() {
    Set<Reader> now = woken;
    woken = new LinkedHashSet<>();
    return now;
  }

  /** Range of which no owner has answered a reader yet; -1 for none. */
  int unanswered(Reader reader) {
    return reader.request().ranges().stream()
        .filter(range -> !reader.course(range).isKnown())
        .findFirst()
        .orElse(-1);
  }

  /** Takes what there is for a reader; null if there is nothing now. */
  Feed.News take(Reader reader, long nowNanos) {
    boolean isTroubled = failing.stream().anyMatch(reader::shares);
    Feed.News news = reader.take(nowNanos, isTroubled);
    if (news != null) {
      askFor(reader, nowNanos);
    }
    return news;
  }

  private void again(Course all, long nowNanos) {
    if (all.isAsked()) {
      all.again();
    } else {
      ask(all, nowNanos);
    }
  }

  private void askFor(Reader reader, long nowNanos) {
    for (Course next = reader.next(); next != null; next = reader.next()) {
      ask(next, nowNanos);
    }
  }

  private void ask(Course course, long nowNanos) {
    Reader reader = course.reader();
    NodeId owner = course.choose(owners.apply(course.range()), !strong);
    if (owner == null) {
      Course.Trouble trouble = course.failed(nowNanos);
      failing.add(course);
      if (trouble == Course.Trouble.EXPIRED) {
        end(course, trouble);
      }
      return;
    }
    boolean isTrial = !strong && course.isNewTo(owner) || values && !course.isKnown();
    Ask ask = new Ask(course, owner, isTrial);
    course.asks(ask);
    asks.add(ask);
    if (reader != null) {
      reader.asks(ask);
    }
  }

  private void end(Course course, Course.Trouble trouble) {
    for (Reader reader : course.isShared() ? readers : List.of(course.reader())) {
      if (reader.course(course.range()) == course) {
        reader.fail(trouble, course.range());
        woken.add(reader);
      }
    }
    drop(course);
  }
}
