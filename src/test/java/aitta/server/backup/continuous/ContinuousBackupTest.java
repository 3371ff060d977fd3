package aitta.server.backup.continuous;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.api.Alert;
import aitta.api.BackupReport;
import aitta.api.BackupReport.State;
import aitta.api.BackupSchedule;
import aitta.core.feed.FeedPosition;
import aitta.core.model.Key;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.SavedNode;
import aitta.server.backup.format.NodeIdentity;
import aitta.server.backup.format.SavedRounds;
import aitta.server.backup.format.TimeSpan;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.BackupStorage;
import aitta.server.backup.storage.Directories;
import aitta.server.backup.storage.DirectoryStorage;
import aitta.server.backup.storage.UnreliableStorage;
import aitta.server.cluster.settings.BucketSamples;
import aitta.server.persistence.state.table.TableDroppedException;
import aitta.server.persistence.state.table.TableId;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the continuous backup of a node that has a real state store. */
class ContinuousBackupTest {
  private static final Key KEY = Key.of("barn", "rye");

  @TempDir Path home;
  private Instant now = Instant.parse("2026-12-21T10:00:00Z");
  private BackupSchedule schedule;
  private BackupStorage storage;
  private SavedNode node;
  private ContinuousBackup backup;

  private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);

  @BeforeEach
  void open() {
    node = new SavedNode(home, home.resolve("b"), "n1", clock);
    storage = new DirectoryStorage(home.resolve("b"));
    backup = backupOf(node);
  }

  @AfterEach
  void close() {
    backup.close();
    node.close();
  }

  private void passes(Duration time) {
    now = now.plus(time);
    backup.saveIfDue();
  }

  private static Siblings siblings(int number) {
    Dot dot = new Dot(-5, number);
    return Siblings.of(new Version(dot, number, false, false, 0, "text/plain", "", new byte[1]));
  }

  private ContinuousBackup backupOf(SavedNode one) {
    NodeIdentity identity = new NodeIdentity("barn", "ring-1", "n1", SavedNode.RANGES, 3);
    return new ContinuousBackup(storage, identity, () -> schedule, one, clock);
  }

  private List<Siblings> saved(Instant at) throws IOException {
    List<Siblings> found = new ArrayList<>();
    try (SavedCluster cluster = SavedCluster.open(Directories.of(home.resolve("b/shop/n1")), at)) {
      cluster.visit(KEY.range(SavedNode.RANGES), text -> {}, entry -> found.add(entry.siblings()));
    }
    return found;
  }

  @Test
  void writesIncrementalBackupsOnSchedule() throws IOException {
    passes(Duration.ZERO);
    assertThat(backup.age()).isNull();
    assertThat(backup.report("shop")).isNull();
    schedule = BackupSchedule.parse("shop every 1m keep 7d");
    node.put(KEY, siblings(1));
    Instant first = now;
    passes(Duration.ZERO);
    node.put(KEY, siblings(2));
    passes(Duration.ofSeconds(59));
    assertThat(backup.age()).isEqualTo(Duration.ofSeconds(59));
    passes(Duration.ofSeconds(1));
    assertThat(backup.age()).isZero();
    assertThat(saved(first)).containsExactly(siblings(1));
    assertThat(saved(null)).containsExactly(siblings(2));
    BackupReport.Node report = backup.report("shop");
    assertThat(report.state()).isEqualTo(State.RUNNING);
    assertThat(report.saved()).isEqualTo("2026-12-21T10:01:00Z");
    schedule = null;
    passes(Duration.ofMinutes(1));
    assertThat(backup.age()).isNull();
    assertThat(backup.report("shop")).isNull();
    assertThat(node.backup.status("shop").report().state()).isEqualTo(State.DONE);
  }

  @Test
  void failingBackupRaisesAnAlertAndKeepsItsAgeAcrossARestart() {
    schedule = BackupSchedule.parse("shop every 1m keep 7d");
    passes(Duration.ZERO);
    now = now.plus(Duration.ofMinutes(4));
    assertThat(backup.alert()).isEmpty();
    now = now.plus(Duration.ofMinutes(1));
    assertThat(backup.alert().map(Alert::kind)).contains("backup-overdue");

    close();
    open();
    assertThat(backup.age()).isEqualTo(Duration.ofMinutes(5));
    node.diskFull = true;
    passes(Duration.ofMinutes(1));
    assertThat(backup.age()).isEqualTo(Duration.ofMinutes(6));
    assertThat(backup.alert().map(Alert::kind)).contains("backup-failing");

    node.diskFull = false;
    passes(Duration.ofMinutes(1));
    assertThat(backup.age()).isZero();
    assertThat(backup.alert()).isEmpty();
  }

  @Test
  void fileIsDiscardedIfTheDiskFillsUpWhileItIsWritten() throws IOException {
    schedule = BackupSchedule.parse("shop every 1m keep 7d");
    node.put(KEY, siblings(1));
    AtomicInteger checks = new AtomicInteger();
    node.onDiskCheck = () -> node.diskFull = checks.incrementAndGet() > 1;
    passes(Duration.ZERO);
    assertThat(backup.report("shop").detail()).contains("the disk is full");
    assertThat(storage.folder("shop").folder("n1").list().files()).isEmpty();
  }

  @Test
  void incrementIsRepeatedAtOnceIfARangeMovesAwayWhileItIsWritten() throws IOException {
    schedule = BackupSchedule.parse("shop every 1m keep 7d");
    passes(Duration.ZERO);
    node.put(KEY, siblings(1));
    AtomicInteger checks = new AtomicInteger();
    node.onDiskCheck =
        () -> {
          if (checks.incrementAndGet() == 2) {
            throw new TableDroppedException(SavedNode.table(KEY));
          }
        };
    passes(Duration.ofMinutes(1));
    assertThat(backup.alert()).isEmpty();
    passes(Duration.ZERO);
    assertThat(saved(null)).containsExactly(siblings(1));
  }

  @Test
  void changeOfOnlyThePropertiesOrTheMembersIsBackedUp() throws IOException {
    schedule = BackupSchedule.parse("shop every 1m keep 7d");
    passes(Duration.ZERO);
    node.settings = BucketSamples.stored("barn", Map.of("ttl", "5s"));
    passes(Duration.ofMinutes(1));
    try (SavedCluster cluster = SavedCluster.open(List.of(storage.folder("shop")), null)) {
      assertThat(cluster.buckets()).containsOnlyKeys("barn");
    }
    node.members = List.of("n1", "n3");
    passes(Duration.ofMinutes(1));
    try (SavedCluster cluster = SavedCluster.open(List.of(storage.folder("shop")), null)) {
      assertThat(cluster.missing()).containsExactly("n3");
    }
  }

  @Test
  void nextBackupIncludesTheChangesThatAFailedBackupMissed() throws IOException {
    schedule = BackupSchedule.parse("shop every 1m keep 7d");
    Path folder = home.resolve("b/shop");
    Files.createDirectories(home.resolve("b"));
    Files.createFile(folder);
    node.put(KEY, siblings(1));
    passes(Duration.ZERO);
    assertThat(backup.report("shop").state()).isEqualTo(State.FAILED);
    assertThat(backup.report("shop").detail()).contains("shop").doesNotContain("Exception");
    Files.delete(folder);
    passes(Duration.ofMinutes(1));
    assertThat(backup.report("shop").state()).isEqualTo(State.RUNNING);
    node.diskFull = true;
    node.put(KEY, siblings(2));
    passes(Duration.ofMinutes(1));
    assertThat(backup.report("shop").detail()).contains("full");
    assertThat(backup.age()).isEqualTo(Duration.ofMinutes(1));
    node.diskFull = false;
    passes(Duration.ofMinutes(1));
    assertThat(saved(null)).containsExactly(siblings(2));
  }

  /**
   * A crash loses events that were already backed up, and new events reuse their sequence numbers.
   */
  @Test
  void backsUpWritesThatReuseSequenceNumbersAfterACrash() throws IOException {
    schedule = BackupSchedule.parse("shop every 1m keep 7d");
    node.put(KEY, siblings(1));
    node.put(KEY, siblings(2));
    passes(Duration.ZERO);
    try (SavedNode after = new SavedNode(home.resolve("after"), home, "n1", clock)) {
      after.put(KEY, siblings(1));
      after.places = after.places.started(8, FeedPosition.firstNumberAfter(1));
      after.put(KEY, siblings(3));
      now = now.plus(Duration.ofMinutes(1));
      backupOf(after).saveIfDue();
      assertThat(saved(null)).containsExactly(siblings(3));
    }
  }

  @Test
  void nextBackupCopiesAllDataIfCompactionFindsADamagedBackupFile() throws IOException {
    schedule = BackupSchedule.parse("shop every 1m keep 7d");
    for (int i = 1; i <= 70; i++) {
      node.put(KEY, siblings(i));
      passes(Duration.ofMinutes(1));
      if (i == 50) {
        Path file =
            new IncrementFolder(new DirectoryStorage(home.resolve("b/shop/n1")))
                .list().stream()
                    .filter(one -> one.from() == 40)
                    .map(one -> home.resolve("b/shop/n1").resolve(one.fileName()))
                    .findFirst()
                    .orElseThrow();
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);
      }
    }
    assertThatThrownBy(() -> saved(null)).hasMessageContaining("0000000040-");
    backup.compact();
    node.put(KEY, siblings(71));
    passes(Duration.ofMinutes(1));
    assertThat(saved(null)).containsExactly(siblings(71));
  }

  @ParameterizedTest
  @CsvSource({
    "delete,0,false",
    "delete,1,false",
    "delete,2,false",
    "truncate,0,false",
    "delete all,0,false",
    "delete,0,true",
    "delete,2,true"
  })
  void nextBackupCopiesAllDataIfAnEarlierBackupFileIsLost(String loss, int from, boolean restart)
      throws IOException {
    schedule = BackupSchedule.parse("shop every 1m keep 7d");
    for (int i = 1; i <= 3; i++) {
      node.put(KEY, siblings(i));
      passes(Duration.ofMinutes(1));
    }
    passes(Duration.ofMinutes(1));
    assertThat(backup.report("shop").detail()).isNull();
    IncrementFolder folder = new IncrementFolder(new DirectoryStorage(home.resolve("b/shop/n1")));
    Path file =
        home.resolve("b/shop/n1")
            .resolve(folder.path(folder.list(), Instant.MAX).get(from).fileName());
    switch (loss) {
      case "delete" -> Files.delete(file);
      case "truncate" -> Files.write(file, new byte[40]);
      default -> Folders.delete(home.resolve("b"));
    }
    if (restart) {
      backup.close();
      backup = backupOf(node);
    }
    passes(Duration.ofMinutes(1));
    Instant base = now;
    passes(Duration.ofMinutes(1));
    assertThat(saved(null)).containsExactly(siblings(3));
    assertThat(backup.report("shop").state()).isEqualTo(State.RUNNING);
    assertThat(backup.report("shop").detail())
        .contains("new base at " + base, "000000000" + from + "-… was missing");
    assertThat(backup.alert().map(Alert::kind)).contains("backup-files");
    assertThat(folder.span().until()).isEqualTo(now);
    assertThat(folder.span().from()).isEqualTo(base);
  }

  @Test
  void filesReplacedByCompactionAreNotReportedAsLost() throws IOException {
    schedule = BackupSchedule.parse("shop every 1m keep 5m");
    for (int i = 1; i <= 40; i++) {
      node.put(KEY, siblings(i));
      passes(Duration.ofMinutes(1));
    }
    backup.compact();
    passes(Duration.ofMinutes(1));
    assertThat(backup.report("shop").detail()).isNull();
    assertThat(new IncrementFolder(new DirectoryStorage(home.resolve("b/shop/n1"))).span())
        .isEqualTo(new TimeSpan(now.minus(Duration.ofMinutes(7)), now));
  }

  /** Moves the backup to an object store, starts it, and returns the faults of that store. */
  private UnreliableStorage.Faults useObjectStore(String keep) {
    UnreliableStorage store = new UnreliableStorage(home.resolve("b"));
    storage = store;
    restart();
    schedule = BackupSchedule.parse("shop every 1m keep " + keep);
    node.put(KEY, siblings(1));
    passes(Duration.ZERO);
    return store.faults();
  }

  private void restart() {
    backup.close();
    backup = backupOf(node);
  }

  private long bases() throws IOException {
    return new IncrementFolder(storage.folder("shop").folder("n1"))
        .list().stream().filter(one -> one.from() == 0).count();
  }

  @Test
  void failedCompactionRaisesAnAlertUntilOneSucceeds() {
    UnreliableStorage.Faults faults = useObjectStore("7d");
    for (int i = 2; i <= 70; i++) {
      node.put(KEY, siblings(i));
      passes(Duration.ofMinutes(1));
    }
    faults.isDown = true;
    backup.compact();
    assertThat(backup.alert().map(Alert::kind)).contains("backup-files");
    faults.isDown = false;
    backup.compact();
    assertThat(backup.alert()).isEmpty();
  }

  @Test
  void failureOfTheStoreIsReportedAndNotMistakenForDamage() throws IOException {
    UnreliableStorage.Faults faults = useObjectStore("7d");
    for (int i = 2; i <= 70; i++) {
      node.put(KEY, siblings(i));
      passes(Duration.ofMinutes(1));
    }
    faults.breaksDownloads = true;
    backup.compact();
    passes(Duration.ofMinutes(1));
    restart();
    passes(Duration.ofMinutes(1));
    assertThat(backup.report("shop").detail()).isEqualTo("the store is down");
    faults.breaksDownloads = false;
    passes(Duration.ofMinutes(1));
    faults.isDown = true;
    node.put(KEY, siblings(71));
    passes(Duration.ofMinutes(1));
    assertThat(backup.report("shop").state()).isEqualTo(State.FAILED);
    faults.isDown = false;
    passes(Duration.ofMinutes(1));

    assertThat(backup.report("shop").detail()).isNull();
    assertThat(bases()).isOne();
    assertThat(saved(null)).containsExactly(siblings(71));
  }

  /**
   * The file of the failed attempt lacks a write that only its successor has. No restore and no new
   * base may use that file.
   */
  @ParameterizedTest
  @ValueSource(ints = {2, -10})
  void fileOfAnUploadThatSeemedToFailIsSuperseded(int minutesUntilRetry) throws IOException {
    UnreliableStorage.Faults faults = useObjectStore("5m");
    Key other = Key.of("other", "key");
    node.put(other, siblings(1));
    faults.losesResponses = true;
    passes(Duration.ofMinutes(20));
    faults.losesResponses = false;
    node.put(KEY, siblings(2));
    passes(Duration.ofMinutes(minutesUntilRetry));
    assertThat(backup.report("shop").detail()).isNull();
    IncrementFolder folder = new IncrementFolder(storage.folder("shop").folder("n1"));
    assertThat(folder.storage().list().files()).hasSize(3);
    assertThat(folder.list()).hasSize(2);

    for (int i = 2; i <= 30; i++) {
      node.put(other, siblings(i));
      passes(Duration.ofMinutes(1));
      new IncrementCompaction(folder, SavedNode.RANGES, schedule.keep(), 64).run(i + 1);
      assertThat(saved(null)).contains(siblings(2));
    }
  }

  /** The superseded base lacks a write, so the later files must never be combined with it. */
  @Test
  void supersededBaseDoesNotReturnWhenTheStoreFailsDuringRetention() throws IOException {
    UnreliableStorage store = new UnreliableStorage(home.resolve("b"));
    storage = store;
    restart();
    schedule = BackupSchedule.parse("shop every 1m keep 5m");
    store.faults().losesResponses = true;
    passes(Duration.ZERO);
    store.faults().losesResponses = false;
    node.put(KEY, siblings(1));
    passes(Duration.ofMinutes(1));
    Instant oldTime = now;
    for (int i = 1; i <= 10; i++) {
      node.put(Key.of("other", "key"), siblings(i));
      passes(Duration.ofMinutes(1));
    }
    IncrementFolder folder = new IncrementFolder(storage.folder("shop").folder("n1"));
    Path oldBase = home.resolve("b/shop/n1").resolve(folder.list().get(0).fileName());
    store.faults().beforeRequest = () -> store.faults().isDown = !Files.exists(oldBase);

    assertThatThrownBy(
            () -> new IncrementCompaction(folder, SavedNode.RANGES, schedule.keep(), 64).run(11))
        .hasMessage("the store is down");

    assertThatThrownBy(() -> saved(oldTime.plusSeconds(60))).hasMessageContaining("is missing");
    assertThat(saved(null)).contains(siblings(1));
  }

  /** A store that is starting can list an object that it cannot find yet. */
  @Test
  void restartDoesNotDeleteAnObjectThatTheStoreCannotFindForAMoment() throws IOException {
    UnreliableStorage.Faults faults = useObjectStore("7d");
    Instant first = now;
    node.put(KEY, siblings(2));
    passes(Duration.ofMinutes(1));
    restart();
    faults.findsNoFiles = true;
    passes(Duration.ofMinutes(1));
    faults.findsNoFiles = false;
    node.put(KEY, siblings(3));
    passes(Duration.ofMinutes(1));

    assertThat(saved(first)).containsExactly(siblings(1));
    assertThat(saved(null)).containsExactly(siblings(3));
  }

  @Test
  void fileOfAFailedUploadIsNotReportedAsALossWhenTheFolderIsListedAgain() throws IOException {
    UnreliableStorage.Faults faults = useObjectStore("7d");
    for (int i = 2; i <= 70; i++) {
      node.put(KEY, siblings(i));
      faults.losesResponses = true;
      passes(Duration.ofMinutes(1));
      faults.losesResponses = false;
      if (i == 40) {
        backup.compact();
      }
      passes(Duration.ofMinutes(1));
    }

    assertThat(backup.report("shop").detail()).isNull();
    assertThat(saved(null)).containsExactly(siblings(70));
  }

  @Test
  void checkOfEarlierFilesInASlowStoreIsSpreadOverSeveralIntervals() throws IOException {
    UnreliableStorage.Faults faults = useObjectStore("7d");
    for (int i = 2; i <= 20; i++) {
      node.put(KEY, siblings(i));
      passes(Duration.ofMinutes(1));
    }
    faults.beforeRequest = () -> now = now.plusSeconds(2);
    Instant due = now.plus(Duration.ofMinutes(1));
    passes(Duration.ofMinutes(1));
    assertThat(now).isBefore(due.plusSeconds(15));
    IncrementFolder folder = new IncrementFolder(storage.folder("shop").folder("n1"));
    folder.delete(folder.list().get(15));
    for (int i = 0; i < 5; i++) {
      passes(Duration.ofMinutes(1));
    }

    assertThat(backup.report("shop").detail()).contains("new base");
  }

  @Test
  void refusesAFolderThatHoldsAnotherBackup() throws IOException {
    node.save("shop", "n1");
    schedule = BackupSchedule.parse("shop every 1m keep 7d");
    passes(Duration.ZERO);
    assertThat(backup.report("shop").detail()).contains("another backup", "another name");
  }

  @Test
  void tombstoneGcIsDelayedForAtMostADayWhileTheBackupLagsBehind() {
    TableId table = SavedNode.table(KEY);
    assertThat(backup.mayCollect(table.range(), 2)).isTrue();
    schedule = BackupSchedule.parse("shop every 1m keep 7d");
    assertThat(backup.mayCollect(table.range(), 1)).isFalse();
    node.collected(table, 1, List.of());
    passes(Duration.ZERO);
    assertThat(backup.mayCollect(table.range(), SavedRounds.MAX + 1)).isTrue();
    assertThat(backup.mayCollect(table.range(), SavedRounds.MAX + 2)).isFalse();
    node.diskFull = true;
    passes(Duration.ofHours(24));
    assertThat(backup.mayCollect(table.range(), SavedRounds.MAX + 2)).isFalse();
    passes(Duration.ofMinutes(1));
    assertThat(backup.mayCollect(table.range(), SavedRounds.MAX + 2)).isTrue();
  }

  @Test
  void backupStartsEarlyWhenTombstoneGcHasRunAsFarAheadAsItMay() {
    TableId table = SavedNode.table(KEY);
    schedule = BackupSchedule.parse("shop every 1h keep 7d");
    node.put(KEY, siblings(1));
    passes(Duration.ZERO);
    assertThat(backup.mayCollect(table.range(), SavedRounds.MAX - 1)).isTrue();
    passes(Duration.ofSeconds(2));
    assertThat(backup.age()).isEqualTo(Duration.ofSeconds(2));

    node.collected(table, SavedRounds.MAX, List.of());
    assertThat(backup.mayCollect(table.range(), SavedRounds.MAX + 1)).isFalse();
    passes(Duration.ofSeconds(2));
    assertThat(backup.mayCollect(table.range(), SavedRounds.MAX + 1)).isTrue();
    passes(Duration.ofSeconds(2));
    assertThat(backup.age()).isEqualTo(Duration.ofSeconds(2));
  }

  @Test
  void roundsOfTombstoneGcAreNeededUntilTheyAreSaved() {
    TableId table = SavedNode.table(KEY);
    assertThat(backup.backedUpRound(table.range())).isEqualTo(Long.MAX_VALUE);
    schedule = BackupSchedule.parse("shop every 1h keep 7d");
    node.put(KEY, siblings(1));
    passes(Duration.ZERO);
    node.collected(table, 3, List.of());
    assertThat(backup.backedUpRound(table.range())).isZero();
    passes(Duration.ofHours(1));
    assertThat(backup.backedUpRound(table.range())).isEqualTo(3);
  }
}
