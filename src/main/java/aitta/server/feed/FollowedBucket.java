package aitta.server.feed;

import aitta.core.feed.Place;
import aitta.core.model.NodeId;
import aitta.server.peer.RangeMessage.Changed;
import aitta.server.peer.RangeMessage.Changes;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;

/**
 * Changes of one bucket for all who follow it at this node: whom to ask for what, and who is told.
 * Knows no actor and no clock. For one thread.
 *
 * <p>A reader begins with courses of its own, one for each range. Where one of them is at the end
 * of the range, the reader shares the course of all who are there: what changes from then on is
 * read once, and told to those whose prefix fits. One whose client is too slow for that gets
 * courses of its own again, from there on.
 */
final class FollowedBucket {
  /** Times that a reader at the end asks again at once to meet the others there. */
  private static final int MAX_MISSES = 8;

  private final IntFunction<List<NodeId>> owners;
  private final boolean values;
  private final Set<Reader> readers = new HashSet<>();
  private final Prefixes prefixes = new Prefixes();
  private final Map<Integer, Course> shared = new HashMap<>(); // by range
  private final Set<Course> failing = new LinkedHashSet<>(); // no owner answers for them
  private List<Ask> asks = new ArrayList<>();
  private Set<Reader> woken = new LinkedHashSet<>();

  /**
   * @param owners owners of a range that can be reached, the best first
   * @param values whether its readers want values
   */
  FollowedBucket(IntFunction<List<NodeId>> owners, boolean values) {
    this.owners = owners;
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
      Course all = shared.get(range);
      if (!reader.waits() || !place.equals(Place.NOW)) {
        reader.awaitsFirstAnswer();
        reader.read(new Course(range, reader, place, null));
      } else if (all == null) {
        reader.awaitsFirstAnswer();
        ask(share(new Course(range, null, place, null)), nowNanos);
      } else if (!all.isKnown()) {
        reader.awaitsFirstAnswer();
      }
    }
    askFor(reader, nowNanos);
    woken.add(reader);
  }

  void close(Reader reader) {
    readers.remove(reader);
    prefixes.remove(reader);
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
    boolean isFirst = !course.isKnown();
    if (course.passesOver(answer.at())) {
      if (isFirst) {
        hasFirstAnswer(course.reader()); // its feed opens, though another owner may be slow
      }
      course.turned();
      retry(course, nowNanos);
    } else if (course.turnsTo(answer.at()) && !answer.changes().isEmpty()) {
      course.turned();
      retry(course, nowNanos);
    } else if (course.reader() == null) {
      answeredToAll(course, answer, nowNanos);
    } else if (readers.contains(course.reader())) {
      answeredToOne(course, answer, nowNanos);
    }
  }

  private void answeredToOne(Course course, Changes answer, long nowNanos) {
    Reader reader = course.reader();
    if (!course.isKnown()) {
      reader.hasFirstAnswer();
    }
    if (course.turnsTo(answer.at())) {
      reader.turned();
    }
    answer.changes().forEach(change -> reader.tell(change, nowNanos, shared::get));
    // A first read is over at the end of the range.
    Place at = answer.at();
    course.moved(answer.more() ? at : new Place(at.start(), at.number()));
    if (reader.joins(course, shared.get(course.range()))) {
      reader.share(course, shared.get(course.range()).at());
    } else if (answer.more()) {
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
    Course all = shared.get(mine.range());
    if (!reader.waits()) {
      reader.finished();
    } else if (all == null) {
      all = share(new Course(mine.range(), null, mine.at(), mine.owner()));
      all.moved(mine.at());
      reader.share(mine, all.at());
      again(all, nowNanos); // nobody has told of changes while there was no such course
    } else {
      all.followers().add(mine); // both are asked again, of the same owner
      again(all, nowNanos);
    }
  }

  private Course share(Course all) {
    shared.put(all.range(), all);
    return all;
  }

  private void answeredToAll(Course course, Changes answer, long nowNanos) {
    int range = course.range();
    boolean isFirst = !course.isKnown();
    Set<Reader> full = new HashSet<>();
    for (Changed change : answer.changes()) {
      prefixes.each(
          change.key().name(),
          reader -> {
            if (reader.shares(range) && !reader.knows(range, answer.at())) {
              reader.tell(change, nowNanos, shared::get);
              woken.add(reader);
              if (reader.isFull()) {
                full.add(reader);
              }
            }
          });
    }
    boolean isPending = course.isPending() || answer.more();
    if (course.turnsTo(answer.at())) {
      readers.stream().filter(reader -> reader.shares(range)).forEach(Reader::turned);
    }
    course.moved(answer.at());
    if (isFirst) {
      readers.stream().filter(reader -> reader.shares(range)).forEach(this::hasFirstAnswer);
    }
    full.forEach(this::fallBehind);
    List<Course> followers = List.copyOf(course.followers());
    course.followers().clear();
    for (Course mine : followers) {
      follow(mine, course, nowNanos);
    }
    if (isPending) {
      ask(course, nowNanos);
    }
  }

  private void hasFirstAnswer(Reader reader) {
    reader.hasFirstAnswer();
    woken.add(reader);
  }

  private void follow(Course mine, Course all, long nowNanos) {
    Reader reader = mine.reader();
    if (!readers.contains(reader)) {
      return;
    }
    if (reader.joins(mine, all)) {
      reader.share(mine, all.at());
      woken.add(reader);
    } else if (mine.missed() > MAX_MISSES) {
      mine.failed(nowNanos);
      failing.add(mine);
    } else {
      reader.again(mine);
      askFor(reader, nowNanos);
    }
  }

  /** Lets a reader go on by itself from where it is. */
  private void fallBehind(Reader reader) {
    for (int range : reader.request().ranges()) {
      Course all = shared.get(range);
      if (reader.shares(range) && all.isKnown()) {
        Course mine = new Course(range, reader, all.at(), all.owner());
        mine.moved(all.at());
        reader.read(mine);
      }
    }
  }

  /**
   * Records that an owner has not answered, or has refused.
   *
   * @param isForgotten whether it has forgotten what the reader has missed
   */
  void refused(Ask ask, boolean isForgotten, long nowNanos) {
    Course course = ask.course();
    if (!course.awaits(ask)) {
      return;
    }
    course.refused(isForgotten);
    if (course.reader() != null) {
      course.reader().isAnswered(ask);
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
   * Records that something may have changed at an owner.
   *
   * @param ranges null for all
   */
  void changed(NodeId owner, BitSet ranges, long nowNanos) {
    for (Course all : shared.values()) {
      if (owner.equals(all.owner()) && (ranges == null || ranges.get(all.range()))) {
        again(all, nowNanos);
      }
    }
  }

  /** Records that a node tells nothing any more: others are asked in its place. */
  void gone(NodeId owner, long nowNanos) {
    for (Course all : List.copyOf(shared.values())) {
      if (owner.equals(all.owner())) {
        all.refused(false);
        ask(all, nowNanos);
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
    for (Course all : List.copyOf(shared.values())) {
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
        end(course, Course.Trouble.SILENCE, nowNanos);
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
        .filter(range -> !reader.own().getOrDefault(range, shared.get(range)).isKnown())
        .findFirst()
        .orElse(-1);
  }

  /** Takes what there is for a reader; null if there is nothing now. */
  Feed.News take(Reader reader, long nowNanos) {
    boolean isTroubled = failing.stream().anyMatch(course -> reader.shares(course.range()));
    Feed.News news = reader.take(nowNanos, shared::get, isTroubled);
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
    Course all = reader == null ? null : shared.get(course.range());
    NodeId owner = course.choose(owners.apply(course.range()), all == null ? null : all.owner());
    if (owner == null) {
      Course.Trouble trouble = course.failed(nowNanos);
      failing.add(course);
      if (trouble == Course.Trouble.FORGOTTEN) {
        end(course, trouble, nowNanos);
      }
      return;
    }
    boolean isTrial = course.isNewTo(owner) || values && !course.isKnown();
    Ask ask = new Ask(course, owner, isTrial);
    course.asks(ask);
    asks.add(ask);
    if (reader != null) {
      reader.asks(ask);
    }
  }

  private void end(Course course, Course.Trouble trouble, long nowNanos) {
    Collection<Reader> ended = course.reader() == null ? readers : List.of(course.reader());
    for (Reader reader : ended) {
      if (course.reader() == reader || reader.shares(course.range())) {
        reader.fail(trouble, course.range());
        woken.add(reader);
      }
    }
    failing.remove(course);
    if (course.reader() == null) {
      shared.remove(course.range());
      course.followers().stream()
          .filter(mine -> readers.contains(mine.reader()))
          .forEach(mine -> atEnd(mine, nowNanos));
    }
  }
}
