package aitta.core.version;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.HistoryRound;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Request;
import aitta.core.request.Request.Supersedes;
import aitta.server.eventual.replica.ReplicaWriter;
import aitta.server.eventual.replica.SiblingLimits;
import aitta.server.eventual.replica.VersionAssignment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * Generates the states of one key in a random history. All versions are assigned by the production
 * code of owners and fallback nodes. Messages are lost, reordered and duplicated, clocks are
 * skewed, owners restart, and both conflict policies are used on the same key.
 */
final class ReachableStates {
  /**
   * The situations that the generated histories must include, so that a test can verify the
   * generator's coverage.
   */
  enum Case {
    OVERWRITE,
    FULL_CONTEXT,
    SINGLE_SIBLING_CONTEXT,
    WRITERS_CONTEXT,
    ABBREVIATED_WITHOUT_HISTORY,
    ABBREVIATED_WITH_HISTORY,
    DELETE,
    TIME_TO_LIVE,
    PREPARED_OVERWRITE_SENT_LATE,
    PREPARED_VERSION_STORED_LATE,
    WRITE_WHILE_CATCHING_UP,
    WRITE_ON_FALLBACK_NODE,
    RESTART_THAT_LOSES_VERSIONS,
    TOMBSTONE_COLLECTED,
    SIBLINGS_OF_BOTH_POLICIES,
    VERSION_DROPPED_BY_A_DIGEST
  }

  private static final Key KEY = Key.of("bucket", "key");
  private static final SiblingLimits LIMITS = new SiblingLimits(8, 1 << 20);
  private static final long MAX_CLOCK_AHEAD_MILLIS = 50;

  /** A context token, and how the client obtained it. */
  private record Token(ClientContext seen, Case origin) {}

  /**
   * A version that an owner has assigned for a forwarded write but not stored yet. The owner is
   * waiting for the forwarding node to confirm the write.
   */
  private record Prepared(Request.Write write, AssignedVersion version) {}

  private final class Owner {
    final List<Prepared> prepared = new ArrayList<>();
    ReplicaWriter writer;
    Siblings held = Siblings.EMPTY;
    Siblings onDisk = Siblings.EMPTY;
    Siblings sent; // The siblings that this owner last replicated since its restart.
    boolean isCaughtUp;
    long hybridTime;
    long skewMillis;

    Owner() {
      restart();
    }

    void restart() {
      note(Case.RESTART_THAT_LOSES_VERSIONS, !onDisk.includes(held));
      writer = new ReplicaWriter(LIMITS, () -> Dot.drawWriter(random));
      prepared.clear();
      held = onDisk;
      sent = Siblings.EMPTY;
      isCaughtUp = random.nextInt(3) > 0;
      hybridTime = 0;
      skewMillis = random.nextInt(3) * random.nextLong(-100, 100);
    }

    /** Returns the siblings on which a new version builds. */
    Siblings base() {
      return isCaughtUp ? held : sent;
    }

    void observe(long timestamp) {
      hybridTime =
          HybridTime.observe(hybridTime, timestamp, now + skewMillis, MAX_CLOCK_AHEAD_MILLIS);
    }

    void store(AssignedVersion version) {
      held = reached(held.join(version.siblings()));
      sent = version.siblings();
      note(Case.WRITE_WHILE_CATCHING_UP, !isCaughtUp);
      replicate(version);
    }

    void receive(Siblings incoming) {
      observe(incoming.highestTimestamp());
      held = reached(held.includes(incoming) ? held : held.join(incoming));
    }
  }

  final List<Siblings> states = new ArrayList<>(List.of(Siblings.EMPTY));
  final Set<Case> cases = EnumSet.noneOf(Case.class);
  private final SplittableRandom random;
  private final int latestPercent;
  private final List<Owner> owners;
  private final List<Siblings> messages = new ArrayList<>(List.of(Siblings.EMPTY));
  private final List<Token> tokens = new ArrayList<>();
  private Siblings hint = Siblings.EMPTY;
  private long hintWriter;
  private long now = 1_000_000;

  ReachableStates(SplittableRandom random, int steps) {
    this.random = random;
    this.latestPercent = any(List.of(0, 20, 50, 80, 100));
    this.owners = Stream.generate(Owner::new).limit(random.nextInt(2, 6)).toList();
    tokens.add(new Token(ClientContext.NOTHING, Case.FULL_CONTEXT));
    for (int i = 0; i < steps; i++) {
      now += random.nextInt(3);
      step(any(owners));
    }
  }

  private void step(Owner owner) {
    switch (random.nextInt(16)) {
      case 0, 1, 2, 3 -> write(owner);
      case 4, 5 -> finishPrepared(owner);
      case 6 -> writeOnFallbackNode();
      case 7, 8, 9 -> owner.receive(mostlyRecent(messages));
      case 10 -> exchange(owner, any(owners));
      case 11, 12 -> read(owner);
      case 13 -> owner.onDisk = owner.held;
      case 14 -> owner.restart();
      default -> collectTombstone(owner);
    }
  }

  private void write(Owner owner) {
    Request.Write write = request();
    ClientContext read = readContext(write);
    long above = Math.max(read.timestamp(), owner.hybridTime);
    if (random.nextBoolean()) { // A write to another key leaves a gap in the counters.
      owner.writer.prepare(
          Siblings.EMPTY, Siblings.EMPTY, request(Supersedes.Nothing.INSTANCE), read, 0, now);
    }
    NextVersion next =
        owner.writer.prepare(owner.held, owner.base(), write, read, above, now + owner.skewMillis);
    if (next instanceof AssignedVersion version) {
      owner.observe(version.timestamp());
      if (random.nextBoolean()) {
        owner.store(version);
      } else {
        owner.prepared.add(new Prepared(write, version));
      }
    }
  }

  /**
   * Completes a forwarded write that was prepared earlier. An overwrite is replicated unchanged,
   * and any other write is rebuilt on the current siblings.
   *
   * <p>The writer requires that the current siblings include the base. This model collects
   * tombstones at once, even on an owner that is catching up, so it has to add the base again.
   */
  private void finishPrepared(Owner owner) {
    if (owner.prepared.isEmpty()) {
      return;
    }
    Prepared late = owner.prepared.remove(random.nextInt(owner.prepared.size()));
    if (late.write().replacesAll()) {
      cases.add(Case.PREPARED_OVERWRITE_SENT_LATE);
      replicate(late.version());
    } else if (owner.writer.isStorable(owner.held.join(owner.base()), late.version())
        && owner.writer.prepareAgain(owner.base(), late.write(), late.version())
            instanceof AssignedVersion again) {
      note(Case.PREPARED_VERSION_STORED_LATE, !again.equals(late.version()));
      owner.store(again);
    }
  }

  private void writeOnFallbackNode() {
    // Simulate that the previous hint has been delivered.
    if (hint.isEmpty() || random.nextBoolean()) {
      hint = Siblings.EMPTY;
      hintWriter = Dot.drawWriter(random);
    }
    if (random.nextBoolean()) {
      hint = reached(hint.join(mostlyRecent(messages)));
    }
    Request.Write write = request();
    long clock = now + random.nextLong(-100, 100);
    if (VersionAssignment.onFallback(hintWriter, hint, write, readContext(write), 0, clock, LIMITS)
        instanceof AssignedVersion version) {
      cases.add(Case.WRITE_ON_FALLBACK_NODE);
      hint = version.siblings();
      replicate(version);
    }
  }

  private void replicate(AssignedVersion version) {
    messages.add(reached(version.siblings()));
    ClientContext seen = version.siblings().seenByWriterOf(version.dot(), version.superseded());
    tokens.add(new Token(seen, Case.WRITERS_CONTEXT));
  }

  private void exchange(Owner owner, Owner other) {
    owner.receive(other.held);
    owner.isCaughtUp = true;
  }

  /** Reads the values of one owner and the digest of another, and sends a read repair. */
  private void read(Owner owner) {
    Siblings merged = reached(owner.held.informedBy(any(owners).held.digest()));
    note(Case.VERSION_DROPPED_BY_A_DIGEST, merged.versions().size() < owner.held.versions().size());
    messages.add(merged);
    tokens.add(new Token(merged.seen(), Case.FULL_CONTEXT));
    tokens.add(new Token(merged.abbreviated(), Case.ABBREVIATED_WITHOUT_HISTORY));
    if (!merged.versions().isEmpty()) {
      Version one = any(merged.versions());
      ClientContext seen = new ClientContext(Context.ofDot(one.dot()), one.timestamp());
      tokens.add(new Token(seen, Case.SINGLE_SIBLING_CONTEXT));
    }
  }

  /**
   * Garbage-collects a tombstone. Unlike the production code, this method does not wait for the
   * other owners.
   */
  private void collectTombstone(Owner owner) {
    if (!owner.held.isEmpty() && !owner.held.hasLive(now)) {
      cases.add(Case.TOMBSTONE_COLLECTED);
      owner.held = Siblings.EMPTY;
    }
  }

  private Request.Write request() {
    int kind = random.nextInt(6);
    if (kind < 2) {
      cases.add(Case.OVERWRITE);
      return request(Supersedes.AllKnown.INSTANCE);
    }
    return request(
        kind == 2
            ? Supersedes.Nothing.INSTANCE
            : new Supersedes.Exactly(contextOf(mostlyRecent(tokens))));
  }

  private Request.Write request(Supersedes supersedes) {
    long expires = random.nextInt(3) == 0 ? now + random.nextInt(20) : 0;
    byte[] value = {(byte) random.nextInt()};
    Request.Content content =
        random.nextInt(4) == 0 ? null : new Request.Content(value, "text/plain", "", expires);
    boolean latest = random.nextInt(100) < latestPercent;
    return new Request.Write(
        KEY, content, supersedes, null, ConsistencyLevel.ONE, false, latest, Duration.ofSeconds(1));
  }

  /**
   * Returns the context of a token. An abbreviated context is first completed with the digests of
   * up to two owners.
   */
  private ClientContext contextOf(Token token) {
    if (!token.seen().abbreviated()) {
      cases.add(token.origin());
      return token.seen();
    }
    NodeId node = new NodeId("owner");
    HistoryRound round = new HistoryRound(token.seen(), node, List.of(node));
    for (int replies = random.nextInt(3); replies > 0; replies--) {
      round.replied(node, any(owners).held.digest());
    }
    boolean isSame = round.context().context().equals(token.seen().context());
    cases.add(isSame ? Case.ABBREVIATED_WITHOUT_HISTORY : Case.ABBREVIATED_WITH_HISTORY);
    return round.context();
  }

  /**
   * Returns the context that a coordinator may have read from another owner before an overwrite.
   */
  private ClientContext readContext(Request.Write write) {
    Siblings other =
        write.replacesAll() && random.nextBoolean() ? any(owners).held : Siblings.EMPTY;
    return new ClientContext(other.context(), other.highestTimestamp());
  }

  private Siblings reached(Siblings state) {
    List<Version> versions = state.versions();
    note(Case.DELETE, versions.stream().anyMatch(Version::deleted));
    note(Case.TIME_TO_LIVE, versions.stream().anyMatch(one -> one.expiresAtMillis() != 0));
    note(
        Case.SIBLINGS_OF_BOTH_POLICIES,
        versions.size() > 1 && versions.stream().anyMatch(Version::latest));
    states.add(state);
    return state;
  }

  private void note(Case produced, boolean applies) {
    if (applies) {
      cases.add(produced);
    }
  }

  private <T> T mostlyRecent(List<T> list) {
    int from = random.nextInt(4) == 0 ? 0 : Math.max(0, list.size() - 4);
    return any(list.subList(from, list.size()));
  }

  private <T> T any(List<T> list) {
    return list.get(random.nextInt(list.size()));
  }
}
