package aitta.server.store.feed;

import aitta.core.feed.FeedPosition;
import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks how far the changes of one range have been fetched, and from which owner. A fetcher either
 * belongs to one reader or is shared by all readers that have caught up. Not thread-safe.
 */
final class RangeFetcher {
  /** The reason why a fetcher cannot continue. */
  enum StopReason {
    /** No owner responds. */
    SILENCE,
    /** No owner can resume from the position without missing a change. */
    EXPIRED
  }

  private final int range;
  private final BucketReader reader;
  private final Set<NodeId> tried = new HashSet<>(); // owners that failed since the last response
  private FeedPosition position;
  private NodeId owner; // recipient of the last request; null before the first request
  private int sharers;
  private boolean isEstablished;
  private boolean isPositionFromOwner; // whether that owner issued the current position
  private boolean isExpired;
  private FetchRequest inFlight; // the request in flight, or null
  private boolean isPending; // whether to send another request after the response
  private long failingNanos; // when all owners began to fail; 0 while an owner responds
  private boolean isBackingOff; // whether it is backing off before it retries all owners

  /**
   * Creates a fetcher that starts at the given position.
   *
   * @param reader the reader that owns the fetcher, or null for a shared fetcher
   */
  RangeFetcher(int range, BucketReader reader, FeedPosition at) {
    this.range = range;
    this.reader = reader;
    this.position = at;
  }

  /**
   * Returns a fetcher that continues from the same position on the same owner.
   *
   * @param next the reader that owns the copy, or null for a shared fetcher
   */
  RangeFetcher copyFor(BucketReader next) {
    RangeFetcher copy = new RangeFetcher(range, next, position);
    copy.owner = owner;
    copy.isEstablished = true;
    copy.isPositionFromOwner = isPositionFromOwner;
    return copy;
  }

  int range() {
    return range;
  }

  /** Returns the reader that owns this fetcher, or null if the fetcher is shared. */
  BucketReader reader() {
    return reader;
  }

  boolean isShared() {
    return reader == null;
  }

  FeedPosition position() {
    return position;
  }

  NodeId owner() {
    return owner;
  }

  /** Returns whether an owner has accepted the position. */
  boolean isEstablished() {
    return isEstablished;
  }

  void addSharer() {
    sharers++;
  }

  /** Removes a reader from this shared fetcher, and returns whether it was the last reader. */
  boolean removeSharer() {
    return --sharers == 0;
  }

  /**
   * Chooses the owner for the next request.
   *
   * @param candidates the reachable owners, in order of preference
   * @param isSticky whether to prefer the owner that issued the position. In an eventual bucket,
   *     any other owner would redeliver changes
   * @return null if all candidates have failed
   */
  NodeId choose(List<NodeId> candidates, boolean isSticky) {
    List<NodeId> left = new ArrayList<>(candidates);
    left.removeAll(tried);
    return left.stream()
        .filter(node -> isSticky && position.isFrom(node))
        .findFirst()
        .orElse(left.isEmpty() ? null : left.get(0));
  }

  /**
   * Excludes an owner until the next successful response, or until all other owners have failed
   * too.
   */
  void skip(NodeId node) {
    tried.add(node);
  }

  /**
   * Returns whether this owner must translate the position into its own numbering before it is
   * asked for changes. The reader then receives a cursor from the new owner before any of its
   * changes.
   */
  boolean needsTranslationBy(NodeId node) {
    return position.start() != 0 && !(isPositionFromOwner && node.equals(owner));
  }

  void onRequestSent(FetchRequest request) {
    inFlight = request;
    isPositionFromOwner &= request.owner().equals(owner);
    owner = request.owner();
    isPending = false;
  }

  /**
   * Returns whether the given request is the one in flight. Responses to any other request are
   * stale.
   */
  boolean awaits(FetchRequest request) {
    return inFlight == request;
  }

  boolean hasRequestInFlight() {
    return inFlight != null;
  }

  /** Abandons the request in flight, so that its response is ignored. */
  void abandon() {
    inFlight = null;
    isPending = false;
  }

  /** Schedules another request to be sent when the pending response arrives. */
  void fetchAgainAfterResponse() {
    isPending = true;
  }

  boolean isPending() {
    return isPending;
  }

  /**
   * Returns whether {@code next} uses a different numbering than the current position, because the
   * owner has changed or restarted.
   */
  boolean switchesNumbering(FeedPosition next) {
    return position.start() != 0 && position.start() != next.start();
  }

  /**
   * Records that the owner has restarted, and must therefore translate the position before it sends
   * changes.
   */
  void onNumberingSwitched() {
    inFlight = null;
    isPositionFromOwner = false;
  }

  /** Advances to the position in a successful response, and clears the failure state. */
  void advanceTo(FeedPosition next) {
    position = next;
    inFlight = null;
    isEstablished = true;
    isPositionFromOwner = true;
    isExpired = false;
    failingNanos = 0;
    isBackingOff = false;
    tried.clear();
  }

  /**
   * Records that the last request has failed.
   *
   * @param expired whether the owner has rejected the position
   */
  void refused(boolean expired) {
    inFlight = null;
    isExpired |= expired;
    tried.add(owner);
  }

  /** Records that all owners have failed, and backs off until {@link #endBackoff} is called. */
  StopReason failed(long nowNanos) {
    tried.clear();
    isBackingOff = true;
    failingNanos = failingNanos == 0 ? nowNanos : failingNanos;
    return isExpired ? StopReason.EXPIRED : StopReason.SILENCE;
  }

  /** Ends the backoff after a failure. Returns false if the fetcher was not backing off. */
  boolean endBackoff() {
    boolean hasRested = isBackingOff;
    isBackingOff = false;
    return hasRested;
  }

  /** Returns how long all owners have been failing, or 0 if an owner responds. */
  long failingNanos(long nowNanos) {
    return failingNanos == 0 ? 0 : nowNanos - failingNanos;
  }
}
