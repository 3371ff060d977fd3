package aitta.core.ring;

import aitta.core.model.Key;
import aitta.core.model.KeyRange;
import aitta.core.model.NodeId;
import aitta.core.ring.RingEntry.State;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The agreed ring: its members, and the replica set of each range. Ranges whose owners differ from
 * {@link #target} still have to move.
 *
 * <p>Immutable. Spreads by gossip: {@link #merge} is commutative, associative and idempotent. Does
 * not know which nodes can be reached.
 */
public final class Ring {
  private final String id;
  private final int ranges;
  private final int replicas;
  private final SortedMap<NodeId, RingEntry> entries;
  private final Map<NodeId, RingMember> members;
  private final ReplicaSets replicaSets;
  private FallbackNodes fallbacks;
  private volatile List<List<NodeId>> target;

  /**
   * @throws IllegalArgumentException if the parts are inconsistent
   */
  Ring(
      String id, int ranges, int replicas, Collection<RingEntry> entries, ReplicaSets replicaSets) {
    if (!NodeId.isLegal(id)) {
      throw new IllegalArgumentException(
          "ring id '" + id + "' must be 1 to 64 characters of A-Z a-z 0-9 . _ -");
    }
    KeyRange.checkCount(ranges);
    Placement.checkReplicas(replicas);
    if (replicaSets.byRange().size() != ranges) {
      throw new IllegalArgumentException(
          replicaSets.byRange().size() + " replica sets for " + ranges + " ranges");
    }
    this.id = id;
    this.ranges = ranges;
    this.replicas = replicas;
    this.entries = Collections.unmodifiableSortedMap(byId(entries));
    this.members = Collections.unmodifiableMap(present(this.entries));
    this.replicaSets = replicaSets;
  }

  /**
   * Creates a ring. Every range starts in epoch 1, with the owners of {@link Placement}.
   *
   * @param id random, so that no two rings have the same; 1 to 64 characters like a node id
   * @param members at least one
   * @param ranges Q, a power of two from 16 to 65,536
   * @param replicas N, 1 to 16
   * @throws IllegalArgumentException if an argument is out of bounds or two members have the same
   *     id
   */
  public static Ring create(String id, Collection<RingMember> members, int ranges, int replicas) {
    if (members.isEmpty()) {
      throw new IllegalArgumentException("a ring needs at least one member");
    }
    List<List<NodeId>> placed = Placement.owners(members, ranges, replicas);
    return new Ring(
        id,
        ranges,
        replicas,
        members.stream().map(member -> new RingEntry(member, 1, State.PRESENT)).toList(),
        new ReplicaSets(
            IntStream.range(0, ranges).mapToObj(r -> new ReplicaSet(r, 1, placed.get(r))).toList(),
            Set.of()));
  }

  public String id() {
    return id;
  }

  /** Q. */
  public int ranges() {
    return ranges;
  }

  /** N. */
  public int replicas() {
    return replicas;
  }

  /**
   * Version for people, not for decisions: grows with every change to a member or a replica set,
   * but different rings may have the same version while gossip is under way.
   */
  public long version() {
    return entries.values().stream().mapToLong(RingEntry::version).sum()
        + replicaSets().stream().mapToLong(replicaSet -> replicaSet.epoch() - 1).sum();
  }

  /** Members, including those that are leaving, in the order of their ids. */
  public Map<NodeId, RingMember> members() {
    return members;
  }

  /** All entries, including those of removed nodes, in the order of their ids. */
  public Collection<RingEntry> entries() {
    return entries.values();
  }

  /** Entry of {@code node}, also of a removed one; empty if it never was a member. */
  public Optional<RingEntry> entryOf(NodeId node) {
    return Optional.ofNullable(entries.get(node));
  }

  public boolean isLeaving(NodeId node) {
    return entryOf(node).filter(RingEntry::isLeaving).isPresent();
  }

  public boolean isRemoved(NodeId node) {
    return entryOf(node).filter(RingEntry::isRemoved).isPresent();
  }

  /**
   * Owners in {@code replicaSet} that were removed from the ring. An unknown owner has joined, but
   * its entry has not arrived yet.
   */
  public Set<NodeId> goneFrom(ReplicaSet replicaSet) {
    return replicaSet.owners().stream().filter(this::isRemoved).collect(Collectors.toSet());
  }

  /** Replica sets of all ranges, in ring order. */
  public List<ReplicaSet> replicaSets() {
    return replicaSets.byRange();
  }

  /**
   * @throws IllegalArgumentException unless {@code range} is one of 0 to Q − 1
   */
  public ReplicaSet replicaSetOf(int range) {
    if (range < 0 || range >= ranges) {
      throw new IllegalArgumentException("range " + range + " is not one of 0 to " + (ranges - 1));
    }
    return replicaSets().get(range);
  }

  public int rangeOf(Key key) {
    return key.range(ranges);
  }

  /**
   * Ranges whose current replica set comes from a forced reconfiguration: a majority of the owners
   * before is gone for good, and the present ones go on with the data they have.
   */
  public Set<Integer> forced() {
    return replicaSets.forced();
  }

  /** Ranges that {@code node} owns, in ring order. */
  public List<Integer> rangesOwnedBy(NodeId node) {
    return replicaSets().stream().filter(o -> o.isOwner(node)).map(ReplicaSet::range).toList();
  }

  /**
   * Owners that each range should have with the present members, the primary first. Leaving nodes
   * get no ranges unless there are no others.
   *
   * @throws IllegalStateException if all members were removed
   */
  public List<List<NodeId>> target() {
    List<List<NodeId>> known = target;
    if (known == null) {
      if (members.isEmpty()) {
        throw new IllegalStateException("all members of " + this + " were removed");
      }
      known = Placement.owners(placed(), ranges, replicas);
      target = known; // racing threads compute the same, so no lock is needed
    }
    return known;
  }

  /**
   * Members that ranges are placed on: those that stay. If they are fewer than N, leaving nodes
   * make up for it, so that leaves granted on two sides of a partition never cut the ring below N
   * nodes: one of them waits for another node to join. A forced leave never waits.
   */
  public Collection<RingMember> placed() {
    List<RingEntry> staying = entries.values().stream().filter(RingEntry::isPresent).toList();
    List<RingMember> placed =
        Stream.concat(
                staying.stream(),
                entries.values().stream()
                    .filter(one -> one.isLeaving() && !one.isForced())
                    .limit(Math.max(0, replicas - staying.size())))
            .map(RingEntry::member)
            .toList();
    return placed.isEmpty() ? members.values() : placed;
  }

  /** Whether {@code node} is leaving, and has to wait until another node joins. */
  public boolean isHeldBack(NodeId node) {
    return isLeaving(node) && placed().stream().anyMatch(member -> member.id().equals(node));
  }

  /**
   * Fallback nodes for owners in {@code replicaSet} that cannot be reached, in the order to try. It
   * may be newer than this ring's own. These are members that are no owners and not {@code down}:
   * first those in zones without a reachable owner, one of each zone before a second one, otherwise
   * as the range meets their tokens. So the ranges of a dead node spread over all others. Leaving
   * nodes come last.
   *
   * <p>Nodes that disagree on {@code down} may get different results. Dynamo, SOSP 2007, sections
   * 4.3 and 4.6.
   */
  public List<NodeId> fallbacks(ReplicaSet replicaSet, Set<NodeId> down) {
    Set<String> takenZones =
        replicaSet.owners().stream()
            .filter(owner -> !down.contains(owner) && entries.containsKey(owner))
            .map(owner -> entries.get(owner).member().zone())
            .collect(Collectors.toSet());
    FallbackNodes known = fallbacks;
    if (known == null) {
      known = new FallbackNodes(members.values(), ranges);
      fallbacks = known; // racing threads compute the same, so no lock is needed
    }
    List<NodeId> order = known.of(replicaSet.range(), replicaSet.owners(), takenZones, down);
    return order.stream().anyMatch(this::isLeaving)
        ? order.stream().sorted(Comparator.comparing(this::isLeaving)).toList()
        : order;
  }

  /** Returns this ring with {@code replicaSet}, if that is newer. */
  public Ring withReplicaSets(ReplicaSet replicaSet) {
    return withReplicaSets(List.of(replicaSet));
  }

  /** Returns this ring with those of the replica sets that are newer. */
  public Ring withReplicaSets(Collection<ReplicaSet> newer) {
    newer.forEach(
        replicaSet -> replicaSetOf(replicaSet.range())); // throws for a range outside this ring
    ReplicaSets changed = replicaSets.with(newer);
    return changed == replicaSets ? this : with(changed);
  }

  /** Returns this ring with forced replica sets. */
  Ring withForced(Collection<ReplicaSet> newer) {
    return with(replicaSets.withForced(newer));
  }

  private Ring with(ReplicaSets changed) {
    return new Ring(id, ranges, replicas, entries.values(), changed).placedAs(this);
  }

  /** Keeps what was computed from the members alone. */
  private Ring placedAs(Ring other) {
    if (entries.equals(other.entries)) {
      target = other.target;
      fallbacks = other.fallbacks;
    }
    return this;
  }

  /**
   * Returns this ring with {@code member} added or changed; a leaving one goes on leaving. Moves no
   * range by itself.
   */
  public Ring withMember(RingMember member) {
    RingEntry old = entries.get(member.id());
    if (old == null) {
      return with(new RingEntry(member, 1, State.PRESENT));
    }
    if (!old.isRemoved() && old.member().equals(member)) {
      return this;
    }
    return with(old.next(member, old.isLeaving() ? old.state() : State.PRESENT));
  }

  /** Returns this ring with {@code node} leaving, if it is a member. Moves no range by itself. */
  public Ring withLeaving(NodeId node) {
    RingEntry old = entries.get(node);
    return old == null || !old.isPresent() ? this : with(old.next(old.member(), State.LEAVING));
  }

  /** Returns this ring with {@code node} leaving, however few nodes are left. */
  public Ring withLeavingByForce(NodeId node) {
    RingEntry old = entries.get(node);
    return old == null || old.isRemoved() || old.isForced()
        ? this
        : with(old.next(old.member(), State.LEAVING_BY_FORCE));
  }

  /** Returns this ring with {@code node} in the state that it has in {@code before}. */
  Ring withEntryOf(NodeId node, Ring before) {
    RingEntry old = entries.get(node);
    RingEntry then = before.entries.get(node);
    return old == null || then == null || old.equals(then)
        ? this
        : with(old.next(then.member(), then.state()));
  }

  /** Returns this ring with {@code node} marked as removed. Moves no range by itself. */
  public Ring withoutMember(NodeId node) {
    RingEntry old = entries.get(node);
    return old == null || old.isRemoved() ? this : with(old.next(old.member(), State.REMOVED));
  }

  private Ring with(RingEntry changed) {
    SortedMap<NodeId, RingEntry> all = new TreeMap<>(entries);
    all.put(changed.id(), changed);
    return new Ring(id, ranges, replicas, all.values(), replicaSets);
  }

  /** Whether {@link #merge} accepts {@code other}: same id, Q and N. */
  public boolean isSameRing(Ring other) {
    return id.equals(other.id) && ranges == other.ranges && replicas == other.replicas;
  }

  /**
   * Merges both rings: the newer entry of each member, the newer replica set of each range.
   *
   * @throws IllegalArgumentException unless {@link #isSameRing}
   */
  public Ring merge(Ring other) {
    if (!isSameRing(other)) {
      throw new IllegalArgumentException(
          "ring " + name() + " cannot be merged with ring " + other.name());
    }
    SortedMap<NodeId, RingEntry> all = new TreeMap<>(entries);
    other.entries.forEach((node, entry) -> all.merge(node, entry, RingEntry::join));
    Ring merged = new Ring(id, ranges, replicas, all.values(), replicaSets.join(other.replicaSets));
    return merged.placedAs(other).placedAs(this);
  }

  /** Id, Q and N for messages. */
  String name() {
    return id + " (Q=" + ranges + ", N=" + replicas + ")";
  }

  private static SortedMap<NodeId, RingEntry> byId(Collection<RingEntry> entries) {
    SortedMap<NodeId, RingEntry> byId = new TreeMap<>();
    for (RingEntry entry : entries) {
      if (byId.put(entry.id(), entry) != null) {
        throw new IllegalArgumentException("two entries for member " + entry.id());
      }
    }
    return byId;
  }

  private static Map<NodeId, RingMember> present(SortedMap<NodeId, RingEntry> entries) {
    Map<NodeId, RingMember> present = new TreeMap<>();
    for (RingEntry entry : entries.values()) {
      if (!entry.isRemoved()) {
        present.put(entry.id(), entry.member());
      }
    }
    return present;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Ring that
        && isSameRing(that)
        && entries.equals(that.entries)
        && replicaSets.equals(that.replicaSets);
  }

  @Override
  public int hashCode() {
    return 31 * id.hashCode() + replicaSets.hashCode();
  }

  @Override
  public String toString() {
    return "Ring[" + name() + ", version " + version() + "]";
  }
}
