package aitta.server.backup.continuous;

import aitta.core.codec.FeatureLevel;
import aitta.core.model.Key;
import aitta.core.version.Siblings;
import aitta.server.backup.SavedNode;
import aitta.server.backup.format.ClusterSecrets;
import aitta.server.backup.format.Manifest;
import aitta.server.backup.storage.DirectoryStorage;
import aitta.server.cluster.engine.LiveReplica;
import aitta.server.cluster.engine.SavedPosition;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.eventual.replica.table.RowNames;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** An in-memory owner of one range, which serves as the source of incremental backups. */
public final class SavedOwner implements IncrementSaver.Source {
  Runnable whileOpening = () -> {};
  int format = Manifest.FORMAT;
  int wholeSaves;
  boolean isPartial;

  private record Row(Siblings siblings, long change) {}

  static final int RANGE = 3;
  private static final int PART = SavedPosition.part(RANGE, false);
  private final String node;
  private final Map<byte[], Row> rows = new TreeMap<>(Arrays::compareUnsigned);
  private final Map<Key, Siblings> collectedContexts = new TreeMap<>();
  final Map<Long, List<DeadKey>> rounds = new TreeMap<>();
  private int taken;
  private long start = 1;
  private long next;
  private long collections;

  public SavedOwner(String node) {
    this.node = node;
  }

  Siblings get(Key key) {
    Row row = rows.get(RowNames.of(key));
    return row == null ? Siblings.EMPTY : row.siblings();
  }

  /** Returns a key's siblings, merged with the causal context of its garbage-collected versions. */
  Siblings everKnown(Key key) {
    return collectedContexts.getOrDefault(key, Siblings.EMPTY).join(get(key));
  }

  void join(Key key, Siblings siblings) {
    Siblings joined = get(key).join(siblings);
    if (!joined.equals(get(key))) {
      rows.put(RowNames.of(key), new Row(joined, next++));
    }
  }

  void collect(List<DeadKey> dead) {
    for (DeadKey one : dead) {
      Siblings held = get(one.key());
      collectedContexts.merge(
          one.key(), new Siblings(held.context(), List.of(), held.newest()), Siblings::join);
      rows.remove(RowNames.of(one.key()));
    }
    rounds.put(++collections, dead);
    next++;
  }

  /** Replaces this owner's table with a copy from another owner, as happens after disk damage. */
  void replaceTable(SavedOwner by) {
    taken++;
    start++;
    next = 0;
    rows.clear();
    by.rows.forEach((row, held) -> rows.put(row, new Row(held.siblings(), next++)));
    collections = by.collections;
    rounds.clear();
  }

  long collections() {
    return collections;
  }

  public IncrementSaver saver(Path backups, Clock clock) throws IOException {
    return new IncrementSaver(
        new IncrementFolder(new DirectoryStorage(backups.resolve(node))), this, clock);
  }

  @Override
  public List<LiveReplica> changed(Map<Integer, SavedPosition> saved) {
    whileOpening.run();
    return List.of(new Live());
  }

  private final class Live implements LiveReplica {
    @Override
    public SavedPosition position() {
      return new SavedPosition(PART, taken, start, next, collections, isPartial);
    }

    @Override
    public List<DeadKey> collectedKeys(long round) {
      return rounds.getOrDefault(round, List.of());
    }

    @Override
    public List<byte[]> changedSince(SavedPosition place) {
      long from = place.start() == start ? place.next() : 0;
      List<byte[]> names =
          rows.entrySet().stream()
              .filter(row -> row.getValue().change() >= from)
              .map(Map.Entry::getKey)
              .toList();
      return names.size() > 20 ? null : names;
    }

    @Override
    public void visit(Iterable<byte[]> names, Visitor visitor) throws IOException {
      wholeSaves += names == null ? 1 : 0;
      for (byte[] name : names == null ? rows.keySet() : names) {
        visitor.visit(name, rows.get(name).siblings());
      }
    }

    @Override
    public void close() {}
  }

  @Override
  public Set<Integer> parts() {
    return Set.of(PART);
  }

  @Override
  public ClusterSecrets secrets() {
    return new ClusterSecrets(List.of(SavedNode.SECRET), new byte[0]);
  }

  @Override
  public Manifest manifest(String fileName, Instant since) {
    return new Manifest(
        format,
        "always",
        "barn",
        "ring",
        node,
        SavedNode.RANGES,
        3,
        since.toString(),
        List.of("n0", "n1", "n2"),
        List.of(),
        List.of(new Manifest.SavedFile(fileName, 0)),
        FeatureLevel.SECOND);
  }
}
