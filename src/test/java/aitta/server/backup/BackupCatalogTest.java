package aitta.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import aitta.api.BackupReport;
import aitta.api.BackupReport.State;
import aitta.api.BackupSchedule;
import aitta.api.wire.BackupList;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.backup.continuous.BaseFile;
import aitta.server.backup.continuous.ContinuousBackup;
import aitta.server.backup.format.NodeIdentity;
import aitta.server.backup.storage.DirectoryStorage;
import aitta.server.cluster.control.EncodedRequests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lists the backups of two nodes that share a backup folder. */
class BackupCatalogTest {
  private record Member(SavedNode data, ContinuousBackup continuous, BackupCatalog catalog) {}

  @TempDir Path home;
  private final Map<NodeId, Member> members = new TreeMap<>();
  private final Set<String> unreachable = new HashSet<>();
  private Instant now = Instant.parse("2026-12-21T10:00:00Z");
  private final Clock clock = ((InstantSource) () -> now).withZone(ZoneOffset.UTC);
  private Executor threads = Runnable::run;
  private BackupSchedule schedule;
  private Path root;
  private Member n1;
  private Member n2;

  private final class Network implements EncodedRequests {
    @Override
    public Set<NodeId> members() {
      return members.keySet();
    }

    @Override
    public boolean isReachable(NodeId node) {
      return !unreachable.contains(node.value());
    }

    @Override
    public CompletionStage<String> send(NodeId node, String topic, String document, int millis) {
      return BackupCatalog.TOPIC.serve(document, none -> members.get(node).catalog().respond());
    }
  }

  @BeforeEach
  void open() {
    root = home.resolve("backups");
    n1 = join("n1");
    n2 = join("n2");
  }

  @AfterEach
  void close() {
    for (Member member : members.values()) {
      member.continuous().close();
      member.data().close();
    }
  }

  private Member join(String id) {
    SavedNode data = new SavedNode(home, root, id, clock);
    NodeIdentity identity = new NodeIdentity("barn", "ring-1", id, SavedNode.RANGES, 3);
    ContinuousBackup continuous =
        new ContinuousBackup(new DirectoryStorage(root), identity, () -> schedule, data, clock);
    BackupCatalog catalog =
        new BackupCatalog(
            new DirectoryStorage(root),
            id,
            data.backup,
            continuous,
            new FormerShares(new DirectoryStorage(root), members::keySet),
            () -> schedule,
            task -> CompletableFuture.supplyAsync(task, threads),
            clock,
            BackupCatalog.TIMEOUT);
    Member member = new Member(data, continuous, catalog);
    members.put(new NodeId(id), member);
    return member;
  }

  private void leave(String id) {
    Member member = members.remove(new NodeId(id));
    member.continuous().close();
    member.data().close();
  }

  private BackupList list() {
    return BackupCatalog.list(new Network()).toCompletableFuture().getNow(null);
  }

  private BackupReport only() {
    List<BackupReport> backups = list().backups();
    assertThat(backups).hasSize(1);
    return backups.get(0);
  }

  private static List<State> states(BackupReport report) {
    return report.nodes().stream().map(BackupReport.Node::state).toList();
  }

  @Test
  void listsOnlyTheNewestBackupsAndIgnoresOtherFiles() throws IOException {
    assertThat(list()).isEqualTo(new BackupList(List.of(), List.of()));
    for (int i = 0; i <= BackupCatalog.MAX_BACKUPS; i++) {
      Path share = root.resolve("b" + i).resolve(i % 2 == 0 ? "n1" : "n2");
      Files.createFile(Files.createDirectories(share).resolve(BaseFile.name(now.plusSeconds(i))));
    }
    Files.createDirectories(root.resolve("lost+found/n1"));
    Files.createFile(root.resolve("notes.txt"));
    assertThat(list().backups())
        .extracting(BackupReport::name)
        .hasSize(BackupCatalog.MAX_BACKUPS)
        .startsWith("b" + BackupCatalog.MAX_BACKUPS)
        .endsWith("b2", "b1");
  }

  @Test
  void backupStaysCompleteAfterAnotherNodeJoins() throws IOException {
    n1.data().save("monday", "n1", "n2");
    assertThat(states(only())).containsExactly(State.DONE, State.MISSING);
    n2.data().save("monday", "n1", "n2");
    join("n3");
    assertThat(states(only())).containsExactly(State.DONE, State.DONE);
  }

  @Test
  void backupStaysCompleteAfterANodeThatSavedItsShareLeaves() throws IOException {
    n1.data().save("monday", "n1", "n2");
    n2.data().save("monday", "n1", "n2");
    BackupReport complete = only();
    unreachable.add("n2");
    BackupReport partial = only();
    FormerShares former = new FormerShares(new DirectoryStorage(root), members::keySet);
    assertThat(states(former.addTo(partial))).containsExactly(State.DONE, State.UNREACHABLE);
    leave("n2");
    assertThat(only()).isEqualTo(complete);
    assertThat(former.addTo(partial)).isEqualTo(complete);
  }

  @Test
  void backupStaysPartialAfterANodeThatSavedNoShareLeaves() throws IOException {
    n1.data().save("monday", "n1", "n2");
    leave("n2");
    assertThat(only().state()).isEqualTo(State.PARTIAL);
  }

  @Test
  void unreachableNodeIsMissingOnlyIfTheManifestSaysSo() throws IOException {
    n1.data().backup.prepare("monday");
    n1.data().backup.firstCheckpoint("monday");
    n1.data().backup.secondCheckpoint("monday", List.of("n1", "n2", "n3"), List.of("n3"));
    unreachable.add("n2");
    assertThat(states(only())).containsExactly(State.DONE, State.UNREACHABLE, State.MISSING);
    assertThat(list().unlisted()).extracting(BackupReport.Node::node).containsExactly("n2");
  }

  @Test
  void failedBackupWithoutAFolderIsListedWithItsReason() {
    n1.data().diskFull = true;
    assertThatIOException().isThrownBy(() -> n1.data().save("monday", "n1", "n2"));
    assertThat(only().state()).isEqualTo(State.FAILED);
    assertThat(only().nodes().get(0).detail()).contains("the disk is full");
  }

  @Test
  void damagedManifestFailsOnlyItsOwnShare() throws IOException {
    n1.data().save("monday", "n1", "n2");
    n2.data().save("monday", "n1", "n2");
    Path file = root.resolve("monday/n2").resolve(BaseFile.name(now));
    byte[] bytes = Files.readAllBytes(file);
    bytes[0] ^= 1;
    Files.write(file, bytes);
    assertThat(states(only())).containsExactly(State.DONE, State.FAILED);
    assertThat(only().nodes().get(1).detail()).contains("is damaged");
  }

  @Test
  void continuousBackupIsRestorableUpToItsLastCompleteFile() throws IOException {
    schedule = BackupSchedule.parse("shop every 1m keep 7d");
    assertThat(only().nodes().get(0).restorable()).isNull();
    for (int i = 1; i <= 3; i++) {
      now = now.plusSeconds(60);
      Version version = new Version(new Dot(-5, i), i, false, false, 0, "", "", new byte[1]);
      n1.data().put(Key.of("barn", "rye"), Siblings.of(version));
      n1.continuous().saveIfDue();
    }
    Files.createFile(root.resolve("shop/n1/0000000003-0000000004-20261221T100400.000Z.zst"));
    BackupReport.Span span = new BackupReport.Span("2026-12-21T10:01:00Z", "2026-12-21T10:03:00Z");
    assertThat(only().nodes().get(0).restorable()).isEqualTo(span);
    schedule = null;
    assertThat(only().nodes().get(0).restorable()).isEqualTo(span);
  }

  @Test
  void hangingFolderBlocksOneThreadAndIsReported() {
    List<Runnable> blocked = new ArrayList<>();
    threads = blocked::add;
    unreachable.add("n2");
    assertThat(list()).isNull();
    assertThat(list()).isNull();
    now = now.plus(BackupCatalog.TIMEOUT).plusMillis(1);
    assertThat(list().unlisted().get(0).detail()).contains(root + " is not responding");
    assertThat(blocked).hasSize(1);
    blocked.get(0).run();
    // The late result is used, because a new listing would be too slow again.
    assertThat(list().unlisted()).extracting(BackupReport.Node::node).containsExactly("n2");
    assertThat(blocked).hasSize(1);
    now = now.plus(BackupCatalog.LATE_RESULT_LIFETIME).plusMillis(1);
    assertThat(list()).isNull();
    assertThat(blocked).hasSize(2);
  }
}
