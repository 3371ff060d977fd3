package aitta.simulation.check;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Digest;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.simulation.client.ClientMemory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Records which versions each write replaced and which writes were acknowledged, and checks reads
 * against that record. The ledger tracks individual dots (version ids), so that it does not depend
 * on the causal contexts that it verifies.
 */
public final class WriteLedger {
  /**
   * A tolerance for message delay. If a write gets a second version within this time after its
   * acknowledgement, that version does not count as a late write.
   */
  private static final long ASSIGNED_LATE_NANOS = 10_000_000;

  /** A version that a node has assigned to a write. */
  private static final class AssignedWrite {
    final Set<Dot> seen = new HashSet<>(); // versions that this one must replace
    // The subset of {@code seen} that this version's client never read.
    final Set<Dot> overwritten = new HashSet<>();
    // Versions that were not replaced because the client's causal context was abbreviated.
    final Set<Dot> missingHistory = new HashSet<>();
    // Tombstones and expired values that were replaced, as a write at a sibling limit may do.
    final Set<Dot> deadReplaced = new HashSet<>();
    long deadFromMillis; // 0 for a tombstone, otherwise the expiry time
    final int mayReplaceBelow; // this version may replace any version with a lower number
    final int number; // sequence number among the versions of the key
    final byte[] value;
    final Context replaces;
    boolean isLate; // whether the version was assigned after the deadline of its write

    AssignedWrite(int mayReplaceBelow, int number, byte[] value, Context replaces) {
      this.mayReplaceBelow = mayReplaceBelow;
      this.number = number;
      this.value = value;
      this.replaces = replaces;
    }
  }

  /** A version that was acknowledged to its client. The times are in simulated ns. */
  private record Acknowledged(
      Dot dot, long sentNanos, long at, int replicas, boolean strict, int quorum) {
    /** Whether a strict quorum of owners acknowledged the version. */
    boolean isStrictQuorumWrite() {
      return strict && replicas >= quorum;
    }
  }

  private static final class Account {
    final Map<Dot, AssignedWrite> assigned = new LinkedHashMap<>();
    final Map<Dot, Acknowledged> acknowledged = new LinkedHashMap<>();
    final Set<Dot> collected = new HashSet<>();
    // Values that a replica has turned into tombstones.
    final Set<Dot> discarded = new HashSet<>();
    // The causal contexts that clients have sent with writes.
    final Set<ClientMemory.Session> sessions = new HashSet<>();
    final Set<Dot> prepared = new HashSet<>(); // assigned but not yet replicated
    // Whether the deadline of a write has passed, keyed by the written value.
    final Map<String, BooleanSupplier> hasExpired = new HashMap<>();
    // When an operator last accepted a loss that left each version unreplaced, in simulated ns.
    final Map<Dot, Long> keptByOperator = new HashMap<>();
    // The merged causal context of all garbage-collected tombstones.
    Context collectedHistory = Context.EMPTY;
  }

  private final Map<Key, Account> accounts = new LinkedHashMap<>();
  private final Audit audit;
  private final LostDisks lostDisks;
  private final LongSupplier nanos;

  public WriteLedger(Audit audit, LostDisks lostDisks, LongSupplier nanos) {
    this.audit = audit;
    this.lostDisks = lostDisks;
    this.nanos = nanos;
  }

  private Account of(Key key) {
    return accounts.computeIfAbsent(key, k -> new Account());
  }

  public Set<Key> keys() {
    return accounts.keySet();
  }

  /** Returns the size of a majority of the owners at the time when the version was acknowledged. */
  int quorumOf(Key key, Dot dot) {
    return of(key).acknowledged.get(dot).quorum();
  }

  // Events

  /** Returns the versions that the given versions have replaced. */
  public Set<Dot> historyOf(Key key, Set<Dot> dots) {
    return dots.stream()
        .map(of(key).assigned::get)
        .filter(Objects::nonNull)
        .flatMap(version -> version.seen.stream())
        .collect(Collectors.toSet());
  }

  /** Records that a client sends the causal context of {@code session} with a write. */
  public void writesWith(Key key, ClientMemory.Session session) {
    of(key).sessions.add(session);
  }

  private static String text(byte[] value) {
    return new String(value, StandardCharsets.US_ASCII);
  }

  /** Records that a write has reached a node, on whose clock it expires. */
  public void arrived(Request.Write write, BooleanSupplier hasExpired) {
    if (write.content() != null) {
      of(write.key()).hasExpired.put(text(write.content().value()), hasExpired);
    }
  }

  /**
   * Checks that a version that takes effect was assigned before the deadline of its write. It then
   * cannot know of any write that began after that deadline.
   */
  private void requireInTime(AssignedWrite version, Key key, Dot dot) {
    audit.require(
        Check.NO_LATE_WRITE,
        !version.isLate,
        () ->
            "%s of %s was assigned as %s after its deadline"
                .formatted(text(version.value), key, dot));
  }

  /**
   * Records that siblings are sent to a replica. A version that an owner had created for a
   * forwarded write, but not yet replicated, counts as assigned from now on.
   */
  public void sent(Key key, Siblings siblings) {
    Account account = of(key);
    if (!account.prepared.isEmpty()) {
      for (Version version : siblings.versions()) {
        if (account.prepared.remove(version.dot()) && !version.deleted()) {
          assignedAgain(account, version.value(), key, version.dot());
          requireInTime(account.assigned.get(version.dot()), key, version.dot());
        }
      }
    }
  }

  /**
   * Records that a node has assigned a version to a write, and checks that its dot is new.
   *
   * @param prepared whether the version is replicated only after the forwarding node confirms the
   *     write
   */
  void assigned(Request.Write write, AssignedVersion assigned, boolean prepared) {
    Account account = of(write.key());

    boolean all = write.supersedes() == Request.Supersedes.AllKnown.INSTANCE || write.latest();
    byte[] value = write.content() == null ? null : write.content().value();
    if (prepared) {
      account.prepared.add(assigned.dot());
    } else if (value != null) {
      assignedAgain(account, value, write.key(), assigned.dot());
    }
    int number = account.assigned.size();
    int mayReplaceBelow = all ? number : 0;
    AssignedWrite version =
        new AssignedWrite(mayReplaceBelow, number, value, assigned.superseded());
    version.isLate =
        value != null && account.hasExpired.getOrDefault(text(value), () -> false).getAsBoolean();
    if (!prepared) {
      requireInTime(version, write.key(), assigned.dot());
    }
    if (value != null) {
      long expires = write.content().expiresAtMillis();
      version.deadFromMillis = expires == 0 ? Long.MAX_VALUE : expires;
    }
    account.assigned.forEach((dot, old) -> {
      if (version.replaces.covers(dot)
          && old.deadFromMillis <= HybridTime.millis(assigned.timestamp())) {
        version.deadReplaced.add(dot);
      }
    });
    for (ClientMemory.Session session : account.sessions) {
      if (hasContext(write, session.seen())) {
        version.seen.addAll(session.shown());
        version.seen.addAll(session.history());
        if (session.seen().abbreviated()) {
          session.history().stream()
              .filter(dot -> !session.shown().contains(dot) && !version.replaces.covers(dot))
              .forEach(version.missingHistory::add);
        }
      }
    }
    audit.require(
        Check.DOT_USED_ONCE,
        account.assigned.put(assigned.dot(), version) == null,
        () -> "dot " + assigned.dot() + " of " + write.key() + " was used twice");
  }

  /**
   * Whether the client sent this causal context with the write. The coordinator has already
   * expanded an abbreviated context, so such a context is recognized by its timestamp.
   */
  private static boolean hasContext(Request.Write write, ClientContext sent) {
    ClientContext used = write.seen();
    return sent.abbreviated()
        ? used.timestamp() == sent.timestamp() && used.context().covers(sent.context())
        : used.equals(sent);
  }

  /**
   * Checks that a write does not get a second version after its acknowledgement, since that version
   * could replace later writes. A second version is allowed while the client is still waiting, or
   * if the acknowledged version supersedes the second one.
   */
  private void assignedAgain(Account account, byte[] value, Key key, Dot dot) {
    boolean isLate =
        account.acknowledged.values().stream()
            .filter(one -> nanos.getAsLong() - one.at() > ASSIGNED_LATE_NANOS)
            .map(one -> account.assigned.get(one.dot()))
            .anyMatch(first -> Arrays.equals(first.value, value) && !first.replaces.covers(dot));
    audit.require(
        Check.NO_LATE_WRITE,
        !isLate,
        () ->
            "%s of %s was assigned again as %s after its acknowledgement"
                .formatted(text(value), key, dot));
  }

  /**
   * Checks siblings that a replica is about to store. The first replica that stores a value as a
   * tombstone may do so only after the value has expired.
   *
   * @param hasPassed tests whether the clocks of a majority have reached a time, in ms since 1970
   */
  public void stored(Key key, Siblings siblings, LongPredicate hasPassed) {
    Account account = accounts.get(key);
    for (Version version : siblings.versions()) {
      AssignedWrite write = account == null ? null : account.assigned.get(version.dot());
      boolean isDiscarded = version.deleted() && write != null && write.value != null;
      if (isDiscarded && account.discarded.add(version.dot())) {
        audit.require(
            Check.WRITTEN_VERSIONS,
            hasPassed.test(write.deadFromMillis),
            () -> version.dot() + " of " + key + " was discarded before it had expired");
      }
    }
  }

  public void collected(Key key, Digest tombstones) {
    Account account = of(key);
    account.collected.addAll(tombstones.dots());
    account.collectedHistory = account.collectedHistory.join(tombstones.context());
  }

  /**
   * Records that an operator accepts replicas that may lack writes. The operator thereby keeps each
   * of their versions that no reachable owner has replaced.
   *
   * @param accepted the merged siblings of those replicas, which exclude caught-up owners
   * @param ofOwners the merged siblings of the reachable owners
   */
  public void lossAccepted(Key key, Siblings accepted, Siblings ofOwners) {
    Siblings merged = accepted.join(ofOwners);
    accepted.versions().stream()
        .map(Version::dot)
        .filter(merged::has)
        .forEach(dot -> of(key).keptByOperator.put(dot, nanos.getAsLong()));
  }

  /**
   * Records an acknowledged write, and the earlier versions that the write must have replaced.
   *
   * @param isQuiet whether the run has no faults; if so, an overwrite must replace all earlier
   *     quorum writes, even with sloppy quorums
   */
  public void acknowledged(
      Request.Write write, Outcome.WriteDone done, long sentNanos, boolean isQuiet) {
    Key key = write.key();
    Account account = of(key);
    AssignedWrite version = account.assigned.get(done.dot());
    audit.require(
        Check.WRITTEN_VERSIONS,
        version != null,
        () -> done.dot() + " of " + key + " was acknowledged but never assigned");
    if (version == null) {
      return;
    }
    int quorum = done.n() / 2 + 1;
    account.acknowledged.put(
        done.dot(),
        new Acknowledged(
            done.dot(), sentNanos, nanos.getAsLong(), done.answered(), write.strict(), quorum));
    boolean isStrictQuorum = write.strict() && write.w().of(done.n()) >= quorum;
    if (write.replacesAll() && !write.latest() && (isQuiet || isStrictQuorum)) {
      for (Acknowledged earlier : account.acknowledged.values()) {
        Dot dot = earlier.dot();
        boolean isDue =
            earlier.at() < sentNanos
                && earlier.replicas() >= earlier.quorum()
                && (isQuiet || earlier.strict());
        boolean isMissed = isDue && !version.replaces.covers(dot) && !isCollected(key, dot);
        if (isDue
            && !(isMissed
                && audit.exempts(
                    Exemption.OVERWRITE_AFTER_LOST_COPY, lostDisks.copiesOf(key, dot) > 0))) {
          version.seen.add(dot);
          version.overwritten.add(dot);
        }
      }
    }
  }

  // Checks

  /** Returns the versions that were acknowledged to their clients. */
  Set<Dot> acknowledgedVersions(Key key) {
    return of(key).acknowledged.keySet();
  }

  /** Returns the versions that a strict quorum has acknowledged. */
  List<Dot> strictlyAcknowledged(Key key) {
    return of(key).acknowledged.values().stream()
        .filter(Acknowledged::isStrictQuorumWrite)
        .map(Acknowledged::dot)
        .toList();
  }

  /** Whether a version is a garbage-collected tombstone, or was replaced by such a tombstone. */
  public boolean isCollected(Key key, Dot dot) {
    return of(key).collectedHistory.covers(dot);
  }

  /** Returns all tombstones that were assigned for a key. */
  public List<Dot> tombstones(Key key) {
    return of(key).assigned.entrySet().stream()
        .filter(one -> one.getValue().value == null)
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Whether a listing must include the key: a strict quorum acknowledged a value before {@code at},
   * and the key was never deleted.
   */
  public boolean mustBeListed(Key key, long at) {
    Account account = of(key);
    return account.acknowledged.values().stream()
            .anyMatch(one -> wasStrictlyAcknowledged(key, one.dot(), at))
        && tombstones(key).isEmpty();
  }

  public boolean wasCollected(Key key, Dot dot) {
    return of(key).collected.contains(dot);
  }

  /**
   * Whether a strict quorum acknowledged this version before {@code at}, and the version was not
   * lost with a disk.
   */
  public boolean wasStrictlyAcknowledged(Key key, Dot dot, long at) {
    Acknowledged one = of(key).acknowledged.get(dot);
    return one != null && one.isStrictQuorumWrite() && one.at() < at && !isLost(key, one);
  }

  /** Checks the result of a strict read that began at {@code sentNanos}. */
  public void readStrictly(Key key, Siblings shown, long sentNanos) {
    check(
        key,
        shown,
        of(key).acknowledged.values().stream()
            .filter(one -> one.at() < sentNanos && one.isStrictQuorumWrite())
            .toList(),
        false);
  }

  /** Checks the siblings that the owners have after the cluster has converged. */
  public void atRest(Key key, Siblings held) {
    check(key, held, List.copyOf(of(key).acknowledged.values()), true);
  }

  private void check(Key key, Siblings shown, List<Acknowledged> promised, boolean isAtRest) {
    Account account = of(key);
    String subject = (isAtRest ? "at rest, " : "a strict read of ") + key;
    for (Version version : shown.versions()) {
      AssignedWrite assigned = account.assigned.get(version.dot());
      audit.require(
          Check.WRITTEN_VERSIONS,
          assigned != null
              && (version.deleted()
                  ? assigned.value == null || account.discarded.contains(version.dot())
                  : Arrays.equals(assigned.value, version.value())),
          () -> subject + " shows " + version + ", which no client wrote");
    }
    Set<Dot> accounted = accounted(account, shown);
    for (Acknowledged one : promised) {
      BooleanSupplier isExempt = () -> isLost(key, one);
      if (key.bucket().equals("latest")) {
        shown.versions().forEach(winner -> checkLatest(key, winner, one, isExempt, subject));
        continue;
      }
      audit.require(
          isAtRest ? Check.NO_LOST_WRITE : Check.STRICT_READ,
          accounted.contains(one.dot()) || isExempt.getAsBoolean(),
          () -> subject + " has lost " + one.dot() + ": " + describe(shown));
      AssignedWrite write = account.assigned.get(one.dot());
      for (Dot replaced : write.seen) {
        audit.require(
            write.overwritten.contains(replaced) ? Check.OVERWRITE : Check.REPLACED_STAYS_GONE,
            !shown.has(replaced)
                || isExempt.getAsBoolean()
                || isKeptByOperator(key, replaced, one)
                || lacksHistory(key, write, replaced, isAtRest),
            () -> subject + " shows " + replaced + ", which " + one.dot() + " has replaced");
      }
    }
  }

  /**
   * Whether the number of lost copies of a version is at least the number of replicas that
   * acknowledged the version, and no other copy survived. If so, counts {@link
   * Exemption#LOST_COPY}.
   */
  private boolean isLost(Key key, Acknowledged one) {
    return audit.exempts(
        Exemption.LOST_COPY,
        lostDisks.copiesOf(key, one.dot()) >= one.replicas()
            && lostDisks.tookLastCopy(key, one.dot()));
  }

  /**
   * Whether an operator kept the version {@code old} by accepting a loss after {@code write} began.
   * A later write must replace {@code old} as usual.
   */
  private boolean isKeptByOperator(Key key, Dot old, Acknowledged write) {
    Long acceptedNanos = of(key).keptByOperator.get(old);
    return audit.exempts(
        Exemption.ACCEPTED_LOSS_OF_DELETE,
        acceptedNanos != null && write.sentNanos() < acceptedNanos);
  }

  /**
   * Whether {@link Exemption#MISSING_HISTORY} explains why the version {@code old} is still
   * visible. The exemption applies if this write, or a write that it replaced, had an abbreviated
   * causal context that no owner could expand to cover {@code old}. Repair must eventually remove
   * {@code old}. At the end of a run, the exemption therefore also requires that a version that
   * replaced {@code old} has lost a copy.
   */
  private boolean lacksHistory(Key key, AssignedWrite write, Dot old, boolean isAtRest) {
    Map<Dot, AssignedWrite> assigned = of(key).assigned;
    boolean wasMissing =
        write.missingHistory.contains(old)
            || !write.replaces.covers(old)
                && write.seen.stream()
                    .anyMatch(dot -> assigned.get(dot).missingHistory.contains(old));
    return audit.exempts(
        Exemption.MISSING_HISTORY,
        wasMissing
            && (!isAtRest
                || write.seen.stream()
                    .anyMatch(dot ->
                        assigned.get(dot).seen.contains(old) && lostDisks.copiesOf(key, dot) > 0)));
  }

  /**
   * Checks the winning version in a last-write-wins bucket. Its write must not have been
   * acknowledged before the strict write {@code other} began.
   */
  private void checkLatest(
      Key key, Version winner, Acknowledged other, BooleanSupplier isExempt, String subject) {
    if (!other.isStrictQuorumWrite()) {
      return;
    }
    Acknowledged acknowledged = of(key).acknowledged.get(winner.dot());
    Supplier<String> message =
        () -> subject + " shows " + winner + " and not the later " + other.dot();
    boolean isEarlier =
        acknowledged != null
            && acknowledged.isStrictQuorumWrite()
            && acknowledged.at() < other.sentNanos();
    audit.require(
        Check.LATEST_WINS,
        !isEarlier || isExempt.getAsBoolean() || isLost(key, acknowledged),
        message);
  }

  /**
   * Returns the versions that other owners assigned to earlier attempts of the same write, and that
   * {@code version} has replaced.
   */
  private static List<Dot> otherVersions(Account account, AssignedWrite version) {
    return account.assigned.entrySet().stream()
        .filter(other -> version.replaces.covers(other.getKey()))
        .filter(other -> Arrays.equals(other.getValue().value, version.value))
        .map(Map.Entry::getKey)
        .toList();
  }

  /**
   * Returns the dots of all versions that are not lost. A version is not lost if it is visible, was
   * garbage-collected, or may legitimately have been replaced by a visible or collected version.
   */
  private static Set<Dot> accounted(Account account, Siblings shown) {
    Set<Dot> roots = new HashSet<>(account.collected);
    shown.versions().forEach(version -> roots.add(version.dot()));
    // A dead sibling that an accounted version replaced at a limit accounts for its own history.
    Set<Dot> accounted;
    do {
      accounted = replacedBy(account, roots);
    } while (roots.addAll(
        accounted.stream()
            .map(account.assigned::get)
            .filter(Objects::nonNull)
            .flatMap(version -> version.deadReplaced.stream())
            .toList()));
    return accounted;
  }

  /** Returns the given versions, and all versions that their clients may have replaced. */
  private static Set<Dot> replacedBy(Account account, Set<Dot> roots) {
    Set<Dot> accounted = new HashSet<>(roots);
    int before = -1; // versions with a lower number may have been overwritten
    for (Dot root : roots) {
      AssignedWrite assigned = account.assigned.get(root);
      if (assigned != null) {
        accounted.addAll(assigned.seen);
        before = Math.max(before, assigned.mayReplaceBelow);
      }
    }
    for (Map.Entry<Dot, AssignedWrite> entry : account.assigned.entrySet()) {
      boolean taken = accounted.contains(entry.getKey());
      before = taken ? Math.max(before, entry.getValue().mayReplaceBelow) : before;
    }
    for (Map.Entry<Dot, AssignedWrite> entry : account.assigned.entrySet()) {
      if (entry.getValue().number < before) {
        accounted.add(entry.getKey());
      }
    }
    for (Dot dot : List.copyOf(accounted)) {
      AssignedWrite assigned = account.assigned.get(dot);
      accounted.addAll(assigned == null ? List.of() : otherVersions(account, assigned));
    }
    return accounted;
  }

  public int acknowledgedCount() {
    return accounts.values().stream().mapToInt(account -> account.acknowledged.size()).sum();
  }

  public int assignedCount() {
    return accounts.values().stream().mapToInt(account -> account.assigned.size()).sum();
  }

  public int collectedCount() {
    return accounts.values().stream().mapToInt(account -> account.collected.size()).sum();
  }

  public static String describe(Siblings siblings) {
    return siblings.versions() + " after " + siblings.context();
  }
}
