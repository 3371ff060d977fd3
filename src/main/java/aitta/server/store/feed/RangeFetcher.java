package aitta.server.store.feed;

import aitta.core.feed.FeedPosition;
import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how far the changes of one range have been fetched, and from which owner. A fetcher either
 * serves one client ({@link BucketReader}), or is shared by all clients that have caught up. Not
 * thread-safe.
 */
final class RangeFetcher {

  private final int range;
  private final @Nullable BucketReader reader;
  private final Set<NodeId> tried = new HashSet<>(); // owners that failed since the last response
  private FeedPosition position;
  private @Nullable NodeId owner; // recipient of the last request; null before the first request
  private int sharers;
  private boolean isEstablished;
  // whether the node in the owner field issued the current position
  private boolean isPositionFromOwner;
  private boolean isExpired;
  private @Nullable FetchRequest inFlight; // the request in flight, or null
  private boolean isPending; // whether to send another request after the response
  private long failingNanos; // when all owners began to fail; 0 while an owner responds
  private boolean isBackingOff; // whether it is backing off before it retries all owners

  /**
   * Creates a fetcher for the changes of a range after position {@code at}.
   *
   * @param reader the only client that the fetcher serves, or null for a fetcher that clients share
   */
  RangeFetcher(int range, @Nullable BucketReader reader, FeedPosition at) {
    this.range = range;
    this.reader = reader;
    this.position = at;
  }

  /**
   * Returns a fetcher that continues after the same change, and reads from the same owner.
   *
   * @param next the only client that the copy serves, or null for a fetcher that clients share
   */
  RangeFetcher copyFor(@Nullable BucketReader next) {
    RangeFetcher copy = new RangeFetcher(range, next, position);
    copy.owner = owner;
    copy.isEstablished = true;
    copy.isPositionFromOwner = isPositionFromOwner;
    return copy;
  }

  int range() {
    return range;
  }

  /** Returns the only client that this fetcher serves, or null if clients share the fetcher. */
  @Nullable BucketReader reader() {
    return reader;
  }

  boolean isShared() {
    return reader == null;
  }

  FeedPosition position() {
    return position;
  }

  @Nullable NodeId owner() {
    return owner;
  }

  /**
   * Returns whether an owner has responded successfully, which shows that the feed can continue
   * from its starting position.
   */
  boolean isEstablished() {
    return isEstablished;
  }

  void addSharer() {
    sharers++;
  }

  /**
   * Records that a client has stopped using this shared fetcher, and returns whether it was the
   * last client.
   */
  boolean removeSharer() {
    return --sharers == 0;
  }

  /**
   * Chooses the owner for the next request.
   *
   * @param candidates the reachable owners, in order of preference
   * @param isSticky whether to prefer the owner from which the previous changes came. In an
   *     eventual bucket, any other owner would deliver some changes again
   * @return null if all candidates have failed
   */
  @Nullable NodeId choose(List<NodeId> candidates, boolean isSticky) {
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
   * Returns whether {@code node} must first convert the feed position into its own change numbers,
   * because each owner numbers changes independently. This extra request lets the client receive a
   * cursor from the new owner before any of that owner's changes.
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
   * Returns whether the change numbers of {@code next} are unrelated to those fetched so far,
   * because the owner has changed or restarted.
   */
  boolean switchesNumbering(FeedPosition next) {
    return position.start() != 0 && position.start() != next.start();
  }

  /**
   * Records that the owner has restarted and numbers its changes differently. The owner must
   * convert the feed position to its new numbers before it is asked for more changes.
   */
  void onNumberingSwitched() {
    inFlight = null;
    isPositionFromOwner = false;
  }

  /**
   * Advances to the feed position that a successful response contains, and forgets earlier
   * failures.
   */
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
   * @param expired whether the owner has garbage-collected tombstones that this fetcher has not
   *     received
   */
  void refused(boolean expired) {
    inFlight = null;
    isExpired |= expired;
    tried.add(owner);
  }

  /**
   * Records that all owners have failed, and backs off until {@link #endBackoff} is called.
   *
   * @return whether the cursor has expired, so that no owner can continue without missing a change
   */
  boolean failed(long nowNanos) {
    tried.clear();
    isBackingOff = true;
    failingNanos = failingNanos == 0 ? nowNanos : failingNanos;
    return isExpired;
  }

  /** Ends the backoff after a failure. Returns false if the fetcher was not backing off. */
  boolean endBackoff() {
    boolean wasBackingOff = isBackingOff;
    isBackingOff = false;
    return wasBackingOff;
  }

  /** Returns how long all owners have been failing, or 0 if an owner responds. */
  long failingNanos(long nowNanos) {
    return failingNanos == 0 ? 0 : nowNanos - failingNanos;
  }
}
