package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Precondition;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Records what each version replaced and what clients were promised, dot by dot and without
 * contexts. Reports wrong results of reads.
 */
final class WriteLedger {
  /** Precision to which the delay of a message is known. */
  private static final long ASSIGNED_LATE_NANOS = 10_000_000;

  /** Assigned version. */
  private static final class AssignedWrite {
    final Set<Dot> seen; // versions shown to its client, and all that those had replaced
    final int takesBelow; // it may have replaced any version with a lower number
    final int number; // among the versions of its key
    final byte[] value;
    long goneAt = Long.MAX_VALUE; // when its client had gone before it was assigned
    Context replaces = Context.EMPTY;

    AssignedWrite(Set<Dot> seen, int takesBelow, int number, byte[] value) {
      this.seen = seen;
      this.takesBelow = takesBelow;
      this.number = number;
      this.value = value;
    }
  }

  /** Acknowledged version. */
  private record Acknowledged(
      Dot dot, long asked, long at, int replicas, boolean strict, int quorum) {
    /** Whether a quorum of owners acknowledged it. */
    boolean isSure() {
      return strict && replicas >= quorum;
    }
  }

  /**
   * End of a client's wait.
   *
   * @param number of versions assigned before
   */
  private record GivenUp(long at, int number) {}

  private static final class Account {
    final Map<Dot, AssignedWrite> assigned = new LinkedHashMap<>();
    final Map<Dot, Acknowledged> acknowledged = new LinkedHashMap<>();
    final Set<Dot> collected = new HashSet<>();
    final Set<Dot> orphaned = new HashSet<>(); // on a removed node that will re-import them
    final Set<Dot> removed = new HashSet<>(); // all that such a node had, acknowledged or not
    final Map<Request.Supersedes, Set<Dot>> contexts = new HashMap<>();
    final Map<String, Precondition> conditions = new HashMap<>(); // by the value to write
    final Set<String> refused = new HashSet<>(); // values of writes whose precondition failed
    final Map<Precondition, String> winners = new HashMap<>(); // value that was written under it
    final Set<Dot> prepared = new HashSet<>(); // assigned, and not sent yet
    final Map<String, GivenUp> givenUp = new HashMap<>(); // by the value to write
  }

  private final Map<Key, Account> accounts = new LinkedHashMap<>();
  private final Consumer<String> wrong;
  private final LongSupplier nanos;
  private boolean diskIsLost;

  WriteLedger(Consumer<String> wrong, LongSupplier nanos) {
    this.wrong = wrong;
    this.nanos = nanos;
  }

  private Account of(Key key) {
    return accounts.computeIfAbsent(key, k -> new Account());
  }

  Set<Key> keys() {
    return accounts.keySet();
  }

  boolean isDiskLost() {
    return diskIsLost;
  }

  /** Size of the quorum that had to acknowledge the version. */
  int quorumOf(Key key, Dot dot) {
    return of(key).acknowledged.get(dot).quorum();
  }

  /** Notes that a disk was lost: from now on a single replica guarantees nothing. */
  void diskIsLost() {
    diskIsLost = true;
  }

  /**
   * Marks versions of a removed node as orphaned. Their re-import is not simulated, so they may be
   * missing. Versions acknowledged before its removal must be on other nodes.
   *
   * @param since time of its removal
   */
  void orphan(long since, Function<Key, Siblings> has) {
    accounts.forEach(
        (key, account) -> {
          Context all = has.apply(key).context();
          has.apply(key).versions().forEach(one -> account.removed.add(one.dot()));
          account.acknowledged.values().stream()
              .filter(one -> one.at() >= since && all.covers(one.dot()))
              .forEach(one -> account.orphaned.add(one.dot()));
        });
  }

  // Events

  /** Dots of the siblings shown to a client, and all that those had replaced. */
  Set<Dot> shown(Key key, Siblings siblings) {
    Set<Dot> dots = new HashSet<>();
    for (Version version : siblings.versions()) {
      dots.add(version.dot());
      AssignedWrite assigned = of(key).assigned.get(version.dot());
      if (assigned != null) {
        dots.addAll(assigned.seen);
      }
    }
    return dots;
  }

  /** Dots that a write's acknowledgement shows to its client. */
  Set<Dot> shownByWrite(Key key, Dot dot) {
    Set<Dot> dots = new HashSet<>(of(key).assigned.get(dot).seen);
    dots.add(dot);
    return dots;
  }

  /** Notes the versions that the client of a write has seen. */
  void writes(Key key, Request.Supersedes supersedes, Set<Dot> shown) {
    of(key).contexts.computeIfAbsent(supersedes, s -> new HashSet<>()).addAll(shown);
  }

  /** Notes the precondition under which a client writes a value that no other write has. */
  void asks(Request.Write write) {
    of(write.key()).conditions.put(text(write.content().value()), write.precondition());
  }

  /** Notes that a client was told that its precondition failed and nothing was done. */
  void refused(Request.Write write) {
    Account account = of(write.key());
    account.refused.add(text(write.content().value()));
    account.assigned.values().stream()
        .filter(one -> Arrays.equals(one.value, write.content().value()))
        .forEach(one -> refusedAndWritten(write.key(), one.value));
  }

  private void refusedAndWritten(Key key, byte[] value) {
    wrong.accept("a write of " + key + " was refused and yet done: " + text(value));
  }

  private static String text(byte[] value) {
    return new String(value, StandardCharsets.US_ASCII);
  }

  /**
   * Checks that no two conditional writes took effect over the same state. One has if its client
   * was told so, if its value was shown by a strict read, or if such a write came after it.
   */
  private void tookEffect(Key key, Account account, byte[] value) {
    Precondition condition = account.conditions.get(text(value));
    boolean deleted = account.assigned.values().stream().anyMatch(one -> one.value == null);
    if (condition instanceof Precondition.Matches
        || condition == Precondition.NothingLive.INSTANCE && !deleted) {
      String other = account.winners.put(condition, text(value));
      if (other == null && condition instanceof Precondition.Matches matches) {
        account.assigned.entrySet().stream()
            .filter(one -> matches.etags().contains(one.getKey().etag()))
            .filter(one -> one.getValue().value != null)
            .forEach(one -> tookEffect(key, account, one.getValue().value));
      } else if (other != null && !other.equals(text(value))) {
        wrong.accept(
            "two conditional writes of "
                + key
                + " took effect over the same state: "
                + other
                + " and "
                + text(value));
      }
    }
  }

  /** Notes that a client has closed its connection: its write must not replace later ones. */
  void givenUp(Request.Write write) {
    Account account = of(write.key());
    account.givenUp.put(
        text(write.content().value()), new GivenUp(nanos.getAsLong(), account.assigned.size()));
  }

  /**
   * Notes that a version is sent to a replica. One that was prepared for another node counts from
   * now on.
   */
  void sent(Key key, Siblings siblings) {
    Account account = of(key);
    if (!account.prepared.isEmpty()) {
      for (Version version : siblings.versions()) {
        if (account.prepared.remove(version.dot()) && !version.deleted()) {
          assignedAgain(account, version.value(), key, version.dot());
        }
      }
    }
  }

  /**
   * @param prepared whether the version is sent only if another node agrees
   */
  void assigned(Request.Write write, AssignedVersion assigned, boolean prepared) {
    Account account = of(write.key());
    Set<Dot> seen = new HashSet<>(account.contexts.getOrDefault(write.supersedes(), Set.of()));
    boolean all = write.supersedes() == Request.Supersedes.AllKnown.INSTANCE || write.latest();
    byte[] value = write.content() == null ? null : write.content().value();
    if (prepared) {
      account.prepared.add(assigned.dot());
    } else if (value != null) {
      assignedAgain(account, value, write.key(), assigned.dot());
    }
    int number = account.assigned.size();
    GivenUp end = value == null ? null : account.givenUp.get(text(value));
    int takesBelow = !all ? 0 : end == null ? number : end.number();
    AssignedWrite version = new AssignedWrite(seen, takesBelow, number, value);
    version.goneAt = end == null ? Long.MAX_VALUE : end.at();
    version.replaces = assigned.superseded();
    AssignedWrite before = account.assigned.put(assigned.dot(), version);
    if (before != null) {
      wrong.accept("dot " + assigned.dot() + " of " + write.key() + " was used twice");
    }
  }

  /**
   * Reports a write that gets a second version after its acknowledgement: it would replace later
   * writes. While the client waits, two versions are allowed; and so is one that the acknowledged
   * version replaces.
   */
  private void assignedAgain(Account account, byte[] value, Key key, Dot dot) {
    for (Acknowledged one : account.acknowledged.values()) {
      if (nanos.getAsLong() - one.at() > ASSIGNED_LATE_NANOS
          && Arrays.equals(account.assigned.get(one.dot()).value, value)
          && !account.assigned.get(one.dot()).replaces.covers(dot)) {
        wrong.accept(
            "what is "
                + one.dot()
                + " of "
                + key
                + " was assigned again as "
                + dot
                + " after it had been acknowledged");
      }
    }
  }

  /** Notes the siblings that a conditional write sends to replicas. */
  void judged(Key key, Siblings siblings) {
    siblings.versions().stream()
        .filter(version -> version.dot().writer() == Dot.CONDITIONAL)
        .forEach(version -> judged(key, version));
  }

  private void judged(Key key, Version version) {
    Account account = of(key);
    byte[] value = version.deleted() ? null : version.value();
    if (account.refused.contains(text(version.value()))) {
      refusedAndWritten(key, version.value());
    }
    int number = account.assigned.size();
    AssignedWrite before =
        account.assigned.putIfAbsent(
            version.dot(), new AssignedWrite(new HashSet<>(), number, number, value));
    if (before != null && !Arrays.equals(before.value, value)) {
      wrong.accept("the dot " + version.dot() + " of " + key + " was used twice");
    }
  }

  void collected(Key key, List<Dot> dots) {
    of(key).collected.addAll(dots);
  }

  /**
   * @param knows whether an overwrite replaces everything acknowledged strictly before; not if too
   *     few replicas were caught up
   * @param isQuiet whether the run has no faults; then an overwrite replaces everything
   *     acknowledged
   */
  void acknowledged(
      Request.Write write,
      Outcome.WriteDone done,
      long asked,
      long now,
      boolean knows,
      boolean isQuiet) {
    Account account = of(write.key());
    if (!account.assigned.containsKey(done.dot())) {
      wrong.accept(done.dot() + " was acknowledged but never assigned");
    }
    account.acknowledged.put(
        done.dot(),
        new Acknowledged(
            done.dot(),
            asked,
            now,
            done.answered(),
            write.strict() || write.precondition() != null,
            done.n() / 2 + 1));
    boolean everything = write.supersedes() == Request.Supersedes.AllKnown.INSTANCE;
    if (everything && !write.latest() && knows) {
      Set<Dot> taken = account.assigned.get(done.dot()).seen;
      account.acknowledged.values().stream()
          .filter(one -> one.at() < asked && one.replicas() >= one.quorum())
          .filter(one -> isQuiet || one.strict())
          .forEach(one -> taken.add(one.dot()));
    }
    if (write.content() != null) {
      tookEffect(write.key(), account, write.content().value());
    }
  }

  // Checks

  /**
   * Versions that every strict quorum must know, directly or through a later version. Empty for a
   * key with collected tombstones, as their versions leave no trace.
   */
  List<Dot> sure(Key key) {
    Account account = accounts.get(key);
    return account == null || !account.collected.isEmpty()
        ? List.of()
        : account.acknowledged.values().stream()
            .filter(this::isSure)
            .map(Acknowledged::dot)
            .toList();
  }

  /** Whether the key has a value since before {@code at}, and was never deleted. */
  boolean mustBeListed(Key key, long at) {
    Account account = of(key);
    return account.acknowledged.values().stream().anyMatch(one -> isSure(one) && one.at() < at)
        && account.assigned.values().stream().noneMatch(one -> one.value == null);
  }

  /** All such versions of a key, and those of a removed node, whose re-import is not simulated. */
  List<Dot> mayBeLost(Key key) {
    Account account = of(key);
    return account.assigned.keySet().stream()
        .filter(
            dot ->
                mayBeLost(key, dot) || account.removed.contains(dot) && account.collected.isEmpty())
        .toList();
  }

  boolean wasCollected(Key key, Dot dot) {
    return of(key).collected.contains(dot);
  }

  /** Whether a version may have been lost with a disk, as nobody was promised a second copy. */
  boolean mayBeLost(Key key, Dot dot) {
    Account account = of(key);
    Acknowledged one = account.acknowledged.get(dot);
    return diskIsLost && (one == null || one.replicas() < 2) && !account.collected.contains(dot);
  }

  /** Whether every quorum has known this version since before {@code at}. */
  boolean wasSure(Key key, Dot dot, long at) {
    Acknowledged one = of(key).acknowledged.get(dot);
    return one != null && isSure(one) && one.at() < at;
  }

  /** Checks the result of a strict read that began at {@code asked}. */
  void readStrictly(Key key, Siblings shown, long asked) {
    Account account = of(key);
    List<Acknowledged> before = new ArrayList<>();
    for (Acknowledged one : account.acknowledged.values()) {
      if (one.at() < asked && isSure(one)) {
        before.add(one);
      }
    }
    check(key, account, shown, before, "a strict read of ");
    for (Version version : shown.versions()) {
      tookEffect(key, account, version.value());
    }
  }

  /**
   * Checks what an owner has once the cluster is at rest.
   *
   * @param diskWasLost whether acknowledgements by less than a quorum do not count
   */
  void atRest(Key key, Siblings held, boolean diskWasLost) {
    Account account = of(key);
    List<Acknowledged> promised = new ArrayList<>();
    for (Acknowledged one : account.acknowledged.values()) {
      boolean isThere = !diskWasLost || one.replicas() >= Math.max(2, one.quorum());
      if (isThere && !account.orphaned.contains(one.dot())) {
        promised.add(one);
      }
    }
    check(key, account, held, promised, "at rest ");
  }

  /** Whether the version must be known; not if its only replica may have been lost. */
  private boolean isSure(Acknowledged one) {
    return one.isSure() && (!diskIsLost || one.replicas() > 1);
  }

  private void check(
      Key key, Account account, Siblings shown, List<Acknowledged> promised, String when) {
    if (key.bucket().equals("latest")) {
      checkLatest(key, account, shown, promised, when);
      return;
    }
    Set<Dot> accounted = accounted(account, shown);
    for (Acknowledged one : promised) {
      if (!accounted.contains(one.dot())) {
        wrong.accept(when + key + " has lost " + one.dot() + ": " + describe(shown));
      }
      for (Version version : shown.versions()) {
        if (account.assigned.get(one.dot()).seen.contains(version.dot())) {
          wrong.accept(
              when + key + " shows " + version + " again, which " + one.dot() + " had replaced");
        }
      }
    }
    for (Version version : shown.versions()) {
      AssignedWrite assigned = account.assigned.get(version.dot());
      if (assigned == null) {
        wrong.accept(when + key + " shows " + version + ", which no client wrote");
      } else if (!Arrays.equals(assigned.value, version.deleted() ? null : version.value())) {
        wrong.accept(when + key + " shows another value for " + version);
      }
    }
  }

  /**
   * Checks a bucket with "latest wins": an earlier write never wins over one that began after its
   * acknowledgement.
   */
  private void checkLatest(
      Key key, Account account, Siblings shown, List<Acknowledged> promised, String when) {
    for (Version version : shown.versions()) {
      Acknowledged winner = account.acknowledged.get(version.dot());
      AssignedWrite assigned = account.assigned.get(version.dot());
      for (Acknowledged one : promised) {
        boolean sure = winner != null && isSure(winner) && isSure(one);
        boolean late = assigned != null && isSure(one) && assigned.goneAt < one.asked();
        if (late || sure && winner.at() < one.asked()) {
          wrong.accept(when + key + " shows " + version + " and not the later " + one.dot());
        }
      }
    }
  }

  /** Versions of the same write that an earlier owner had made, and this one has replaced. */
  private static List<Dot> otherVersions(Account account, AssignedWrite version) {
    return account.assigned.entrySet().stream()
        .filter(other -> version.replaces.covers(other.getKey()))
        .filter(other -> Arrays.equals(other.getValue().value, version.value))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Dots of all versions shown or replaced by those shown. */
  private static Set<Dot> accounted(Account account, Siblings shown) {
    Set<Dot> roots = new HashSet<>(account.collected);
    shown.versions().forEach(version -> roots.add(version.dot()));
    Set<Dot> accounted = new HashSet<>(roots);
    int before = -1; // number of the latest version that may have replaced any other
    for (Dot root : roots) {
      AssignedWrite assigned = account.assigned.get(root);
      if (assigned != null) {
        accounted.addAll(assigned.seen);
        before = Math.max(before, assigned.takesBelow);
      }
    }
    for (Map.Entry<Dot, AssignedWrite> entry : account.assigned.entrySet()) {
      boolean taken = accounted.contains(entry.getKey());
      before = taken ? Math.max(before, entry.getValue().takesBelow) : before;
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

  int acknowledgedCount() {
    return accounts.values().stream().mapToInt(account -> account.acknowledged.size()).sum();
  }

  int assignedCount() {
    return accounts.values().stream().mapToInt(account -> account.assigned.size()).sum();
  }

  int collectedCount() {
    return accounts.values().stream().mapToInt(account -> account.collected.size()).sum();
  }

  static String describe(Siblings siblings) {
    return siblings.versions() + " after " + siblings.context();
  }
}
