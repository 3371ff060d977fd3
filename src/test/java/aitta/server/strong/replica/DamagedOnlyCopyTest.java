package aitta.server.strong.replica;

import static aitta.server.strong.replica.RaftReplicaUnderTest.RANGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.Outcome;
import aitta.core.raft.HardState;
import aitta.core.raft.Members;
import aitta.core.raft.Position;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.StoredSortedSet;
import aitta.core.strong.row.Transaction;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.persistence.state.table.Corruptions;
import aitta.server.persistence.state.table.DiskFullException;
import aitta.server.persistence.state.table.RowScan;
import aitta.server.persistence.state.table.RowStore;
import aitta.server.persistence.state.table.TableId;
import aitta.server.persistence.state.table.TableMark;
import aitta.server.strong.table.LostRaftLogs;
import aitta.server.strong.table.RaftFormat;
import aitta.server.strong.table.RaftTable;
import aitta.server.strong.table.RaftTables;
import aitta.server.strong.table.StoredRows;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how a Raft replica handles corrupt rows when it holds the only copy of its range. */
@Execution(ExecutionMode.CONCURRENT)
class DamagedOnlyCopyTest {
  private static final TableId TABLE = TableId.log(RANGE);

  @TempDir Path dir;
  private TestSystem system;
  private RaftReplicaUnderTest replica;
  private volatile Predicate<String> isDamaged = row -> false;
  private volatile boolean canDrop = true;
  private volatile TableId withDamagedMark; // the table whose metadata is corrupt, or null
  private volatile boolean isNothingApplied;
  private Members members = new Members(1, List.of(RaftReplicaUnderTest.SELF), List.of());
  private int keysOfRedis;
  private volatile HardState state; // if not null, returned instead of the stored hard state
  private final AtomicInteger drops = new AtomicInteger();

  @BeforeEach
  void fill() {
    system = TestSystem.real(dir);
    start(TABLE);
    for (String name : List.of("barley", "oats", "rye", "spelt", "wheat")) {
      replica.write(key(name), name, 0);
    }
    for (String sack : List.of("first", "second")) {
      replica.write(key("cart").inMap(sack), "1", 0);
      replica.write(key("wagon").inMap(sack + "-sack"), "1", 0);
    }
    replica.write(key("last"), "perhaps an entry alone", 0);
    system.stop(replica.actor);
  }

  @AfterEach
  void close() {
    system.close();
  }

  @Test
  void corruptReplicaRefusesRequestsUntilAnOperatorAcceptsTheDataLoss() {
    isDamaged = row -> row.equals("\0h");
    start(TABLE);
    assertThat(replica.write(key("new"), "1", 0))
        .isInstanceOfSatisfying(
            Outcome.QuorumNotMet.class,
            refused -> assertThat(refused.detail()).contains("damaged", "accept-loss"));
    assertThat(system.store().tables()).containsExactly(TABLE);
    acceptLoss();
    expect("barley", "cart", "last", "new", "oats", "rye", "spelt", "wagon", "wheat");
  }

  @Test
  void onlyObjectsWithADamagedRowAreLost() {
    isDamaged = row -> row.matches("(?s)\0So.*(oats|spelt)|\0Sf.*second-sack");
    start(TABLE);
    await().until(() -> replica.rows().stream().anyMatch(isDamaged));
    assertThat(replica.delete(key("oats"))).isInstanceOf(Outcome.QuorumNotMet.class);
    assertThat(replica.delete(key("barley"))).isInstanceOf(Outcome.WriteDone.class);
    acceptLoss();
    expect("cart", "last", "new", "rye", "wheat");
  }

  @Test
  void knownDamageHoldsUpAChangeOfOwners() {
    isDamaged = row -> row.matches("(?s)\0So.*oats");
    start(TABLE);
    replica.delete(key("oats"));
    await().until(() -> replica.states.isDamaged(RANGE));
    assertThat(replica.states.isSettled(RANGE, 1)).isFalse();

    acceptLoss();

    await().until(() -> replica.states.isSettled(RANGE, 1));
  }

  @Test
  void tableIsStillTheOnlyCopyWhileASecondOwnerIsBeingAdded() {
    members =
        new Members(2, List.of(RaftReplicaUnderTest.SELF, new NodeId("second")), members.owners());
    isDamaged = row -> row.equals("\0h");
    start(TABLE);
    await().until(() -> drops.get() > 0 || replica.states.isDamaged(RANGE));
    assertThat(drops).hasValue(0);

    acceptLoss();

    await().until(() -> drops.get() > 0);
    RaftTables tables = new RaftTables(system.store(), range -> TABLE.next());
    await().until(() -> !tables.find(RANGE, key("oats")).versions().isEmpty());
  }

  @Test
  void interruptedRepairOfACorruptReplicaResumesAfterARestart() {
    isDamaged = row -> row.equals("\0h");
    canDrop = false;
    start(TABLE);
    acceptLoss();
    await().until(() -> drops.get() > 0);
    system.stop(replica.actor);
    canDrop = true;
    start(TABLE);
    expect("barley", "cart", "last", "new", "oats", "rye", "spelt", "wagon", "wheat");
  }

  @Test
  void intactMapIsRecoveredEvenIfTheRowsStoredAfterItAreCorrupt() {
    isDamaged = row -> row.matches("(?s)\0So.*barley|\0Sk.*");
    start(TABLE);
    replica.delete(key("barley"));
    acceptLoss();
    expect("cart", "last", "new", "oats", "rye", "spelt", "wagon", "wheat");
  }

  @Test
  void repairRebuildsASortedSetIndexEvenIfAFullDiskInterruptsIt() {
    int members = 1_100; // large enough for the sorted set to need a rank index
    start(TABLE);
    List<String> words = new ArrayList<>(List.of("ZADD", "yields"));
    for (int i = 0; i < members; i++) {
      words.addAll(List.of(Integer.toString(-i), "field" + i));
    }
    replica.run(RaftReplicaUnderTest.command(words.toArray(String[]::new)));
    keysOfRedis++;
    await().until(() -> replica.rows().size() > 2 * members);
    system.stop(replica.actor);
    AtomicInteger reads = new AtomicInteger();
    isDamaged =
        row -> {
          if (row.matches("(?s)\0Sf.*field999") && reads.incrementAndGet() == 1) {
            throw new DiskFullException(
                "simulated full disk before the last member is copied", null);
          }
          return row.matches("(?s)\0h|\0S[cn].*");
        };
    start(TABLE);
    acceptLoss();
    expect("barley", "cart", "last", "new", "oats", "rye", "spelt", "wagon", "wheat");
    assertThat(reads).hasValueGreaterThan(1);
    try (StoredRows rows = new StoredRows(TABLE.next(), system.store())) {
      StoredSortedSet sortedSet =
          new ObjectStore(new Transaction(rows, 0, 0)).sortedSet(Key.of("redis-0", "yields"));
      assertThat(sortedSet.byScore(false)).hasSize(members);
      for (int i = 0; i < members; i += 99) {
        assertThat(sortedSet.rank(("field" + i).getBytes(StandardCharsets.UTF_8)))
            .isEqualTo(members - 1 - i);
      }
    }
  }

  /** The table is an unfinished snapshot, and the previous owner still has the complete data. */
  @Test
  void corruptPartlyReceivedSnapshotIsDiscardedAutomatically() {
    state = new HardState(1, 1, null, Position.START, HardState.Table.COPYING, false);
    isDamaged = row -> row.equals("\0z");
    start(TABLE);
    await().until(() -> drops.get() > 0 || replica.states.isDamaged(RANGE));
    assertThat(replica.states.isDamaged(RANGE)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void newReplicaWithCorruptRaftStateKeepsItsDataOnlyIfItReceivedACompleteSnapshot(
      boolean isWhole) {
    members = new Members(2, List.of(RaftReplicaUnderTest.SELF), List.of(new NodeId("before")));
    isNothingApplied = !isWhole;
    isDamaged = row -> row.equals("\0h");
    start(TABLE);
    await().until(() -> drops.get() > 0 || replica.states.isDamaged(RANGE));
    assertThat(replica.states.isDamaged(RANGE)).isEqualTo(isWhole);
  }

  @Test
  void objectsAreRecoveredFromATableWithCorruptMetadata() {
    start(TABLE);
    await().until(() -> replica.rows().stream().anyMatch(row -> row.endsWith("last")));
    system.stop(replica.actor);
    withDamagedMark = TABLE;
    isDamaged = row -> row.equals("\0h");
    start(TABLE);
    acceptLoss();
    expect("barley", "cart", "last", "new", "oats", "rye", "spelt", "wagon", "wheat");
  }

  @Test
  void replicaStartsEvenIfAnUnusedReplacementTableHasCorruptMetadata() {
    withDamagedMark = TABLE.next();
    start(TABLE);
    assertThat(replica.write(key("new"), "1", 0)).isInstanceOf(Outcome.WriteDone.class);
  }

  private void acceptLoss() {
    await().until(() -> replica.states.waiting().length == 1);
    replica.tell(RaftReplica.AcceptLoss.INSTANCE);
  }

  /**
   * Writes the object "new", then asserts that the salvaged table contains exactly the named
   * objects.
   */
  private void expect(String... names) {
    assertThat(replica.write(key("new"), "1", 0)).isInstanceOf(Outcome.WriteDone.class);
    RaftTables tables = new RaftTables(system.store(), range -> TABLE.next());
    await().until(() -> !tables.find(RANGE, key("new")).versions().isEmpty());
    List<String> found = new ArrayList<>();
    try (StoredRows rows = new StoredRows(TABLE.next(), system.store())) {
      ObjectStore objects = new ObjectStore(new Transaction(rows, 0, 0));
      objects.bucket("barn").objects().forEach(one -> found.add(text(one.key().name())));
      assertThat(objects.lastChange(key("new"))).isGreaterThan(objects.lastChange(key("last")));
    }
    assertThat(found).containsExactly(names);
    assertThat(tables.size(List.of(RANGE)).keys()).isEqualTo(names.length + keysOfRedis);
    assertThat(tables.isWhole(RANGE)).isTrue();
    assertThat(system.store().tables()).containsExactly(TABLE.next());
    assertThat(replica.states.waiting()).isEmpty();
  }

  private void start(TableId table) {
    LostRaftLogs lost = new LostRaftLogs(List.of(), 1, (ranges, loss) -> {}, this::drop);
    replica = new RaftReplicaUnderTest(system, damagedStore(), table, lost, members);
  }

  private TableId drop(TableId table) {
    drops.incrementAndGet();
    if (!canDrop) {
      throw new DiskFullException("no room", null);
    }
    system.store().drop(table);
    return table.next();
  }

  private RowStore damagedStore() {
    return proxy(
        RowStore.class,
        (proxy, method, arguments) -> {
          if (method.getName().equals("mark") && arguments[0].equals(withDamagedMark)) {
            throw Corruptions.of(withDamagedMark);
          }
          Object result = method.invoke(system.store(), arguments);
          boolean isOfTable = arguments != null && TABLE.equals(arguments[0]);
          if (isOfTable && isNothingApplied && method.getName().equals("mark")) {
            return ((Optional<?>) result).map(mark -> new TableMark(1, new byte[] {0, 0}));
          }
          if (isOfTable && method.getName().equals("get")) {
            check((byte[]) arguments[1]);
            if (state != null && Arrays.equals(RaftTable.STATE, (byte[]) arguments[1])) {
              return RaftFormat.encode(state);
            }
          }
          return isOfTable && result instanceof RowScan scan ? damaged(scan) : result;
        });
  }

  private RowScan damaged(RowScan scan) {
    return proxy(
        RowScan.class,
        (proxy, method, arguments) -> {
          Object result = method.invoke(scan, arguments);
          if (Boolean.TRUE.equals(result)) {
            check(scan.row());
          }
          return result;
        });
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private void check(byte[] row) {
    if (isDamaged.test(text(row))) {
      throw Corruptions.of(TABLE);
    }
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }

  private static Key key(String name) {
    return Key.of("barn", name);
  }
}
