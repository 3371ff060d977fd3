package aitta.server.feed;

import aitta.core.feed.Place;
import aitta.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Way through the changes of one range: how far it has got, and which owner it asks. Goes on at an
 * owner while that answers, since another one repeats some. For one thread.
 */
final class Course {
  /** Why it cannot go on. */
  enum Trouble {
    NONE,
    /** No owner answers now. */
    SILENCE,
    /** Its owners have forgotten what the reader has missed. */
    FORGOTTEN
  }

  private final int range;
  private final Reader reader;
  private final Set<NodeId> tried =
      new HashSet<>(); // owners that have refused since the last answer
  private final Set<NodeId> strangers = new HashSet<>(); // have not given its provisional place
  private final List<Course> followers = new ArrayList<>();
  private Place at;
  private NodeId owner; // the one that is asked, or was last; null at first
  private boolean isKnown;
  private boolean isPlaced; // whether the owner has told where the reader goes on there
  private boolean isForgotten;
  private Ask asked; // null if no question is open
  private boolean isPending; // whether to ask again after the answer
  private long failingNanos; // since when no owner has answered; 0 if one has
  private boolean isResting; // until it asks all of them again
  private int misses; // times in a row that it was at the end, but not where the others are

  /**
   * @param reader the only one; null for the course of all readers that have caught up
   * @param owner that gave the place; null if unknown
   */
  Course(int range, Reader reader, Place at, NodeId owner) {
    this.range = range;
    this.reader = reader;
    this.at = at;
    this.owner = owner;
  }

  int range() {
    return range;
  }

  Reader reader() {
    return reader;
  }

  Place at() {
    return at;
  }

  NodeId owner() {
    return owner;
  }

  /** Whether an owner has answered, so that its place is one. */
  boolean isKnown() {
    return isKnown;
  }

  /** Courses of single readers that wait for this one to be at an owner's place that they know. */
  List<Course> followers() {
    return followers;
  }

  /**
   * Chooses the owner to ask.
   *
   * @param candidates owners in reach, the best first
   * @param preferred to be asked before the present one, once it has reached the end there; null
   *     for none
   * @return null if all have refused
   */
  NodeId choose(List<NodeId> candidates, NodeId preferred) {
    List<NodeId> left = new ArrayList<>(candidates);
    left.removeAll(tried);
    if (!strangers.containsAll(left)) {
      left.removeAll(strangers);
    }
    if (left.contains(preferred) && !at.isProvisional()) {
      return preferred;
    }
    return left.contains(owner) ? owner : left.stream().findFirst().orElse(null);
  }

  /**
   * Passes over an answer by which it would go back, once for each owner: another one may have
   * given its place. Else a client that comes back to one node after the other might never get to
   * the end.
   *
   * @return false if it has to take the answer
   */
  boolean passesOver(Place next) {
    boolean passes = at.isProvisional() && turnsTo(next) && strangers.add(owner);
    isKnown |= passes;
    return passes;
  }

  /**
   * Whether this owner has to be asked first where the reader goes on there. So a cursor can be
   * told before what the owner tells.
   */
  boolean isNewTo(NodeId node) {
    return at.start() != 0 && !(isPlaced && node.equals(owner));
  }

  void asks(Ask question) {
    asked = question;
    isPlaced &= question.owner().equals(owner);
    owner = question.owner();
    isPending = false;
  }

  /** Whether this is the open question; others are answered too late. */
  boolean awaits(Ask question) {
    return asked == question;
  }

  boolean isAsked() {
    return asked != null;
  }

  /** Has it ask again after the answer. */
  void again() {
    isPending = true;
  }

  boolean isPending() {
    return isPending;
  }

  /** Whether an answer goes on at another start of a log than the last one. */
  boolean turnsTo(Place next) {
    return at.start() != 0 && at.start() != next.start();
  }

  /** Records that the owner does not go on where it was, but has to be asked where. */
  void turned() {
    asked = null;
    isPlaced = false;
  }

  /** Moves to where an owner has told everything. */
  void moved(Place next) {
    at = next;
    asked = null;
    isKnown = true;
    isPlaced = true;
    isForgotten = false;
    failingNanos = 0;
    isResting = false;
    tried.clear();
    strangers.clear();
  }

  /** Counts how often in a row it has not met the course of all at the end of the range. */
  int missed() {
    return ++misses;
  }

  /** Records that the owner that was asked does not answer for the range. */
  void refused(boolean forgotten) {
    asked = null;
    isForgotten |= forgotten;
    tried.add(owner);
  }

  /** Records that all owners have refused. They are asked again later. */
  Trouble failed(long nowNanos) {
    tried.clear();
    isResting = true;
    failingNanos = failingNanos == 0 ? nowNanos : failingNanos;
    return isForgotten ? Trouble.FORGOTTEN : Trouble.SILENCE;
  }

  /** Has it ask again after a pause; returns false if it does already. */
  boolean wake() {
    boolean hasRested = isResting;
    isResting = false;
    return hasRested;
  }

  /** Time for which no owner has answered. */
  long failingNanos(long nowNanos) {
    return failingNanos == 0 ? 0 : nowNanos - failingNanos;
  }
}
