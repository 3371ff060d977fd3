package aitta.server.store.listing;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.ListEntry;
import aitta.core.request.ListRequest;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import aitta.server.cluster.engine.ReplicaView;
import aitta.server.cluster.peer.message.ListingMessage;
import aitta.server.eventual.replica.table.Completeness;
import aitta.server.eventual.replica.table.EventualListing;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.RaftTables;
import aitta.server.strong.table.StrongListing;
import aitta.server.strong.table.WrittenRaftLog;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RowMergeTest {
  private static final long NOW = 1_000_000;

  @TempDir Path directory;
  private StateStore store;
  private long seqNr;
  private long counter;
  private int epoch = 1;

  @BeforeEach
  void open() {
    store = StateStore.open(directory, StateSettings.defaults());
    for (int range = 0; range < 4; range++) {
      apply(range, RowNames.CAUGHT_UP_IN, new Completeness.CaughtUp("directory", 1).toRow());
    }
  }

  @AfterEach
  void close() {
    store.close();
  }

  private void put(int range, String bucket, String key, String... values) {
    Siblings siblings = Siblings.EMPTY;
    for (String value : values) {
      siblings = siblings.write(Context.EMPTY, version(value));
    }
    apply(range, RowNames.of(Key.of(bucket, key)), SiblingsFormat.encode(siblings));
  }

  private Version version(String value) {
    Dot dot = new Dot(Dot.FIRST_RANDOM, ++counter);
    if (value.equals("deleted")) {
      return Version.tombstone(dot, counter, false);
    }
    long expires = value.equals("expired") ? NOW : 0;
    byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
    return new Version(dot, counter, false, false, expires, "a/b", "", bytes);
  }

  private void apply(int range, byte[] row, byte[] value) {
    TableId table = TableId.range(range, 1);
    store.apply(table, ++seqNr, List.of(RowChange.put(row, value)), new byte[0]);
  }

  private ListingMessage.Rows merge(
      IntFunction<TableId> tables,
      RaftTables strong,
      ListingMessage.ListRows request,
      long nowMillis,
      int maxRows) {
    return RowMerge.list(
        new EventualListing(store, tables, table -> epoch, () -> nowMillis),
        new StrongListing(strong),
        request,
        maxRows);
  }

  private RaftTables logs() {
    return new RaftTables(store, TableId::log, range -> 1);
  }

  private ListingMessage.Rows list(
      ListRequest.Show show, String from, String to, int limit, int max) {
    return merge(
        range -> range == 3 ? null : TableId.range(range, 1),
        logs(),
        listRows(show, from, to, limit, List.of(0, 1, 2, 3)),
        NOW,
        max);
  }

  private static ListingMessage.ListRows listRows(
      ListRequest.Show show, String from, String to, int limit, List<Integer> ranges) {
    return new ListingMessage.ListRows(
        9, ranges, from, to, limit, 1 << 20, show, false, false, Map.of());
  }

  private static List<String> names(ListingMessage.Rows rows) {
    return rows.entries().stream().map(ListEntry::name).toList();
  }

  @Test
  void liveKeysOfAllTablesAreListedInOrder() {
    put(0, "b", "k2", "v");
    put(1, "b", "k1", "v");
    put(2, "b", "k3", "v");
    put(2, "a", "k", "v");
    put(1, "b", "deleted", "deleted");
    put(1, "b", "expired", "expired");
    put(0, "b", "half", "deleted", "v");
    apply(0, new byte[] {0, 'i'}, new byte[] {1}); // a metadata row, which is not a key
    ListingMessage.Rows rows = list(ListRequest.Show.KEYS, "", "", 100, 100);
    assertThat(names(rows)).containsExactly("a\0k", "b\0half", "b\0k1", "b\0k2", "b\0k3");
    assertThat(rows.reached()).isEmpty();
    assertThat(rows.missing()).containsExactly(3);
    assertThat(rows.id()).isEqualTo(9);
    assertThat(names(list(ListRequest.Show.KEYS, "b\0k1", "b\0k3", 100, 100)))
        .containsExactly("b\0k1", "b\0k2");
  }

  @Test
  void truncatedResponseReportsTheRowToResumeFrom() {
    for (int i = 0; i < 9; i++) {
      put(i % 3, "b", "k" + i, i % 2 == 0 ? "v" : "deleted");
    }
    List<String> all = new ArrayList<>();
    String from = "";
    do {
      ListingMessage.Rows rows = list(ListRequest.Show.KEYS, from, "", 2, 3);
      all.addAll(names(rows));
      from = rows.reached();
    } while (!from.isEmpty());
    assertThat(all).containsExactly("b\0k0", "b\0k2", "b\0k4", "b\0k6", "b\0k8");
  }

  @Test
  void rangeIsReportedAsMissingIfItsTableIsDroppedBeforeTheScan() {
    put(0, "b", "k0", "v");
    put(1, "b", "k1", "v");

    ListingMessage.Rows rows =
        merge(
            range -> {
              TableId table = TableId.range(range, 1);
              if (range == 1) {
                store.drop(table);
              }
              return table;
            },
            logs(),
            listRows(ListRequest.Show.KEYS, "", "", 9, List.of(0, 1)),
            NOW,
            9);
    assertThat(names(rows)).containsExactly("b\0k0");
    assertThat(rows.missing()).containsExactly(1);
  }

  @Test
  void valuesAreOmittedUnlessRequested() {
    put(0, "b", "k", "one", "three");
    ListEntry meta = list(ListRequest.Show.META, "", "", 9, 9).entries().get(0);
    assertThat(meta.sizes()).containsExactly(3L, 5L);
    assertThat(meta.versions()).allSatisfy(v -> assertThat(v.value()).isEmpty());
    ListEntry whole = list(ListRequest.Show.VALUES, "", "", 9, 9).entries().get(0);
    assertThat(whole.versions().get(1).value()).isEqualTo("three".getBytes());
  }

  @Test
  void bucketWithManyKeysIsListedOnlyOnce() {
    for (int i = 0; i < 50; i++) {
      put(i % 3, "many", "k" + i, "v");
      put(i % 3, "gone", "k" + i, "deleted");
    }
    put(1, "a", "k", "v");
    put(2, "many.more", "k", "v");
    ListingMessage.Rows rows = list(ListRequest.Show.BUCKETS, "", "", 100, 1000);
    assertThat(names(rows)).containsExactly("a", "many", "many.more");
    ListingMessage.Rows first = list(ListRequest.Show.BUCKETS, "", "", 2, 1000);
    assertThat(names(first)).containsExactly("a", "many");
    assertThat(names(list(ListRequest.Show.BUCKETS, first.reached(), "", 2, 1000)))
        .containsExactly("many.more");
  }

  @Test
  void conflictListingUsesAnIndexToFindKeysWithSiblings() {
    put(0, "b", "k2", "one", "two");
    put(0, "b", "not in the index", "one", "two");
    put(1, "b", "k1", "one", "two", "three");
    put(1, "a", "dead", "deleted", "expired");
    put(2, "c", "resolved since", "one");
    index(0, "s", "b\0k2", "");
    index(1, "s", "a\0dead", "");
    index(1, "s", "b\0k1", "");
    index(2, "s", "c\0resolved since", "");
    index(2, "s", "c\0collected since", "");
    ListingMessage.Rows rows = list(ListRequest.Show.CONFLICTS, "", "", 100, 100);
    assertThat(names(rows)).containsExactly("b\0k1", "b\0k2");
    assertThat(rows.entries()).extracting(entry -> entry.versions().size()).containsExactly(3, 2);
    assertThat(rows.missing()).containsExactly(3);
    assertThat(names(list(ListRequest.Show.CONFLICTS, "b\0k1\0", "c", 100, 100)))
        .containsExactly("b\0k2");
  }

  @Test
  void bucketSizeIsSummedOverAllRangesEvenIfThePageLimitIsReached() {
    for (int range = 0; range < 3; range++) {
      index(range, "b", "many\0", "\2\7");
    }
    index(1, "b", "a\0", "\1\1");
    index(2, "b", "more\0", "\1\1");
    List<ListEntry> sizes = new ArrayList<>();
    String from = "";
    do {
      ListingMessage.Rows rows = list(ListRequest.Show.SIZES, from, "", 1, 1);
      sizes.addAll(rows.entries());
      from = rows.reached();
    } while (!from.isEmpty());
    assertThat(sizes).extracting(ListEntry::name).containsExactly("a\0", "many\0", "more\0");
    assertThat(sizes.get(1).sizes()).containsExactly(6L, 21L, 0L, 0L);
  }

  private void index(int range, String kind, String row, String value) {
    apply(range, ("\0" + kind + row).getBytes(), value.getBytes());
    apply(range, new byte[] {0, 'i'}, new byte[0]);
  }

  @Test
  void unreadableTableIsReportedAsMissing() {
    put(0, "b", "k1", "v");
    apply(1, RowNames.of(Key.of("b", "k2")), new byte[] {99, 1, 2});
    put(2, "b", "k3", "v");
    ListingMessage.Rows rows = list(ListRequest.Show.KEYS, "", "", 100, 100);
    assertThat(names(rows)).containsExactly("b\0k1", "b\0k3");
    assertThat(rows.missing()).containsExactly(3, 1);
  }

  @Test
  void raftLeaderListsAStrongBucketEvenIfItsEventuallyConsistentDataIsUnavailable() {
    WrittenRaftLog log = new WrittenRaftLog(store, 3);
    log.append(objects -> objects.setValue(Key.of("b", "k"), new byte[1], 0));
    log.append(objects -> {});
    var listRows =
        new ListingMessage.ListRows(
            9, List.of(3), "b\0", "b\1", 9, 1 << 20, ListRequest.Show.KEYS, false, true, Map.of());
    ListingMessage.Rows rows = merge(range -> null, logs(), listRows, NOW, 9);
    assertThat(names(rows)).containsExactly("b\0k");
    assertThat(rows.missing()).isEmpty();
  }

  @Test
  void listingOfAStrongBucketUsesRaftLogTimeToHideExpiredKeys() {
    WrittenRaftLog log = new WrittenRaftLog(store, 3);
    log.append(objects -> objects.setValue(Key.of("b", "k"), new byte[1], NOW));
    log.append(objects -> {});
    assertThat(strongKeys(logs().at(Map.of(3, NOW)), NOW - 45_000)).isEmpty();
    assertThat(strongKeys(logs().at(Map.of(3, NOW - 1)), NOW + 45_000)).containsExactly("b\0k");
    assertThat(strongKeys(logs(), NOW + 45_000))
        .as("keys at the time of the last log entry")
        .containsExactly("b\0k");
  }

  /** The replica discards its objects just before or after the listing takes its view. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void strongListingHasAllKeysOrReportsTheRangeAsMissing(int accessesBefore) {
    WrittenRaftLog log = new WrittenRaftLog(store, 3);
    log.append(objects -> objects.setValue(Key.of("b", "k"), new byte[1], 0));
    log.append(objects -> {});
    AtomicInteger accesses = new AtomicInteger();
    IntFunction<TableId> tables =
        range -> {
          if (accesses.getAndIncrement() == accessesBefore) {
            log.appendWhileCopying(objects -> objects.delete(Key.of("b", "k")));
            log.appendWhileCopying(objects -> {});
          }
          return TableId.log(range);
        };
    var request = listRows(ListRequest.Show.KEYS, "", "", 9, List.of(3, 2));
    ListingMessage.Rows rows =
        merge(
            range -> TableId.range(range, 1),
            new RaftTables(store, tables, range -> 1),
            request,
            NOW,
            9);
    assertThat(names(rows)).isEqualTo(rows.missing().isEmpty() ? List.of("b\0k") : List.of());
  }

  @Test
  void conflictsOfATableThatIsDroppedDuringTheListingAreReportedAsMissing() {
    put(0, "b", "k", "v", "w");
    index(0, "s", "b\0k", "");
    store.flush();
    TableId first = TableId.range(0, 1);
    IntFunction<TableId> tables =
        range -> {
          if (range == 1) {
            store.drop(first); // Its scan is open by now.
          }
          return TableId.range(range, 1);
        };
    var request = listRows(ListRequest.Show.CONFLICTS, "", "", 9, List.of(0, 1));
    assertThat(merge(tables, logs(), request, NOW, 9).missing()).containsExactly(0);
  }

  private List<String> strongKeys(RaftTables logs, long nowMillis) {
    var listRows =
        new ListingMessage.ListRows(
            9, List.of(3), "b\0", "b\1", 9, 1 << 20, ListRequest.Show.KEYS, false, true, Map.of());
    return names(merge(range -> null, logs, listRows, nowMillis, 9));
  }

  private ListingMessage.Rows sizes(RaftTables logs) {
    return merge(
        range -> TableId.range(range, 1),
        logs,
        listRows(ListRequest.Show.SIZES, "", "", 9, List.of(0, 1)),
        NOW,
        9);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void missingRangeAddsNothingToABucketSize(boolean failsDuringTheMerge) {
    index(0, "b", "b\0", "\2\7");
    index(1, "b", "b\0", "\2\7");
    if (failsDuringTheMerge) {
      apply(1, new byte[] {0, 'b', 'c', 0}, new byte[] {-1});
    } else {
      new WrittenRaftLog(store, 1).appendWhileCopying(objects -> {});
    }
    ListingMessage.Rows rows = sizes(logs());
    assertThat(rows.missing()).containsExactly(1);
    assertThat(rows.entries().get(0).sizes()).startsWith(2L, 7L);
  }

  @Test
  void raftTableThatIsAbsentOrWholeCountsOnlyAsAnOwners() {
    new WrittenRaftLog(store, 1).append(objects -> {});
    assertThat(sizes(logs()).missing()).isEmpty();
    assertThat(sizes(new RaftTables(store, TableId::log, range -> ReplicaView.NO_EPOCH)).missing())
        .containsExactly(0, 1);
  }

  @Test
  void eventualBucketIsListedWhileTheRaftReplicaIsIncomplete() {
    put(0, "b", "k", "v");
    new WrittenRaftLog(store, 0).appendWhileCopying(objects -> {});
    assertThat(list(ListRequest.Show.KEYS, "b\0", "b\1", 9, 9).missing()).doesNotContain(0);
  }

  @Test
  void tableThatHasJustLostKeysIsReportedAsMissing() {
    apply(0, RowNames.LOST_KEYS, new byte[1]);
    assertThat(list(ListRequest.Show.KEYS, "", "", 9, 9).missing()).contains(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {ReplicaView.NO_EPOCH, 1, 2, 3})
  void strictListingNeedsAReplicaThatCountsInTheCoordinatorsEpoch(int ofReplica) {
    epoch = ofReplica;
    var strict =
        new ListingMessage.ListRows(
            9, List.of(0), "b\0", "b\1", 9, 99, ListRequest.Show.KEYS, false, false, Map.of(0, 2));
    assertThat(merge(range -> TableId.range(range, 1), logs(), strict, NOW, 9).missing())
        .hasSize(ofReplica == 2 ? 0 : 1);
    assertThat(list(ListRequest.Show.KEYS, "b\0", "b\1", 9, 9).missing()).doesNotContain(0);
  }
}
