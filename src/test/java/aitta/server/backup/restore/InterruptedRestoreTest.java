package aitta.server.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cli.CommandLineRun;
import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.DecidedRows;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredList;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.server.backup.SavedNode;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.TestHttpServer;
import aitta.server.strong.table.WrittenRaftLog;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Tests the restore of collections that span several batches. */
class InterruptedRestoreTest {
  @RegisterExtension
  static final TestHttpServer EDGE =
      TestHttpServer.withMemory(TestHttpServer.options().build(), 100_000_000);

  private static final Key SAVED = Key.of("redis-0", "jobs");
  private static final Key COPY = Key.of("queues", "jobs");
  private static final List<String> JOBS = IntStream.range(0, 600).mapToObj(i -> "j" + i).toList();

  private final DecidedRows rows = new DecidedRows();
  private volatile boolean isBroken = true;

  @Test
  void mergeReplacesWholeObjectsAndLeavesOthersAlone(@TempDir Path home) throws IOException {
    List<ObjectType> types = List.of(ObjectType.SET, ObjectType.MAP);
    try (SavedNode node = new SavedNode(home, home, "n1", Clock.systemUTC())) {
      new WrittenRaftLog(node.store(), 5)
          .append(objects -> {
            for (ObjectType type : types) {
              JOBS.forEach(job -> put(objects, Key.of("redis-0", type.name()), type, job));
            }
            put(objects, SAVED, ObjectType.MAP, "old");
          });
      node.save("monday", "n1");
    }
    Key other = Key.of("queues", "other");
    rows.run(objects -> {
      types.forEach(type -> put(objects, Key.of("queues", type.name()), type, "newer"));
      objects.setValue(COPY, new byte[1], 0);
      put(objects, other, ObjectType.SET, "newer");
    });
    EDGE.backend.makeStrong("queues");
    EDGE.backend.script = this::run;
    KeyRestorer restorer =
        new KeyRestorer(EDGE.backend::properties, this::run, null, true, true, 0);
    EDGE.backend.administration.intake = batch -> restorer.restore(batch.entries(), () -> 100);
    CommandLineRun aitta =
        new CommandLineRun("http://127.0.0.1:" + EDGE.server.address().getPort());
    String backup = home.resolve("monday").toString();

    int code = aitta.run("restore", backup, "--bucket", "redis-0", "--as", "queues", "--merge");

    assertThat(code).as(aitta.err()).isZero();
    rows.run(objects -> {
      for (ObjectType type : types) {
        assertThat(objects.fields(Key.of("queues", type.name()), type).count())
            .isEqualTo(JOBS.size());
      }
      assertThat(objects.find(COPY).kind()).isEqualTo(ObjectType.MAP);
      assertThat(objects.find(other)).isNotNull();
    });
  }

  private static void put(ObjectStore objects, Key key, ObjectType type, String field) {
    objects.fields(key, type).put(Key.utf8(field), new byte[0], "a/b", "");
  }

  @Test
  void rerunningTheRestoreAsItsErrorAdvisesCompletesAPartlyRestoredList(@TempDir Path home)
      throws IOException {
    try (SavedNode node = new SavedNode(home, home.resolve("backups"), "n1", Clock.systemUTC())) {
      new WrittenRaftLog(node.store(), 5)
          .append(objects -> JOBS.forEach(job -> objects.list(SAVED).addLast(Key.utf8(job))));
      node.save("monday", "n1");
    }
    BucketProperties strong = BucketProperties.of(Map.of("consistency", "strong"));
    KeyRestorer restorer = new KeyRestorer(bucket -> strong, this::run, null, false, false, 0);
    EDGE.backend.script = this::run;
    EDGE.backend.administration.intake =
        batch ->
            // Only the last batch is this small.
            isBroken && batch.entries().size() < JOBS.size() / 2
                ? CompletableFuture.failedStage(
                    new IllegalStateException("simulated failure of the last batch"))
                : restorer.restore(batch.entries(), () -> 100);
    CommandLineRun aitta =
        new CommandLineRun("http://127.0.0.1:" + EDGE.server.address().getPort());
    String command = "restore " + home.resolve("backups/monday") + " --bucket redis-0 --as queues";

    assertThat(aitta.run(command)).isNotZero();
    assertThat(copied()).isEqualTo(JOBS.subList(0, 500));
    // The error must advise repeating the same command, including --bucket and --as. Without them,
    // the retry would overwrite the original bucket and leave the copy incomplete.
    assertThat(aitta.err())
        .contains("at least 500 keys were written", "the same command with --from-range 5");

    isBroken = false;
    assertThat(aitta.run(command + " --from-range 5")).as(aitta.err()).isZero();
    assertThat(copied()).isEqualTo(JOBS);
  }

  private List<String> copied() {
    return decide(objects -> {
      StoredList list = objects.list(COPY);
      return IntStream.range(0, (int) list.count())
          .mapToObj(index -> Key.encoded(list.get(index)))
          .toList();
    });
  }

  private CompletionStage<Outcome> run(Request request) {
    return CompletableFuture.completedStage(
        decide(objects -> new ObjectRequestExecutor(objects, 3).run(request)));
  }

  private synchronized <T> T decide(Function<ObjectStore, T> work) {
    return rows.decide(work);
  }
}
