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
 * Decides, for all readers of one bucket on this node, which owners to fetch changes from and which
 * readers receive them. It uses no actor and no clock. Not thread-safe.
 *
 * <p>A reader starts with its own {@link Course} for each range. When a fetcher reaches the end of
 * its range, the reader joins a shared fetcher on the same owner, so that each later change is
 * fetched once for all readers. A reader whose client is too slow returns to its own fetchers.
 *
 * <p>In an eventual bucket each owner numbers changes independently, so a fetcher stays with its
 * owner and waits for that owner's notifications. In a strong bucket only the leader responds, and
 * the leader may change at any time. A fetcher therefore tries the owners in order, and reacts to
 * notifications from any node.
 */
final class FollowedBucket {
  /** The reason why a fetch request failed. */
  enum Failure {
    /** The owner has not responded in time. */
    TIMEOUT,
    /** The owner cannot serve the range now. */
    UNAVAILABLE,
    /**
     * The owner has collected tombstones that come after the position. Another owner may still have
     * them.
     */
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
  private final Set<Course> failing = new LinkedHashSet<>(); // fetchers whose owners all failed
  private List<Ask> asks = new ArrayList<>();
  private Set<Reader> woken = new LinkedHashSet<>();

  /**
   * Creates the state for a bucket that has no readers yet.
   *
   * @param owners returns the reachable owners of a range, in order of preference
   * @param values whether the readers want values with their changes
   */
  FollowedBucket(IntFunction<List<NodeId>> owners, boolean strong, boolean values) {
    this.owners = owners;
    this.strong = strong;
    this.values = values;
  }

  // Inputs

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
      if (!reader.fetcher(range).isKnown()) {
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
    failing.removeIf(fetcher -> fetcher.reader() == reader);
  }

  boolean isUnused() {
    return readers.isEmpty();
  }

  Collection<Reader> readers() {
    return readers;
  }

  void answered(Ask fetch, Changes response, long nowNanos) {
    Course fetcher = fetch.fetcher();
    if (!fetcher.awaits(fetch)) {
      return;
    }
    failing.remove(fetcher);
    if (fetcher.reader() != null) {
      fetcher.reader().isAnswered(fetch);
    }
    if (turns(fetcher, response) && !response.changes().isEmpty()) {
      fetcher.turned();
      retry(fetcher, nowNanos);
    } else if (fetcher.isShared()) {
      answeredToAll(fetcher, response, nowNanos);
    } else if (readers.contains(fetcher.reader())) {
      answeredToOne(fetcher, response, nowNanos);
    }
  }

  /**
   * Returns whether a response uses a different numbering than the fetcher's position. Its owner
   * may then hold older versions of some keys.
   */
  private boolean turns(Course fetcher, Changes response) {
    return !strong && fetcher.turnsTo(response.at());
  }

  private void answeredToOne(Course fetcher, Changes response, long nowNanos) {
    Reader reader = fetcher.reader();
    if (!fetcher.isKnown()) {
      reader.hasFirstAnswer();
    }
    if (turns(fetcher, response)) {
      reader.turned();
    }
    response.changes().forEach(change -> reader.tell(change, nowNanos));
    // At the end of the range, the initial scan is complete and the position no longer tracks it.
    Place at = response.at();
    fetcher.moved(response.more() ? at : new Place(at.start(), at.number()));
    if (response.more()) {
      reader.moved();
      reader.again(fetcher);
    } else {
      atEnd(fetcher, nowNanos);
    }
    askFor(reader, nowNanos);
    woken.add(reader);
  }

  private void atEnd(Course mine, long nowNanos) {
    Reader reader = mine.reader();
    Course all =
        sharedIn(mine.range()).stream()
            .filter(fetcher -> fetcher.at().start() == mine.at().start())
            .findFirst()
            .orElse(null);
    if (!reader.waits()) {
      reader.finished();
    } else if (all == null) {
      all = share(mine.copyFor(null));
      reader.share(all);
      ask(all, nowNanos); // notifications were ignored while no shared fetcher existed
    } else if (all.at().number() <= mine.at().number()) {
      reader.share(all);
    } else {
      reader.moved();
      reader.again(mine); // the shared fetcher is further ahead, so keep catching up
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

  private void drop(Course fetcher) {
    fetcher.abandon();
    failing.remove(fetcher);
    if (fetcher.isShared()) {
      shared.get(fetcher.range()).remove(fetcher);
    }
  }

  private void answeredToAll(Course fetcher, Changes response, long nowNanos) {
    int range = fetcher.range();
    boolean isFirst = !fetcher.isKnown();
    Set<Reader> full = new LinkedHashSet<>();
    for (Changed change : response.changes()) {
      prefixes.each(
          change.key().name(),
          reader -> {
            if (reader.shares(fetcher) && !reader.knows(range, response.at())) {
              reader.tell(change, nowNanos);
              woken.add(reader);
              if (reader.isFull()) {
                full.add(reader);
              }
            }
          });
    }

    if (turns(fetcher, response)) {
      readers.stream().filter(reader -> reader.shares(fetcher)).forEach(Reader::turned);
    }
    fetcher.moved(response.at());
    if (isFirst) {
      readers.stream().filter(reader -> reader.shares(fetcher)).forEach(this::hasFirstAnswer);
    }
    full.forEach(this::fallBehind);
    if ((fetcher.isPending() || response.more()) && sharedIn(range).contains(fetcher)) {
      ask(fetcher, nowNanos);
    }
  }

  private void hasFirstAnswer(Reader reader) {
    reader.hasFirstAnswer();
    woken.add(reader);
  }

  /**
   * Moves a slow reader from the shared fetchers to its own, which start at the current positions.
   */
  private void fallBehind(Reader reader) {
    for (Course all : reader.shared()) {
      if (all.isKnown()) {
        reader.read(all.copyFor(reader));
        leave(all);
      }
    }
  }

  void refused(Ask fetch, Failure failure, long nowNanos) {
    Course fetcher = fetch.fetcher();
    if (!fetcher.awaits(fetch)) {
      return;
    }
    fetcher.refused(failure == Failure.FORGOTTEN);
    Reader reader = fetcher.reader();
    if (reader != null) {
      reader.isAnswered(fetch);
    }
    if (failure == Failure.ROLLED_BACK) {
      end(fetcher, Course.Trouble.EXPIRED);
      return;
    }
    if (reader != null && failure == Failure.TIMEOUT) {
      // Skip this node for the reader's other ranges too. The feed would not open in time if each
      // range waited for the same timeout.
      reader.own().values().stream()
          .filter(other -> !other.isKnown())
          .forEach(other -> other.skip(fetch.owner()));
    }
    retry(fetcher, nowNanos);
  }

  private void retry(Course fetcher, long nowNanos) {
    Reader reader = fetcher.reader();
    if (reader == null) {
      ask(fetcher, nowNanos);
    } else if (readers.contains(reader)) {
      reader.again(fetcher);
      askFor(reader, nowNanos);
    }
  }

  /**
   * Records a notification that a node may have new changes.
   *
   * @param ranges the affected ranges, or null for all ranges
   */
  void changed(NodeId node, BitSet ranges, long nowNanos) {
    List<Course> fetchers =
        ranges == null
            ? allShared()
            : ranges.stream().mapToObj(this::sharedIn).flatMap(List::stream).toList();
    for (Course all : fetchers) {
      if (strong || node.equals(all.owner())) {
        again(all, nowNanos);
      }
    }
  }

  /**
   * Records that a node has stopped sending notifications. Its fetchers fail over to other owners.
   */
  void gone(NodeId node, long nowNanos) {
    for (Course all : allShared()) {
      if (node.equals(all.owner())) {
        all.refused(false);
        ask(all, nowNanos);
      } else if (strong) {
        again(all, nowNanos); // the leader that responded last may have lost its majority
      }
    }
  }

  /**
   * Fails over each shared fetcher whose node is unreachable or no longer an owner, because such a
   * node sends no change notifications.
   *
   * @param now returns the currently reachable owners of a range
   */
  void look(IntFunction<List<NodeId>> now, long nowNanos) {
    for (Course all : allShared()) {
      if (!failing.contains(all) && !now.apply(all.range()).contains(all.owner())) {
        all.refused(false);
        ask(all, nowNanos);
      }
    }
  }

  /** Resumes fetching for readers that were waiting for memory. */
  void goOn(long nowNanos) {
    List.copyOf(readers).forEach(reader -> askFor(reader, nowNanos));
  }

  /** Retries the ranges in which all owners have failed. */
  void retry(long nowNanos) {
    List.copyOf(failing).stream().filter(Course::wake).forEach(fetcher -> retry(fetcher, nowNanos));
  }

  /**
   * Returns whether some range has no responding owner, so that {@link #retry} should be called
   * soon.
   */
  boolean hasFailed() {
    return !failing.isEmpty();
  }

  /** Fails the readers of any range that has had no responding owner for {@code limitNanos}. */
  void endAfter(long limitNanos, long nowNanos) {
    for (Course fetcher : List.copyOf(failing)) {
      if (fetcher.failingNanos(nowNanos) >= limitNanos) {
        end(fetcher, Course.Trouble.SILENCE);
      }
    }
  }

  // Outputs

  /** Returns and clears the fetch requests that are waiting to be sent. */
  List<Ask> asks() {
    List<Ask> now = asks;
    asks = new ArrayList<>();
    return now;
  }

  /** Returns and clears the set of readers that may have new lines, have opened or have failed. */
  Set<Reader> woken() {
    Set<Reader> now = woken;
    woken = new LinkedHashSet<>();
    return now;
  }

  /**
   * Returns one of the reader's ranges for which no owner has responded yet, or -1 if there is
   * none.
   */
  int unanswered(Reader reader) {
    return reader.request().ranges().stream()
        .filter(range -> !reader.fetcher(range).isKnown())
        .findFirst()
        .orElse(-1);
  }

  /** Removes and returns the lines buffered for a reader, or returns null if there are none. */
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

  private void ask(Course fetcher, long nowNanos) {
    Reader reader = fetcher.reader();
    NodeId owner = fetcher.choose(owners.apply(fetcher.range()), !strong);
    if (owner == null) {
      Course.Trouble trouble = fetcher.failed(nowNanos);
      failing.add(fetcher);
      if (trouble == Course.Trouble.EXPIRED) {
        end(fetcher, trouble);
      }
      return;
    }
    boolean isProbe = !strong && fetcher.isNewTo(owner) || values && !fetcher.isKnown();
    Ask fetch = new Ask(fetcher, owner, isProbe);
    fetcher.asks(fetch);
    asks.add(fetch);
    if (reader != null) {
      reader.asks(fetch);
    }
  }

  private void end(Course fetcher, Course.Trouble trouble) {
    for (Reader reader : fetcher.isShared() ? readers : List.of(fetcher.reader())) {
      if (reader.fetcher(fetcher.range()) == fetcher) {
        reader.fail(trouble, fetcher.range());
        woken.add(reader);
      }
    }
    drop(fetcher);
  }
}
