package aitta.server.store.feed;

import aitta.core.feed.FeedPosition;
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
import java.util.Objects;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides, for all clients of this node that follow one bucket, which owners to fetch changes from
 * and which clients receive them. Each client is represented by a {@link BucketReader}. This class
 * uses no actor and no clock. Not thread-safe.
 *
 * <p>A reader starts with its own {@link RangeFetcher} for each range. When that fetcher has
 * fetched the range's latest change, the reader switches to a shared fetcher for the same owner, so
 * that each later change is fetched once for all readers. A reader whose client is too slow returns
 * to its own fetchers.
 *
 * <p>In an eventual bucket each owner numbers changes independently, so a fetcher stays with one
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
     * The owner has garbage-collected tombstones that the client has not received. Another owner
     * may still have them.
     */
    FORGOTTEN,
    /**
     * The client has received changes that no longer exist, because the owner's data was rolled
     * back.
     */
    ROLLED_BACK
  }

  private final IntFunction<List<NodeId>> owners;
  private final boolean strong;
  private final boolean values;
  private final Set<BucketReader> readers = new LinkedHashSet<>();
  private final PrefixIndex prefixes = new PrefixIndex();
  private final Map<Integer, List<RangeFetcher>> shared = new HashMap<>(); // by range
  private final Set<RangeFetcher> failing =
      new LinkedHashSet<>(); // fetchers whose owners all failed
  private List<FetchRequest> drainRequests = new ArrayList<>();
  private Set<BucketReader> drainReadyReaders = new LinkedHashSet<>();

  /**
   * Creates the state for a bucket that no client follows yet.
   *
   * @param owners returns the reachable owners of a range, in order of preference
   * @param values whether the clients want values with their changes
   */
  FollowedBucket(IntFunction<List<NodeId>> owners, boolean strong, boolean values) {
    this.owners = owners;
    this.strong = strong;
    this.values = values;
  }

  // Inputs

  void open(BucketReader reader, long nowNanos) {
    readers.add(reader);
    prefixes.add(reader);
    reader.opened(nowNanos);
    for (int i = 0; i < reader.request().ranges().size(); i++) {
      int range = reader.request().ranges().get(i);
      FeedPosition startPosition = reader.request().places().get(i);
      if (reader.waits() && startPosition.equals(FeedPosition.NOW)) {
        joinAny(reader, range, nowNanos);
      } else {
        reader.read(new RangeFetcher(range, reader, startPosition));
      }
      if (!Objects.requireNonNull(reader.fetcher(range)).isEstablished()) {
        reader.awaitsFirstAnswer();
      }
    }
    sendFetchesFor(reader, nowNanos);
    drainReadyReaders.add(reader);
  }

  private void joinAny(BucketReader reader, int range, long nowNanos) {
    if (sharedIn(range).isEmpty()) {
      sendFetch(share(new RangeFetcher(range, null, FeedPosition.NOW)), nowNanos);
    }
    reader.share(sharedIn(range).get(0));
  }

  void close(BucketReader reader) {
    readers.remove(reader);
    prefixes.remove(reader);
    reader.shared().forEach(this::leave);
    reader.close();
    failing.removeIf(fetcher -> fetcher.reader() == reader);
  }

  boolean isUnused() {
    return readers.isEmpty();
  }

  Collection<BucketReader> readers() {
    return readers;
  }

  void onResponse(FetchRequest fetch, Changes response, long nowNanos) {
    RangeFetcher fetcher = fetch.fetcher();
    if (!fetcher.awaits(fetch)) {
      return;
    }
    failing.remove(fetcher);
    if (fetcher.reader() != null) {
      fetcher.reader().onRequestCompleted(fetch);
    }
    if (switchesNumbering(fetcher, response) && !response.changes().isEmpty()) {
      fetcher.onNumberingSwitched();
      retry(fetcher, nowNanos);
    } else if (fetcher.isShared()) {
      onSharedResponse(fetcher, response, nowNanos);
    } else if (readers.contains(fetcher.reader())) {
      onOwnResponse(fetcher, response, nowNanos);
    }
  }

  /**
   * Returns whether the change numbers in a response are unrelated to those that the fetcher has
   * seen, because the owner has changed or restarted. The responding owner may then hold older
   * versions of some keys.
   */
  private boolean switchesNumbering(RangeFetcher fetcher, Changes response) {
    return !strong && fetcher.switchesNumbering(response.at());
  }

  private void onOwnResponse(RangeFetcher fetcher, Changes response, long nowNanos) {
    BucketReader reader = Objects.requireNonNull(fetcher.reader());
    if (!fetcher.isEstablished()) {
      reader.hasFirstAnswer();
    }
    if (switchesNumbering(fetcher, response)) {
      reader.onNumberingSwitched();
    }
    response.changes().forEach(change -> reader.deliver(change, nowNanos));
    // Once the latest change of the range has been read, drop the fields of the position that only
    // track an initial scan.
    FeedPosition at = response.at();
    fetcher.advanceTo(response.more() ? at : new FeedPosition(at.start(), at.number()));
    if (response.more()) {
      reader.moved();
      reader.enqueue(fetcher);
    } else {
      atEnd(fetcher, nowNanos);
    }
    sendFetchesFor(reader, nowNanos);
    drainReadyReaders.add(reader);
  }

  private void atEnd(RangeFetcher mine, long nowNanos) {
    BucketReader reader = Objects.requireNonNull(mine.reader());
    RangeFetcher all =
        sharedIn(mine.range()).stream()
            .filter(fetcher -> fetcher.position().start() == mine.position().start())
            .findFirst()
            .orElse(null);
    if (!reader.waits()) {
      reader.finished();
    } else if (all == null) {
      all = share(mine.copyFor(null));
      reader.share(all);
      // Fetch immediately, because change notifications were ignored while no shared fetcher
      // existed.
      sendFetch(all, nowNanos);
    } else if (all.position().number() <= mine.position().number()) {
      reader.share(all);
    } else {
      reader.moved();
      reader.enqueue(mine); // the shared fetcher is further ahead, so keep catching up
    }
  }

  private List<RangeFetcher> sharedIn(int range) {
    return shared.getOrDefault(range, List.of());
  }

  private List<RangeFetcher> allShared() {
    return shared.values().stream().flatMap(List::stream).toList();
  }

  private RangeFetcher share(RangeFetcher all) {
    shared.computeIfAbsent(all.range(), range -> new ArrayList<>()).add(all);
    return all;
  }

  private void leave(RangeFetcher all) {
    if (all.removeSharer()) {
      drop(all);
    }
  }

  private void drop(RangeFetcher fetcher) {
    fetcher.abandon();
    failing.remove(fetcher);
    if (fetcher.isShared()) {
      Objects.requireNonNull(shared.get(fetcher.range())).remove(fetcher);
    }
  }

  private void onSharedResponse(RangeFetcher fetcher, Changes response, long nowNanos) {
    int range = fetcher.range();
    boolean isFirst = !fetcher.isEstablished();
    Set<BucketReader> full = new LinkedHashSet<>();
    for (Changed change : response.changes()) {
      prefixes.each(
          change.key().name(),
          reader -> {
            if (reader.shares(fetcher) && !reader.hasReceivedUpTo(range, response.at())) {
              reader.deliver(change, nowNanos);
              drainReadyReaders.add(reader);
              if (reader.isFull()) {
                full.add(reader);
              }
            }
          });
    }

    if (switchesNumbering(fetcher, response)) {
      readers.stream()
          .filter(reader -> reader.shares(fetcher))
          .forEach(BucketReader::onNumberingSwitched);
    }
    fetcher.advanceTo(response.at());
    if (isFirst) {
      readers.stream().filter(reader -> reader.shares(fetcher)).forEach(this::hasFirstAnswer);
    }
    full.forEach(this::fallBehind);
    if ((fetcher.isPending() || response.more()) && sharedIn(range).contains(fetcher)) {
      sendFetch(fetcher, nowNanos);
    }
  }

  private void hasFirstAnswer(BucketReader reader) {
    reader.hasFirstAnswer();
    drainReadyReaders.add(reader);
  }

  /**
   * Gives a slow client its own fetchers, so that it no longer depends on the shared ones. Each new
   * fetcher continues where the shared fetcher is now.
   */
  private void fallBehind(BucketReader reader) {
    for (RangeFetcher all : reader.shared()) {
      if (all.isEstablished()) {
        reader.read(all.copyFor(reader));
        leave(all);
      }
    }
  }

  void onFailure(FetchRequest fetch, Failure failure, long nowNanos) {
    RangeFetcher fetcher = fetch.fetcher();
    if (!fetcher.awaits(fetch)) {
      return;
    }
    fetcher.refused(failure == Failure.FORGOTTEN);
    BucketReader reader = fetcher.reader();
    if (reader != null) {
      reader.onRequestCompleted(fetch);
    }
    if (failure == Failure.ROLLED_BACK) {
      end(fetcher, FeedOutcome.Expired.INSTANCE);
      return;
    }
    if (reader != null && failure == Failure.TIMEOUT) {
      // Skip this node for the client's other ranges too. The feed would not open in time if each
      // range waited for the same timeout.
      reader.own().values().stream()
          .filter(other -> !other.isEstablished())
          .forEach(other -> other.skip(fetch.owner()));
    }
    retry(fetcher, nowNanos);
  }

  private void retry(RangeFetcher fetcher, long nowNanos) {
    BucketReader reader = fetcher.reader();
    if (reader == null) {
      sendFetch(fetcher, nowNanos);
    } else if (readers.contains(reader)) {
      reader.enqueue(fetcher);
      sendFetchesFor(reader, nowNanos);
    }
  }

  /**
   * Records a notification that a node may have new changes.
   *
   * @param ranges the affected ranges, or null for all ranges
   */
  void changed(NodeId node, @Nullable BitSet ranges, long nowNanos) {
    List<RangeFetcher> fetchers =
        ranges == null
            ? allShared()
            : ranges.stream().mapToObj(this::sharedIn).flatMap(List::stream).toList();
    for (RangeFetcher all : fetchers) {
      if (strong || node.equals(all.owner())) {
        again(all, nowNanos);
      }
    }
  }

  /**
   * Records that a node has stopped sending change notifications. The ranges that were read from
   * that node fail over to other owners.
   */
  void onNodeLost(NodeId node, long nowNanos) {
    for (RangeFetcher all : allShared()) {
      if (node.equals(all.owner())) {
        all.refused(false);
        sendFetch(all, nowNanos);
      } else if (strong) {
        again(all, nowNanos); // the leader that responded last may have lost its majority
      }
    }
  }

  /**
   * Fails over each shared fetcher that reads from a node that is unreachable or no longer an
   * owner, because such a node sends no change notifications.
   *
   * @param now returns the currently reachable owners of a range
   */
  void checkOwners(IntFunction<List<NodeId>> now, long nowNanos) {
    for (RangeFetcher all : allShared()) {
      if (!failing.contains(all) && !now.apply(all.range()).contains(all.owner())) {
        all.refused(false);
        sendFetch(all, nowNanos);
      }
    }
  }

  /** Resumes fetching for the clients that were paused because the memory budget was used up. */
  void resume(long nowNanos) {
    List.copyOf(readers).forEach(reader -> sendFetchesFor(reader, nowNanos));
  }

  /** Retries the ranges in which all owners have failed. */
  void retry(long nowNanos) {
    List.copyOf(failing).stream()
        .filter(RangeFetcher::endBackoff)
        .forEach(fetcher -> retry(fetcher, nowNanos));
  }

  /**
   * Returns whether some range has no responding owner, so that {@link #retry} should be called
   * soon.
   */
  boolean hasFailed() {
    return !failing.isEmpty();
  }

  /**
   * Fails the feeds that follow a range for which no owner has responded for {@code limitNanos}.
   */
  void failStalledReaders(long limitNanos, long nowNanos) {
    for (RangeFetcher fetcher : List.copyOf(failing)) {
      if (fetcher.failingNanos(nowNanos) >= limitNanos) {
        String why = "no owner of range " + fetcher.range() + " is responding; try again";
        end(fetcher, new FeedOutcome.Incomplete(why));
      }
    }
  }

  // Outputs

  /** Returns and clears the fetch requests that are waiting to be sent. */
  List<FetchRequest> drainRequests() {
    List<FetchRequest> now = drainRequests;
    drainRequests = new ArrayList<>();
    return now;
  }

  /**
   * Returns and clears the set of clients that need attention, because their feeds may have new
   * lines, have opened or have failed.
   */
  Set<BucketReader> drainReadyReaders() {
    Set<BucketReader> now = drainReadyReaders;
    drainReadyReaders = new LinkedHashSet<>();
    return now;
  }

  /**
   * Returns a range of the client's feed for which no owner has responded yet, or -1 if there is
   * none.
   */
  int unanswered(BucketReader reader) {
    return reader.request().ranges().stream()
        .filter(range -> !Objects.requireNonNull(reader.fetcher(range)).isEstablished())
        .findFirst()
        .orElse(-1);
  }

  /** Removes and returns the lines buffered for a client, or returns null if there are none. */
  Feed.@Nullable Batch take(BucketReader reader, long nowNanos) {
    boolean isFetchFailing = failing.stream().anyMatch(reader::shares);
    Feed.Batch batch = reader.take(nowNanos, isFetchFailing);
    if (batch != null) {
      sendFetchesFor(reader, nowNanos);
    }
    return batch;
  }

  private void again(RangeFetcher all, long nowNanos) {
    if (all.hasRequestInFlight()) {
      all.fetchAgainAfterResponse();
    } else {
      sendFetch(all, nowNanos);
    }
  }

  private void sendFetchesFor(BucketReader reader, long nowNanos) {
    for (RangeFetcher next = reader.next(); next != null; next = reader.next()) {
      sendFetch(next, nowNanos);
    }
  }

  private void sendFetch(RangeFetcher fetcher, long nowNanos) {
    BucketReader reader = fetcher.reader();
    NodeId owner = fetcher.choose(owners.apply(fetcher.range()), !strong);
    if (owner == null) {
      failing.add(fetcher);
      if (fetcher.failed(nowNanos)) {
        end(fetcher, FeedOutcome.Expired.INSTANCE);
      }
      return;
    }
    boolean isProbe =
        !strong && fetcher.needsTranslationBy(owner) || values && !fetcher.isEstablished();
    FetchRequest fetch = new FetchRequest(fetcher, owner, isProbe);
    fetcher.onRequestSent(fetch);
    drainRequests.add(fetch);
    if (reader != null) {
      reader.onRequestSent(fetch);
    }
  }

  private void end(RangeFetcher fetcher, FeedOutcome outcome) {
    for (BucketReader reader : fetcher.isShared() ? readers : List.of(fetcher.reader())) {
      if (reader.fetcher(fetcher.range()) == fetcher) {
        reader.fail(outcome);
        drainReadyReaders.add(reader);
      }
    }
    drop(fetcher);
  }
}
