package aitta.simulation;

import aitta.core.feed.Place;
import aitta.core.model.Key;
import aitta.core.quorum.ListEntry;
import aitta.core.quorum.ListRequest;
import aitta.core.version.ClientView;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.server.peer.PeerMessage;
import aitta.server.peer.PeerMessage.Reason;
import aitta.server.peer.RangeMessage;
import aitta.server.replica.ChangeEntries;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Readers that follow buckets. Each goes on from any cursor that it ever had, at any owner. At rest
 * it knows what the owners have, or was told to begin anew.
 */
final class FeedReaders {
  private static final int MAX_SAVED = 8;
  private static final int ALL = 1000;

  /** More than any reader needs to come to the end of a range. */
  private static final int MAX_ANSWERS = 20;

  /** Where a reader is, and what it knows there. */
  private record Cursor(Place place, Map<Key, ListEntry> known) {
    static final Cursor BEGINNING = new Cursor(Place.BEGINNING, Map.of());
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
  private final LostChanges lost;
  private final SplittableRandom random;
  private final List<Reader> readers = new ArrayList<>();
  private boolean isAtRest;
  private int leader; // counts through the owners of strong objects; stays at one that answers

  FeedReaders(SimulatedCluster cluster, Plan plan) {
    this.cluster = cluster;
    this.keys = plan.keys();
    this.lost = new LostChanges(cluster);
    this.random = new SplittableRandom(~plan.seed());
    Set<String> followed = new HashSet<>();
    for (Key key : keys) {
      int range = key.range(SimulatedCluster.RANGES);
      if (followed.add(range + key.bucket())) {
        readers.add(new Reader(range, key.bucket()));
      }
    }
    if (cluster.isStrong()) {
      Key strong = StrongScenes.history(keys.get(0));
      readers.add(new Reader(StrongScenes.rangeOf(strong), strong.bucket()));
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
          if (reader.cursor == asked && random.nextInt(8) > 0) { // else the answer is lost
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
   * Asks an owner for what comes behind the reader's cursor.
   *
   * @param then given the next cursor, unless the owner cannot answer now
   */
  private void ask(SimulatedNode owner, Reader reader, int max, Consumer<Cursor> then) {
    if (!owner.isUp()) {
      return;
    }
    Cursor cursor = reader.cursor;
    RangeMessage.FetchChanges question =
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
        .answer(
            owner.id,
            question,
            reply -> {
              if (reply instanceof RangeMessage.Changes changes) {
                cluster.tell(
                    () -> reader + " at " + owner.id + ": " + cursor.place() + ", " + changes);
                if (!isAtRest && !reader.isStrong) {
                  changes.changes().forEach(one -> lost.told(owner, one));
                  keysOf(reader).forEach(key -> lost.passedOver(owner, key.object()));
                }
                Cursor next = new Cursor(changes.at(), known(owner, cursor.known(), changes));
                if (!changes.more()) {
                  checkIsNew(owner, reader, next);
                }
                then.accept(next);
              } else if (reply instanceof PeerMessage.Refused refused
                  && refused.reason() == Reason.FORGOTTEN) {
                cluster.tell(() -> reader + " at " + owner.id + ": has to begin anew");
                then.accept(Cursor.BEGINNING);
              }
            });
  }

  /**
   * Checks that who is told that there is nothing more knows what was there before the owner was
   * started: it has compared its data since.
   */
  private void checkIsNew(SimulatedNode owner, Reader reader, Cursor cursor) {
    for (Key key : keysOf(reader)) {
      if (cluster.ownersOf(key).size() <= 3
          && cluster.ledger().mustBeListed(key, owner.process().startedNanos())
          && !cursor.known().containsKey(key)) {
        cluster.wrong(owner.id + " has nothing more for a " + reader + " who lacks " + key);
      }
    }
  }

  private List<Key> keysOf(Reader reader) {
    return keys.stream()
        .filter(key -> !key.isPart() && key.bucket().equals(reader.bucket))
        .filter(key -> key.range(SimulatedCluster.RANGES) == reader.range)
        .toList();
  }

  private static boolean isLatest(String bucket) {
    return bucket.equals("latest");
  }

  private static Map<Key, ListEntry> known(
      SimulatedNode owner, Map<Key, ListEntry> before, RangeMessage.Changes changes) {
    Map<Key, ListEntry> known = new TreeMap<>(before);
    for (RangeMessage.Changed changed : changes.changes()) {
      Key key = changed.key();
      if (!key.isPart()) {
        known.keySet().removeIf(other -> other.isPart() && other.object().equals(key));
      }
      if (key.isPart() && !changed.isDeleted()) {
        known.remove(key.object()); // it has fields now
      }
      known.put(key, changed.entry());
      if (changed.isDeleted()) {
        known.remove(key);
      } else if (changed.entry().kind() != null
          && !SimulatedCluster.isStrong(key.bucket())) { // its fields have to be read again
        Siblings object = owner.process().state().held(key);
        owner
            .process()
            .state()
            .parts(key)
            .forEach((part, held) -> readField(owner, part, held.withObject(object), known));
      }
    }
    return known;
  }

  private static void readField(
      SimulatedNode owner, Key part, Siblings held, Map<Key, ListEntry> known) {
    ClientView view =
        ClientView.of(held, isLatest(part.bucket()), owner.clock.millis()); // as an owner tells it
    if (view instanceof ClientView.One one) {
      known.put(part, ListEntry.of("", List.of(one.version()), ListRequest.Show.META));
    } else if (view instanceof ClientView.Several several) {
      known.put(part, ListEntry.of("", several.versions(), ListRequest.Show.META));
    }
  }

  // Checks

  /** Checks that whoever goes on from any cursor at any owner knows the same in the end. */
  void checkAtRest() {
    isAtRest = true;
    for (Reader reader : readers) {
      List<SimulatedNode> owners = cluster.ownersOf(reader.range);
      for (SimulatedNode owner : reader.isStrong ? owners.subList(0, 1) : owners) {
        Map<Key, List<Dot>> all = readAll(owner, reader, Cursor.BEGINNING);
        checkIsWhole(owner, reader, all);
        for (Cursor saved : reader.saved) {
          Map<Key, List<Dot>> known = readAll(owner, reader, saved);
          Map<Key, List<Dot>> told = new TreeMap<>(all);
          for (Key key : List.copyOf(known.keySet())) {
            if (!reader.isStrong && known.get(key).stream().anyMatch(dot -> lost.has(key, dot))) {
              known.remove(key);
              told.remove(key);
            }
          }
          told.keySet()
              .removeIf(key -> !known.containsKey(key) && lost.hasEndOf(key, saved.known()));
          for (Key key : keysOf(reader)) { // the reader may have been told of a delete
            if (cluster.ledger().mayBeLost(key).stream()
                .anyMatch(dot -> lost.isUnknown(key, dot))) {
              known.remove(key);
              told.remove(key);
            }
            for (Key field : partlyExpired(owner, key)) {
              known.remove(field);
              told.remove(field);
            }
            if (told.containsKey(key) && isEarlierSum(owner, key, known.get(key))) {
              known.put(key, told.get(key));
            }
          }
          boolean hasEnded = // a time to live, between the two reads
              reader.isStrong && known.equals(readAll(owner, reader, Cursor.BEGINNING));
          if (!known.equals(told) && !hasEnded) {
            String who = reader.isStrong ? "the leader" : owner.id.toString();
            cluster.wrong(
                reader + " knows " + known + " from " + saved + " on, " + who + " has " + all);
          }
        }
      }
    }
  }

  /**
   * Fields of which one version has expired, and another one lives on. That is announced when the
   * store writes it down, which runs that wait for collections demand.
   */
  private static List<Key> partlyExpired(SimulatedNode owner, Key key) {
    Siblings object = owner.process().state().held(key);
    long now = owner.clock.millis();
    List<Key> fields = new ArrayList<>();
    owner
        .process()
        .state()
        .parts(key)
        .forEach(
            (part, held) -> {
              Siblings field = held.withObject(object);
              int left = field.shown(now).versions().size();
              if (field.hasLive(now) && left < field.shown(0).versions().size()) {
                fields.add(part);
              }
            });
    return fields;
  }

  /**
   * Whether a reader knows the sum of just the versions that an owner has, from before one of them
   * expired. It has missed no change then: an expiry is none.
   */
  private static boolean isEarlierSum(SimulatedNode owner, Key key, List<Dot> known) {
    Siblings held = owner.process().state().held(key);
    return held.isNumber()
        && held.shown(0).versions().stream()
            .map(version -> version.expiresAtMillis())
            .filter(end -> end != 0 && end <= owner.clock.millis())
            .map(end -> ClientView.of(held, isLatest(key.bucket()), end - 1))
            .anyMatch(
                view ->
                    view instanceof ClientView.One one
                        && List.of(one.version().dot()).equals(known));
  }

  /**
   * Asks the owners in turn until one leads, then all at once: also at rest a better one may take
   * over, each time just before or after its turn.
   */
  private void askLeader(Reader reader) {
    List<SimulatedNode> owners = cluster.ownersOf(reader.range);
    for (int i = 0; i < 2 * owners.size(); i++, leader++) {
      SimulatedNode next = owners.get(leader % owners.size());
      if (ask(i < owners.size() ? List.of(next) : owners, reader)) {
        return;
      }
    }
    cluster.wrong("nobody answers a " + reader);
  }

  /** Asks owners, and says whether one has answered. */
  private boolean ask(List<SimulatedNode> owners, Reader reader) {
    Cursor[] answered = new Cursor[1];
    owners.forEach(owner -> ask(owner, reader, ALL, next -> answered[0] = next));
    cluster.timeline().drain();
    for (int i = 0; reader.isStrong && answered[0] == null && i < 20; i++) { // it has to lead
      cluster.timeline().runUntil(cluster.timeline().now() + 50_000_000);
    }
    reader.cursor = answered[0] == null ? reader.cursor : answered[0];
    return answered[0] != null;
  }

  /** Keys with their versions, as a reader knows them once an owner has nothing new. */
  private Map<Key, List<Dot>> readAll(SimulatedNode owner, Reader reader, Cursor from) {
    Reader copy = new Reader(reader.range, reader.bucket);
    copy.cursor = from;
    Cursor before = null;
    for (int i = 0; before == null || !copy.cursor.place().equals(before.place()); i++) {
      if (i == MAX_ANSWERS) {
        cluster.wrong(reader + " comes to no end at " + owner.id + ", from " + from);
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
        .forEach(
            (key, entry) -> {
              boolean isLive =
                  reader.isStrong
                      || entry.versions().stream().anyMatch(version -> version.isLive(now));
              if (isLive) {
                known.put(key, entry.versions().stream().map(version -> version.dot()).toList());
              }
            });
    return known;
  }

  /** Time of the owner whose clock is ahead: it may have told that a key has expired. */
  private long latestMillis(Reader reader) {
    return cluster.ownersOf(reader.range).stream()
        .mapToLong(owner -> owner.clock.millis())
        .max()
        .orElseThrow();
  }

  private void checkIsWhole(SimulatedNode owner, Reader reader, Map<Key, List<Dot>> known) {
    for (Key key : keysOf(reader)) {
      Siblings held = owner.process().state().held(key);
      boolean isLive =
          ClientView.of(held, isLatest(reader.bucket), latestMillis(reader))
              != ClientView.Nothing.INSTANCE;
      boolean hasFields = !owner.process().state().parts(key).isEmpty(); // told in their place
      if (isLive && !known.containsKey(key) && !hasFields) {
        cluster.wrong(reader + " is not told of " + key + " by " + owner.id);
      }
    }
  }

  /** Says which owner nobody can follow; null if all can be followed, and their indexes agree. */
  String whatIsUnsettled() {
    for (Reader reader : readers) {
      for (SimulatedNode owner :
          reader.isStrong ? List.<SimulatedNode>of() : cluster.ownersOf(reader.range)) {
        if (!ask(List.of(owner), new Reader(reader.range, reader.bucket))) {
          return reader + " cannot follow " + owner.id;
        }
        String wrong =
            ChangeEntries.wrong(
                owner.process().state().disk(),
                owner.process().state().statistics().tableOf(reader.range, owner.id));
        if (!wrong.isEmpty()) {
          cluster.wrong("range " + reader.range + " of " + owner.id + ": " + wrong);
        }
      }
    }
    return null;
  }
}
