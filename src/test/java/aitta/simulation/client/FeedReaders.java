package aitta.simulation.client;

import aitta.core.feed.FeedPosition;
import aitta.core.model.Key;
import aitta.core.request.ListEntry;
import aitta.core.version.ClientView;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.eventual.replica.table.ChangeEntries;
import aitta.simulation.check.Check;
import aitta.simulation.check.Exemption;
import aitta.simulation.cluster.SimulatedCluster;
import aitta.simulation.cluster.SimulatedNode;
import aitta.simulation.scenario.Option;
import aitta.simulation.scenario.Plan;
import aitta.simulation.scenario.StrongScenarios;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Simulated clients that read change feeds. Each client resumes from a random earlier cursor at a
 * random owner, and restarts from the beginning if its cursor is rejected. At the end of a run,
 * each client must have the same data as the owners.
 */
public final class FeedReaders {
  private static final int MAX_SAVED = 8;
  private static final int ALL = 1000;

  /**
   * The maximum number of responses that a client may need to read a range's change feed to its
   * end.
   */
  private static final int MAX_RESPONSES = 20;

  /**
   * A client's position in the change feed, and the keys that the client had received up to that
   * position.
   */
  private record Cursor(FeedPosition place, Map<Key, ListEntry> known) {
    static final Cursor BEGINNING = new Cursor(FeedPosition.BEGINNING, Map.of());
  }

  private static final class Reader {
    final int range;
    final String bucket;
    final boolean isStrong;
    final List<Cursor> saved = new ArrayList<>(List.of(Cursor.BEGINNING));
    Cursor cursor = Cursor.BEGINNING;

    Reader(int range, String bucket) {
      this.range = range;
      this.bucket = bucket;
      this.isStrong = SimulatedCluster.isStrong(bucket);
    }

    @Override
    public String toString() {
      return "reader of " + bucket + " in range " + range;
    }
  }

  private final SimulatedCluster cluster;
  private final List<Key> keys;

  private final SplittableRandom random;
  private final List<Reader> readers = new ArrayList<>();
  private boolean isAtRest;
  // Index of the owner to try next. It advances round-robin until an owner responds as the Raft
  // leader.
  private int leader;

  public FeedReaders(SimulatedCluster cluster, Plan plan) {
    this.cluster = cluster;
    this.keys = plan.keys();

    this.random = new SplittableRandom(~plan.seed());
    Set<String> followed = new HashSet<>();
    for (Key key : keys) {
      int range = key.range(SimulatedCluster.RANGES);
      if (followed.add(range + key.bucket())) {
        readers.add(new Reader(range, key.bucket()));
      }
    }
    if (cluster.has(Option.STRONG_BUCKET)) {
      Key strong = StrongScenarios.history(keys.get(0));
      readers.add(new Reader(StrongScenarios.rangeOf(strong), strong.bucket()));
    }
    readers.forEach(this::readLater);
  }

  private void readLater(Reader reader) {
    cluster
        .timeline()
        .after(
            random.nextLong(100_000_000, 3_000_000_000L),
            () -> {
              if (!isAtRest) {
                read(reader);
                readLater(reader);
              }
            });
  }

  private void read(Reader reader) {
    if (random.nextInt(4) == 0) {
      reader.cursor = reader.saved.get(random.nextInt(reader.saved.size()));
    }
    List<SimulatedNode> owners = cluster.ownersOf(reader.range);
    SimulatedNode owner = owners.get(random.nextInt(owners.size()));
    Cursor asked = reader.cursor;
    ask(
        owner,
        reader,
        1 + random.nextInt(3),
        next -> {
          if (reader.cursor == asked && random.nextInt(8) > 0) { // 1 in 8 responses is lost
            reader.cursor = next;
            save(reader);
          }
        });
  }

  private void save(Reader reader) {
    if (reader.saved.size() == MAX_SAVED) {
      reader.saved.remove(random.nextInt(MAX_SAVED));
    }
    reader.saved.add(reader.cursor);
  }

  /**
   * Requests the changes after the reader's cursor from an owner.
   *
   * @param then called with the next cursor; not called if the owner cannot serve the feed now
   */
  private void ask(SimulatedNode owner, Reader reader, int max, Consumer<Cursor> then) {
    if (!owner.isUp()) {
      return;
    }
    Cursor cursor = reader.cursor;
    RangeMessage.FetchChanges request =
        new RangeMessage.FetchChanges(
            1,
            reader.range,
            cluster.decidedSets().newest(reader.range).epoch(),
            reader.isStrong,
            reader.bucket,
            new byte[0],
            cursor.place(),
            max,
            isLatest(reader.bucket),
            false);
    owner
        .process()
        .handleRequest(
            owner.id,
            request,
            reply -> {
              if (reader.isStrong) {
                checkCursorAccepted(reader, cursor, reply);
              }
              if (reply instanceof RangeMessage.Changes changes) {
                cluster.log(
                    () -> reader + " at " + owner.id + ": " + cursor.place() + ", " + changes);

                Cursor next = new Cursor(changes.at(), known(cursor.known(), changes));
                if (!changes.more()) {
                  checkCaughtUp(owner, reader, next);
                }
                then.accept(next);
              } else if (reply instanceof PeerMessage.Refused refused
                  && (refused.reason() == Reason.FORGOTTEN
                      || refused.reason() == Reason.ROLLED_BACK)) {
                cluster.log(() -> reader + " at " + owner.id + ": must restart from the beginning");
                then.accept(Cursor.BEGINNING);
              }
            });
  }

  private void checkCursorAccepted(Reader reader, Cursor cursor, PeerMessage.PeerResponse reply) {
    boolean isRolledBack =
        reply instanceof PeerMessage.Refused refused && refused.reason() == Reason.ROLLED_BACK;
    cluster
        .audit()
        .require(
            Check.FEED_CURSOR_KEPT,
            !isRolledBack
                || cluster.audit().exemptions().containsKey(Exemption.OPERATOR_ACCEPTS_LOG),
            () -> "the leader does not know the position " + cursor.place() + " of a " + reader);
  }

  /**
   * Checks a client that has read the change feed to its end: the client must have every key that
   * was written before the owner's process started. This holds because a restarted owner
   * synchronizes with a peer before it serves the feed.
   */
  private void checkCaughtUp(SimulatedNode owner, Reader reader, Cursor cursor) {
    for (Key key : keysOf(reader)) {
      if (cluster.ledger().mustBeListed(key, owner.process().startedNanos())) {
        cluster
            .audit()
            .require(
                Check.FEED_CAUGHT_UP,
                cursor.known().containsKey(key)
                    || cluster
                        .audit()
                        .exempts(Exemption.FEED_OF_MANY_OWNERS, cluster.ownersOf(key).size() > 3),
                () ->
                    owner.id
                        + " reports the end of the feed to a "
                        + reader
                        + " that lacks "
                        + key);
      }
    }
  }

  private List<Key> keysOf(Reader reader) {
    return keys.stream()
        .filter(key -> key.bucket().equals(reader.bucket))
        .filter(key -> key.range(SimulatedCluster.RANGES) == reader.range)
        .toList();
  }

  private static boolean isLatest(String bucket) {
    return bucket.equals("latest");
  }

  private static Map<Key, ListEntry> known(
      Map<Key, ListEntry> before, RangeMessage.Changes changes) {
    Map<Key, ListEntry> known = new TreeMap<>(before);
    for (RangeMessage.Changed changed : changes.changes()) {
      Key key = changed.key();
      if (!key.isPart()) {
        known.keySet().removeIf(other -> other.isPart() && other.object().equals(key));
      }
      if (key.isPart() && !changed.isDeleted()) {
        known.remove(key.object()); // the object now consists of fields
      }
      known.put(key, changed.entry());
      if (changed.isDeleted()) {
        known.remove(key);
      }
    }
    return known;
  }

  // Checks

  /**
   * Checks that a change feed client ends up with the same data, whichever saved cursor and owner
   * it resumes from.
   */
  public void checkAtRest() {
    isAtRest = true;
    for (Reader reader : readers) {
      List<SimulatedNode> owners = cluster.ownersOf(reader.range);
      for (SimulatedNode owner : reader.isStrong ? owners.subList(0, 1) : owners) {
        Map<Key, List<Dot>> all = readAll(owner, reader, Cursor.BEGINNING);
        checkHasAllLiveKeys(owner, reader, all);
        for (Cursor saved : reader.saved) {
          Map<Key, List<Dot>> known = readAll(owner, reader, saved);
          // A strong object may expire between the two reads.
          boolean isComplete =
              known.equals(all)
                  || (reader.isStrong
                      ? known.equals(readAll(owner, reader, Cursor.BEGINNING))
                      : differsByLostVersions(known, all));
          cluster
              .audit()
              .require(
                  Check.FEED_COMPLETE,
                  isComplete,
                  () ->
                      "%s received %s after resuming from %s, but %s has %s"
                          .formatted(
                              reader,
                              known,
                              saved,
                              reader.isStrong ? "the leader" : owner.id,
                              all));
        }
      }
    }
  }

  /**
   * Whether lost disks explain every difference between two reads of the change feed. A difference
   * is explained if the feed may have delivered a version whose disk was lost afterwards.
   */
  private boolean differsByLostVersions(Map<Key, List<Dot>> known, Map<Key, List<Dot>> all) {
    return Stream.concat(known.keySet().stream(), all.keySet().stream())
        .distinct()
        .filter(key -> !Objects.equals(known.get(key), all.get(key)))
        .allMatch(key -> {
          // A feed client does not keep the tombstones that it has received, so take them from
          // the ledger.
          Stream<Dot> delivered =
              Stream.concat(
                  known.getOrDefault(key, List.of()).stream(),
                  cluster.ledger().tombstones(key).stream());
          return cluster
              .audit()
              .exempts(Exemption.FEED_OF_LOST_VERSION, delivered.anyMatch(dot -> isLost(key, dot)));
        });
  }

  private boolean isLost(Key key, Dot dot) {
    return cluster.lostDisks().copiesOf(key, dot) > 0
        && !cluster.ledger().isCollected(key, dot)
        && cluster.ownersOf(key).stream()
            .noneMatch(owner -> owner.process().state().held(key).context().covers(dot));
  }

  /**
   * Reads changes from the Raft leader of a strong range. Tries the owners one by one, and then all
   * at once. The second step is needed because leadership can move between two attempts, even
   * without faults.
   */
  private void askLeader(Reader reader) {
    List<SimulatedNode> owners = cluster.ownersOf(reader.range);
    for (int i = 0; i < 2 * owners.size(); i++, leader++) {
      SimulatedNode next = owners.get(leader % owners.size());
      if (ask(i < owners.size() ? List.of(next) : owners, reader)) {
        return;
      }
    }
    cluster.audit().fail(Check.FEED_PROGRESS, "no owner responds to a " + reader);
  }

  /**
   * Requests changes from the given owners and advances the reader's cursor. Returns whether any
   * owner responded.
   */
  private boolean ask(List<SimulatedNode> owners, Reader reader) {
    Cursor[] answered = new Cursor[1];
    owners.forEach(owner -> ask(owner, reader, ALL, next -> answered[0] = next));
    cluster.timeline().drain();
    // Wait until the Raft leader has confirmed its leadership and responded.
    for (int i = 0; reader.isStrong && answered[0] == null && i < 20; i++) {
      cluster.timeline().runUntil(cluster.timeline().now() + 50_000_000);
    }
    reader.cursor = answered[0] == null ? reader.cursor : answered[0];
    return answered[0] != null;
  }

  /** Reads the feed from a cursor to its end, and returns the live keys with their versions. */
  private Map<Key, List<Dot>> readAll(SimulatedNode owner, Reader reader, Cursor from) {
    Reader copy = new Reader(reader.range, reader.bucket);
    copy.cursor = from;
    Cursor before = null;
    for (int i = 0; before == null || !copy.cursor.place().equals(before.place()); i++) {
      cluster
          .audit()
          .require(
              Check.FEED_PROGRESS,
              i < MAX_RESPONSES,
              () -> reader + " does not reach the end at " + owner.id + ", from " + from);
      if (i == MAX_RESPONSES) {
        return Map.of();
      }
      before = copy.cursor;
      if (reader.isStrong) {
        askLeader(copy);
      } else {
        ask(List.of(owner), copy);
      }
    }
    Map<Key, List<Dot>> known = new TreeMap<>();
    long now = latestMillis(reader);
    copy.cursor
        .known()
        .forEach((key, entry) -> {
          boolean isLive =
              reader.isStrong || entry.versions().stream().anyMatch(version -> version.isLive(now));
          if (isLive) {
            known.put(key, entry.versions().stream().map(version -> version.dot()).toList());
          }
        });
    return known;
  }

  /**
   * Returns the highest wall-clock time among the range's owners. The owner whose clock is furthest
   * ahead may already have reported a key as expired.
   */
  private long latestMillis(Reader reader) {
    return cluster.ownersOf(reader.range).stream()
        .mapToLong(owner -> owner.clock.millis())
        .max()
        .orElseThrow();
  }

  private void checkHasAllLiveKeys(SimulatedNode owner, Reader reader, Map<Key, List<Dot>> known) {
    for (Key key : keysOf(reader)) {
      Siblings held = owner.process().state().held(key);
      boolean isLive =
          ClientView.of(held, isLatest(reader.bucket), latestMillis(reader))
              != ClientView.Nothing.INSTANCE;

      cluster
          .audit()
          .require(
              Check.FEED_COMPLETE,
              !isLive || known.containsKey(key),
              () -> reader + " does not receive " + key + " from " + owner.id);
    }
  }

  /**
   * Describes an owner that cannot serve its feed yet, or returns null if all owners can. Also
   * checks each owner's feed index.
   */
  public String whatIsUnsettled() {
    for (Reader reader : readers) {
      for (SimulatedNode owner :
          reader.isStrong ? List.<SimulatedNode>of() : cluster.ownersOf(reader.range)) {
        if (!ask(List.of(owner), new Reader(reader.range, reader.bucket))) {
          return reader + " cannot read the feed of " + owner.id;
        }
        String wrong =
            ChangeEntries.wrong(
                owner.process().state().disk(),
                owner.process().state().statistics().tableOf(reader.range, owner.id));
        cluster
            .audit()
            .require(
                Check.FEED_INDEX,
                wrong.isEmpty(),
                () -> "range " + reader.range + " of " + owner.id + ": " + wrong);
      }
    }
    return null;
  }
}
