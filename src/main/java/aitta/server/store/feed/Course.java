package aitta.server.store.feed;

import aitta.core.feed.Place;
import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Progress through the changes of one range: the position, and the owner that is read. A course
 * belongs to one reader, or is shared by readers that have caught up. Used by one thread.
 */
final class Course {
  /** Why a course cannot continue. */
  enum Trouble {
    /** No owner responds. */
    SILENCE,
    /** The owners cannot continue from the position without missing a change. */
    EXPIRED
  }

  private final int range;
  private final Reader reader;
  private final Set<NodeId> tried = new HashSet<>(); // owners that failed since the last response
  private Place at;
  private NodeId owner; // that received the last request; null at first
  private int sharers;
  private boolean isKnown;
  private boolean isPlaced; // whether the position is one of that owner
  private boolean isExpired;
  private Ask asked; // null if no request is open
  private boolean isPending; // whether to send another request after the response
  private long failingNanos; // since when no owner has responded; 0 if one has
  private boolean isResting; // until it tries all owners again

  /**
   * @param reader null for a shared course
   */
  Course(int range, Reader reader, Place at) {
    this.range = range;
    this.reader = reader;
    this.at = at;
  }

  /**
   * Returns a course that continues where this one is, at the same owner.
   *
   * @param next its reader; null for a shared course
   */
  Course copyFor(Reader next) {
    Course copy = new Course(range, next, at);
    copy.owner = owner;
    copy.isKnown = true;
    copy.isPlaced = isPlaced;
    return copy;
  }

  int range() {
    return range;
  }

  /** Returns the only reader; null for a shared course. */
  Reader reader() {
    return reader;
  }

  boolean isShared() {
    return reader == null;
  }

  Place at() {
    return at;
  }

  NodeId owner() {
    return owner;
  }

  /** Whether an owner has accepted the position. */
  boolean isKnown() {
    return isKnown;
  }

  void addSharer() {
    sharers++;
  }

  /** Returns whether that was the last reader of this shared course. */
  boolean removeSharer() {
    return --sharers == 0;
  }

  /**
   * Chooses the owner for the next request.
   *
   * @param candidates reachable owners, the best first
   * @param isSticky whether to prefer the owner that issued the position. In an eventual bucket any
   *     other owner repeats changes
   * @return null if all have failed
   */
  NodeId choose(List<NodeId> candidates, boolean isSticky) {
    List<NodeId> left = new ArrayList<>(candidates);
    left.removeAll(tried);
    return left.stream()
        .filter(node -> isSticky && at.isFrom(node))
        .findFirst()
        .orElse(left.isEmpty() ? null : left.get(0));
  }

  /** Leaves out an owner until the next response, or until all others have failed. */
  void skip(NodeId node) {
    tried.add(node);
  }

  /**
   * Whether this owner must translate the position before it is asked for changes, so that the
   * reader gets a cursor of that owner first.
   */
  boolean isNewTo(NodeId node) {
    return at.start() != 0 && !(isPlaced && node.equals(owner));
  }

  void asks(Ask request) {
    asked = request;
    isPlaced &= request.owner().equals(owner);
    owner = request.owner();
    isPending = false;
  }

  /** Whether this is the open request. Responses to other requests are too late. */
  boolean awaits(Ask request) {
    return asked == request;
  }

  boolean isAsked() {
    return asked != null;
  }

  /** Ignores the response to the open request. */
  void abandon() {
    asked = null;
    isPending = false;
  }

  /** Schedules another request for when the response arrives. */
  void again() {
    isPending = true;
  }

  boolean isPending() {
    return isPending;
  }

  /** Whether a response continues under another start of a log than the last one. */
  boolean turnsTo(Place next) {
    return at.start() != 0 && at.start() != next.start();
  }

  /** Records that the owner has restarted, and must translate the position first. */
  void turned() {
    asked = null;
    isPlaced = false;
  }

  /** Moves to the position of a response. */
  void moved(Place next) {
    at = next;
    asked = null;
    isKnown = true;
    isPlaced = true;
    isExpired = false;
    failingNanos = 0;
    isResting = false;
    tried.clear();
  }

  /**
   * Records that the last request has failed.
   *
   * @param expired whether the owner has rejected the position
   */
  void refused(boolean expired) {
    asked = null;
    isExpired |= expired;
    tried.add(owner);
  }

  /** Records that all owners have failed. They are tried again later. */
  Trouble failed(long nowNanos) {
    tried.clear();
    isResting = true;
    failingNanos = failingNanos == 0 ? nowNanos : failingNanos;
    return isExpired ? Trouble.EXPIRED : Trouble.SILENCE;
  }

  /** Ends the pause after a failure; returns false if there is none. */
  boolean wake() {
    boolean hasRested = isResting;
    isResting = false;
    return hasRested;
  }

  /** Returns the time for which no owner has responded. */
  long failingNanos(long nowNanos) {
    return failingNanos == 0 ? 0 : nowNanos - failingNanos;
  }
}
