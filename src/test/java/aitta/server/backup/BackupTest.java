package aitta.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import aitta.api.BackupReport.State;
import aitta.api.text.Json;
import aitta.core.codec.Output;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.strong.ObjectType;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import aitta.server.backup.continuous.BaseFile;
import aitta.server.backup.format.BackupDamagedException;
import aitta.server.backup.full.BackupSteps;
import aitta.server.backup.full.BackupSteps.Action;
import aitta.server.backup.full.BackupSteps.Step;
import aitta.server.backup.full.BackupSteps.StepResponse;
import aitta.server.backup.full.BackupThreads;
import aitta.server.backup.restore.SavedCluster;
import aitta.server.backup.storage.Directories;
import aitta.server.backup.storage.UnreliableStorage;
import aitta.server.cluster.peer.message.RangeMessage.DeadKey;
import aitta.server.cluster.settings.BucketSamples;
import aitta.server.eventual.replica.table.RowNames;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.persistence.state.table.TableId;
import aitta.server.strong.table.WrittenRaftLog;
import aitta.server.support.config.TimeLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes and reads one-time backups of two nodes that have real state stores. */
class BackupTest {
  private static final Key KEY = Key.of("barn", "rye");
  private static final Dot ONE = new Dot(-5, 1);
  private static final Dot TWO = new Dot(-6, 1);
  private static final Dot THREE = new Dot(-7, 1);

  @TempDir Path home;
  private Path backups;
  private Instant now = Instant.parse("2026-11-27T10:00:00Z");
  private SavedNode n1;
  private SavedNode n2;

  private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);

  @BeforeEach
  void open() {
    backups = home.resolve("backups");
    n1 = new SavedNode(home, backups, "n1", clock);
    n2 = new SavedNode(home, backups, "n2", clock);
  }

  @AfterEach
  void close() {
    n1.close();
    n2.close();
  }

  private static Siblings siblings(Dot dot, byte[] value) {
    Version version = new Version(dot, 1L << 40, false, false, 0, "text/plain", "", value);
    return Siblings.EMPTY.write(Context.EMPTY, version);
  }

  private static Siblings siblings(Dot dot) {
    return siblings(dot, "sack".getBytes(StandardCharsets.UTF_8));
  }

  private void save(String name) throws IOException {
    n1.save(name, "n1", "n2");
    n2.save(name, "n1", "n2");
  }

  private Map<Key, Siblings> read(SavedCluster cluster, List<String> warnings) throws IOException {
    Map<Key, Siblings> found = new TreeMap<>();
    for (int range = 0; range < cluster.ranges(); range++) {
      cluster.visit(
          range,
          warnings::add,
          entry -> assertThat(found.put(entry.key(), entry.siblings())).isNull());
    }
    return found;
  }

  private Map<Key, Siblings> read(String name) throws IOException {
    try (SavedCluster cluster = SavedCluster.open(Directories.of(backups.resolve(name)), null)) {
      List<String> warnings = new ArrayList<>();
      Map<Key, Siblings> found = read(cluster, warnings);
      assertThat(warnings).isEmpty();
      assertThat(cluster.missing()).isEmpty();
      assertThat(cluster.secrets()).containsExactly(SavedNode.SECRET);
      return found;
    }
  }

  @Test
  void backupOfTheFirstReleaseIsReportedAsUnusableAndNeverOverwritten() throws IOException {
    Path share = Files.createDirectories(backups.resolve("monday/n1"));
    Files.writeString(share.resolve("backup.json"), "{}");
    assertThat(n1.backup.prepare("monday")).contains("already exists");
    assertThat(n1.backup.status("monday").report().detail())
        .contains("restore it with release 1.1.0");
    assertThat(share.toFile().list()).containsExactly("backup.json");
  }

  @Test
  void eventualVersionOfAKeyInAStrongBucketIsNotRestored() throws IOException {
    Key other = Key.of("other", "rye");
    n1.put(KEY, siblings(ONE));
    n1.put(other, siblings(TWO));
    n2.settings = BucketSamples.stored(KEY.bucket(), Map.of("consistency", "strong"));
    save("monday");
    try (SavedCluster cluster =
        SavedCluster.open(Directories.of(backups.resolve("monday")), null)) {
      List<String> warnings = new ArrayList<>();
      assertThat(read(cluster, warnings)).containsOnlyKeys(other);
      assertThat(warnings).singleElement().asString().contains(KEY.toString());
    }
  }

  @Test
  void readingABackupDoesNotWriteToIt() throws IOException {
    n1.put(KEY, siblings(ONE));
    save("monday");
    List<String> before = listing();
    assertThat(read("monday")).containsOnlyKeys(KEY);
    assertThat(listing()).isEqualTo(before);
  }

  private Path fileOfN1() {
    return backups.resolve("monday/n1").resolve(BaseFile.name(now));
  }

  private void assertNoCheckpointsLeft() {
    assertThat(home.resolve("n1")).isDirectoryNotContaining("glob:**/copying-*");
  }

  private List<String> listing() throws IOException {
    try (Stream<Path> paths = Files.walk(backups)) {
      return paths.map(path -> path + " " + path.toFile().length()).sorted().toList();
    }
  }

  /**
   * If the restore wrote the replica's value as a new version, it would undo the delete that only
   * the hint holds.
   */
  @Test
  void backupPreservesADeleteThatExistsOnlyAsAHint() throws IOException {
    n1.put(KEY, siblings(ONE));
    Siblings deleted =
        siblings(ONE).write(siblings(ONE).context(), Version.tombstone(TWO, 1L << 41, false));
    byte[] row = new Output(16).putString("n3").putRaw(RowNames.of(KEY)).toBytes();
    byte[] hint =
        new Output(64).putByte(1).putVarint(5).putRaw(SiblingsFormat.encode(deleted)).toBytes();
    n2.store().apply(TableId.hints(0), 1, List.of(RowChange.put(row, hint)), new byte[0]);
    save("monday");
    assertThat(read("monday")).isEqualTo(Map.of(KEY, deleted));
  }

  @Test
  void readingABackupMergesTheSiblingsOfAllReplicasIntoOneEntryPerKey() throws IOException {
    n1.put(KEY, siblings(ONE));
    n2.put(KEY, siblings(TWO));
    Key large = Key.of("barn", "large");
    n2.put(large, siblings(ONE, new byte[100_000]));
    Key odd = new Key("barn", new byte[] {0, -1});
    n1.put(odd, siblings(ONE));
    save("monday");
    // This write comes after the backup and must not appear in it.
    n1.put(Key.of("barn", "later"), siblings(ONE));
    assertThat(read("monday"))
        .isEqualTo(
            Map.of(
                KEY,
                siblings(ONE).join(siblings(TWO)),
                large,
                siblings(ONE, new byte[100_000]),
                odd,
                siblings(ONE)));
    assertThat(backups.resolve("monday/n1").toFile().list()).containsExactly(BaseFile.name(now));
    assertNoCheckpointsLeft();
    assertThat(n1.backup.status("monday").report().state()).isEqualTo(State.DONE);
    assertThat(n1.backup.status("monday").report().bytes()).isEqualTo(Files.size(fileOfN1()));
  }

  @Test
  void restoreOfAStrongBucketUsesTheNewestRaftLogIncludingItsUnappliedEntries() throws IOException {
    byte[] old = {1};
    byte[] acknowledged = {2};
    Key fields = Key.of("strong", "map");
    WrittenRaftLog one = new WrittenRaftLog(n1.store(), 5);
    WrittenRaftLog two = new WrittenRaftLog(n2.store(), 5);
    for (WrittenRaftLog log : List.of(one, two)) {
      log.append(objects -> objects.setValue(KEY, old, 0));
      log.append(objects -> objects.fields(fields, ObjectType.MAP).put(old, old));
    }
    // This entry is on disk but not yet applied.
    two.append(objects -> objects.setValue(KEY, acknowledged, 0));
    one.append(objects -> objects.setValue(KEY, acknowledged, 0));
    two.append(objects -> objects.delete(Key.of("strong", "none")));
    two.append(objects -> objects.setValue(Key.of("strong", "over"), old, 1_001));
    save("monday");
    Map<Key, Siblings> found = read("monday");
    assertThat(found).containsOnlyKeys(KEY, fields.part(PartKind.MAP, old));
    assertThat(found.get(KEY).versions().get(0).value()).isEqualTo(acknowledged);
  }

  @Test
  void restoreIgnoresARaftReplicaThatWasStillReceivingASnapshot() throws IOException {
    byte[] value = {1};
    new WrittenRaftLog(n1.store(), 5).append(objects -> objects.setValue(KEY, value, 0));
    WrittenRaftLog copying = new WrittenRaftLog(n2.store(), 5);
    copying.appendWhileCopying(objects -> {});
    copying.appendWhileCopying(objects -> {});
    save("monday");
    assertThat(read("monday")).containsOnlyKeys(KEY);
    try (SavedCluster cluster =
        SavedCluster.open(Directories.of(backups.resolve("monday/n2")), null)) {
      List<String> warnings = new ArrayList<>();
      assertThat(read(cluster, warnings)).isEmpty();
      assertThat(warnings).hasSize(1).first().asString().contains("range 5", "missing");
    }
  }

  @Test
  void backupIncludesARangeThatIsHandedOffWhileTheBackupRuns() throws IOException {
    n1.put(KEY, siblings(ONE));
    n1.backup.prepare("monday");
    n1.backup.firstCheckpoint("monday");
    n1.store().drop(SavedNode.table(KEY));
    n1.backup.secondCheckpoint("monday", List.of("n1"), List.of());
    assertThat(read("monday")).isEqualTo(Map.of(KEY, siblings(ONE)));
  }

  @Test
  void backupIsRefusedIfItConflictsWithAFinishedOrRunningBackup() throws IOException {
    save("monday");
    assertThat(n1.backup.prepare("monday")).contains("already");
    assertThat(n1.backup.prepare("tuesday")).isNull();
    assertThat(n1.backup.isRunning()).isTrue();
    assertThat(n1.backup.status("tuesday").report().state()).isEqualTo(State.RUNNING);
    assertThat(n1.backup.prepare("wednesday")).contains("tuesday", "running");
    n1.backup.abort("tuesday", "no more");
    assertThat(n1.backup.isRunning()).isFalse();
    assertThat(n1.backup.status("tuesday").report().state()).isEqualTo(State.FAILED);
    assertThat(backups.resolve("tuesday")).doesNotExist();
    n1.save("tuesday", "n1");
    assertThat(n1.backup.status("tuesday").report().state()).isEqualTo(State.DONE);
    assertThat(n1.backup.status("never")).isNull();
  }

  @Test
  void backupCanBeAbortedWhileItsStorageHangs() throws IOException {
    n1.backup.prepare("monday");
    n1.backup.firstCheckpoint("monday");
    n1.onDiskCheck =
        () -> {
          n1.onDiskCheck = () -> {};
          n1.backup.abort("monday", "no more");
          assertThat(n1.backup.isRunning()).isFalse();
          prepareUnchecked("monday", "earlier attempt");
          prepareUnchecked("tuesday", null);
        };
    assertThatThrownBy(() -> n1.backup.secondCheckpoint("monday", List.of("n1"), List.of()))
        .hasMessageContaining("not running");
    assertThat(backups.resolve("monday/n1")).isEmptyDirectory();
    assertNoCheckpointsLeft();
    assertThat(n1.backup.status("monday").report().detail()).isEqualTo("no more");
    n1.backup.firstCheckpoint("tuesday");
    n1.backup.secondCheckpoint("tuesday", List.of("n1"), List.of());
    n1.save("monday", "n1");
    assertThat(n1.backup.status("tuesday").report().state()).isEqualTo(State.DONE);
    assertThat(n1.backup.status("monday").report().state()).isEqualTo(State.DONE);
  }

  private void prepareUnchecked(String name, String conflict) {
    try {
      String conflictMessage = n1.backup.prepare(name);
      assertThat(String.valueOf(conflictMessage)).contains(String.valueOf(conflict));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void hangingStorageBlocksNeitherTheStartOfABackupNorAReport() throws Exception {
    UnreliableStorage store = new UnreliableStorage(backups);
    CompletableFuture<Void> recovery = new CompletableFuture<>();
    try (SavedNode node = new SavedNode(home, store, "n3", clock)) {
      node.save("monday", "n3");
      store.faults().beforeRequest = recovery::join;
      CompletableFuture<String> finished = ask(node, Action.REPORT, "monday");
      CompletableFuture<String> unknown = ask(node, Action.REPORT, "sunday");
      CompletableFuture<String> prepared = ask(node, Action.PREPARE, "tuesday");

      assertThat(finished.join()).contains("\"done\"");
      assertThat(unknown.join()).contains("is not responding");
      assertThat(prepared.join()).isEqualTo("{}");
      await("the thread of the step has started").until(node.backup::isRunning);
      assertThat(node.backup.status("tuesday").report().state()).isEqualTo(State.RUNNING);
      recovery.complete(null);
      node.backup.firstCheckpoint("tuesday");
      node.backup.secondCheckpoint("tuesday", List.of("n3"), List.of());
    } finally {
      recovery.complete(null);
    }
  }

  private static CompletableFuture<String> ask(SavedNode node, Action action, String name) {
    Step step = new Step(name, null, null);
    CompletionStage<StepResponse> response =
        new BackupThreads()
            .submit(
                () -> BackupSteps.execute(node.backup, node.backup::status, action, step),
                BackupSteps::failed);
    return BackupSteps.inTime(response, node.backup, action, step, TimeLimits.DEFAULT)
        .thenApply(Json::text)
        .toCompletableFuture();
  }

  @Test
  void backupNeverReplacesOneThatAppearedAfterItsStart() throws IOException {
    n1.backup.prepare("monday");
    n1.backup.firstCheckpoint("monday");
    try (SavedNode twin = new SavedNode(home.resolve("x"), backups, "n1", clock)) {
      twin.put(KEY, siblings(ONE));
      twin.save("monday", "n1");
    }
    assertThatThrownBy(() -> n1.backup.secondCheckpoint("monday", List.of("n1"), List.of()))
        .hasMessageContaining("already exists");
    assertThat(read("monday")).containsOnlyKeys(KEY);
  }

  /** The coordinating node does not wait for a slow check of the name, and asks for reports. */
  @Test
  void olderBackupOfTheSameNameIsNotReportedAsSuccessAfterASlowCheck() throws IOException {
    save("monday");
    UnreliableStorage slow = new UnreliableStorage(backups);
    slow.faults().beforeRequest = () -> now = now.plusSeconds(2);
    try (SavedNode later = new SavedNode(home.resolve("x"), slow, "n1", clock)) {
      assertThat(later.backup.prepare("monday")).contains("already exists");

      assertThat(later.backup.status("monday").report().state()).isEqualTo(State.FAILED);
      assertThat(later.backup.status("monday").report().detail()).contains("already exists");
    }
  }

  @Test
  void backupTimesOutIfItsCoordinatorStopsSendingRequests() throws IOException {
    n1.backup.prepare("monday");
    n1.backup.firstCheckpoint("monday");
    now = now.plus(Duration.ofMinutes(11));
    assertThat(n1.backup.isRunning()).isFalse();
    n1.backup.abortIfStalled();
    assertNoCheckpointsLeft();
    assertThat(n1.backup.status("monday").report().detail()).contains("coordinating node");
    assertThatThrownBy(() -> n1.backup.firstCheckpoint("monday"))
        .hasMessageContaining("not running");
    n1.save("monday", "n1");
  }

  @Test
  void fileThatACrashInterruptedIsNeverTakenForABackup() throws IOException {
    n1.put(KEY, siblings(ONE));
    save("monday");
    Path left = fileOfN1();
    byte[] bytes = Files.readAllBytes(left);
    for (int length : List.of(0, bytes.length / 2, bytes.length - 1)) {
      Files.write(left, Arrays.copyOf(bytes, length));
      assertThat(n1.backup.status("monday").report().state()).isEqualTo(State.FAILED);
      assertThat(n1.backup.status("monday").report().detail()).contains("stopped");
      try (SavedCluster cluster =
          SavedCluster.open(Directories.of(backups.resolve("monday")), null)) {
        assertThat(cluster.missing()).containsExactly("n1");
      }
    }
    now = now.plusSeconds(1);
    n1.save("monday", "n1", "n2");
    assertThat(left).doesNotExist();
    assertThat(read("monday")).containsOnlyKeys(KEY);
  }

  @Test
  void backupStopsAndFreesItsSpaceIfTheDiskBecomesFull() throws IOException {
    n1.backup.prepare("monday");
    n1.backup.firstCheckpoint("monday");
    n1.diskFull = true;
    assertThatThrownBy(() -> n1.backup.secondCheckpoint("monday", List.of("n1"), List.of()))
        .hasMessageContaining("full");
    assertThat(backups.resolve("monday/n1")).isEmptyDirectory();
    assertNoCheckpointsLeft();
  }

  @Test
  void backupFailsIfItsFolderCannotBeWritten() throws IOException {
    n1.diskFull = true;
    assertThatThrownBy(() -> n1.backup.prepare("monday")).hasMessageContaining("full");
    assertThat(n1.backup.status("monday").report().state()).isEqualTo(State.FAILED);
    assertThat(n1.backup.status("monday").report().detail()).contains("full");
    Files.writeString(backups, "a file, no folder");
    n1.diskFull = false;
    assertThatThrownBy(() -> n1.backup.prepare("monday")).isInstanceOf(IOException.class);
    assertThat(n1.backup.isRunning()).isFalse();
  }

  @Test
  void backupVerificationReportsWhichFileHasAFlippedBit() throws IOException {
    n1.put(KEY, siblings(ONE));
    n1.save("monday", "n1");
    byte[] bytes = Files.readAllBytes(fileOfN1());
    bytes[bytes.length / 3] ^= 1;
    Files.write(fileOfN1(), bytes);
    assertThatThrownBy(
            () -> {
              try (SavedCluster cluster =
                  SavedCluster.open(Directories.of(backups.resolve("monday")), null)) {
                cluster.verify(0);
              }
            })
        .isInstanceOf(BackupDamagedException.class)
        .hasMessageContaining(fileOfN1().toString());
  }

  @Test
  void backupFailsInsteadOfOmittingATableThatIsDamagedOnTheNode() throws IOException {
    n1.put(KEY, siblings(ONE));
    n1.store().flush();
    try (DirectoryStream<Path> tables = Files.newDirectoryStream(home.resolve("n1"), "*.sst")) {
      Path table = tables.iterator().next();
      byte[] bytes = Files.readAllBytes(table);
      bytes[10] ^= 1;
      Files.write(table, bytes);
    }
    assertThatThrownBy(() -> n1.save("monday", "n1")).hasMessageContainingAll(".sst", "damaged");
    assertThat(n1.backup.status("monday").report().state()).isEqualTo(State.FAILED);
  }

  @Test
  void backupMergesBothTablesOfARangeWhoseTableIsReplacedWhileTheBackupRuns() throws IOException {
    n1.put(KEY, siblings(ONE));
    n1.backup.prepare("monday");
    n1.backup.firstCheckpoint("monday");
    n1.store().drop(SavedNode.table(KEY));
    n1.put(SavedNode.table(KEY).next(), KEY, siblings(TWO));
    n1.backup.secondCheckpoint("monday", List.of("n1"), List.of());
    assertThat(read("monday")).isEqualTo(Map.of(KEY, siblings(ONE).join(siblings(TWO))));
  }

  @Test
  void openingABackupDetectsMismatchedDuplicateOrMissingNodeFolders() throws IOException {
    save("monday");
    save("tuesday");
    assertThatThrownBy(() ->
            SavedCluster.open(
                Directories.of(backups.resolve("monday"), backups.resolve("tuesday")), null))
        .hasMessageContaining("tuesday");
    Path share = backups.resolve("monday/n1");
    assertThatThrownBy(() -> SavedCluster.open(Directories.of(share, share), null))
        .hasMessageContaining("twice");
    try (SavedCluster cluster = SavedCluster.open(Directories.of(share), null)) {
      assertThat(cluster.missing()).containsExactly("n2");
    }
    assertThatThrownBy(() -> SavedCluster.open(Directories.of(home.resolve("n1")), null))
        .hasMessageContaining("no complete share");
  }

  @Test
  void restoreSkipsAReplicaThatMissedTwoRoundsOfTombstoneGc() throws IOException {
    TableId table = SavedNode.table(KEY);
    Siblings dead = dead();
    n1.put(KEY, dead);
    n1.collected(table, 4, List.of(new DeadKey(KEY, dead.digest())));
    n2.put(KEY, siblings(ONE)); // n2 has missed the delete.
    n2.collected(table, 2, List.of());
    n2.put(TableId.inEpoch((KEY.range(16) + 1) % 16, 1), KEY, siblings(ONE));
    save("monday");
    try (SavedCluster cluster =
        SavedCluster.open(Directories.of(backups.resolve("monday")), null)) {
      List<String> warnings = new ArrayList<>();
      cluster.visit(
          table.range(), warnings::add, entry -> assertThat(entry.key()).isNotEqualTo(KEY));
      assertThat(warnings).hasSize(1).first().asString().contains("n2", "range " + table.range());
    }
  }

  @Test
  void replicaThatMissedOneRoundOfTombstoneGcDoesNotResurrectKeys() throws IOException {
    TableId table = SavedNode.table(KEY);
    Siblings dead = dead();
    for (Siblings held : List.of(dead, siblings(ONE))) {
      n1.put(KEY, dead);
      n1.collected(table, 1, List.of(new DeadKey(KEY, dead.digest())));
      n2.put(KEY, held);
      String name = "with-" + held.versions().size() + held.versions().get(0).deleted();
      save(name);
      assertThat(read(name)).isEmpty();
    }
    n2.put(KEY, dead.join(siblings(THREE))); // A new version is written after the delete.
    save("later");
    assertThat(read("later").get(KEY).versions())
        .hasSize(1)
        .first()
        .isEqualTo(siblings(THREE).versions().get(0));
  }

  private static Siblings dead() {
    return siblings(ONE).write(siblings(ONE).context(), Version.tombstone(TWO, 1L << 41, false));
  }

  @Test
  void backupIncludesARaftTableThatIsEmptiedBetweenItsCheckpoints() throws IOException {
    WrittenRaftLog log = new WrittenRaftLog(n1.store(), 5);
    log.append(objects -> objects.setValue(KEY, new byte[1], 0));
    n1.backup.prepare("monday");
    n1.backup.firstCheckpoint("monday");
    n1.isOwner = false;
    log.appendWhileCopying(objects -> objects.delete(KEY));
    n1.backup.secondCheckpoint("monday", List.of("n1"), List.of());
    assertThat(read("monday")).containsOnlyKeys(KEY);
    assertThat(incompleteRanges("monday")).isEmpty();
  }

  @Test
  void raftTableOfANonOwnerIsSavedButDoesNotCompleteItsRange() throws IOException {
    n1.isOwner = false;
    new WrittenRaftLog(n1.store(), 5).append(objects -> objects.setValue(KEY, new byte[1], 0));
    new WrittenRaftLog(n2.store(), 5).appendWhileCopying(objects -> {});
    save("monday");
    assertThat(read("monday")).containsOnlyKeys(KEY);
    assertThat(incompleteRanges("monday")).containsExactly(5);
  }

  @Test
  void backupIncludesARangeThatIsDroppedWhileTheFileIsWritten() throws IOException {
    n1.put(KEY, siblings(ONE));
    n1.backup.prepare("monday");
    n1.backup.firstCheckpoint("monday");
    n1.onDiskCheck =
        () -> {
          n1.onDiskCheck = () -> {};
          n1.store().drop(SavedNode.table(KEY));
          n1.store().flush();
        };
    n1.backup.secondCheckpoint("monday", List.of("n1"), List.of());
    assertThat(read("monday")).containsOnlyKeys(KEY);
  }

  private Set<Integer> incompleteRanges(String name) throws IOException {
    try (SavedCluster cluster = SavedCluster.open(Directories.of(backups.resolve(name)), null)) {
      return cluster.incompleteRanges();
    }
  }
}
