package aitta.server.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.request.Request.Supersedes;
import aitta.core.strong.DecidedRows;
import aitta.core.strong.SavedObjects;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.settings.BucketProperties;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests restoring a strong bucket into a new cluster, whose Raft log uses the same entry indexes as
 * the old cluster's log.
 */
class RestoredStrongKeysTest {
  private static final Key KEY = Key.of("locks", "door");
  private static final long LATER = 2_000_000;
  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final BucketProperties STRONG =
      BucketProperties.of(Map.of("consistency", "strong"));

  private final DecidedRows old = new DecidedRows(Dot.FIRST_RANDOM);
  private final DecidedRows fresh = new DecidedRows(Dot.FIRST_RANDOM + 1);

  static Stream<Key> keys() {
    return Stream.of(KEY, KEY.inMap("f"), KEY.part(PartKind.LIST, new byte[8]));
  }

  @ParameterizedTest
  @MethodSource("keys")
  void conditionalWriteWithAContextFromTheOldClusterFailsOnceTheKeyIsRewritten(Key key) {
    List<ClientContext> kept = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      kept.add(put(old, key, "old " + i));
    }
    restore(fresh, backup(), false);
    for (int i = 0; i < 20; i++) {
      put(fresh, key, "new " + i);
      assertThat(kept)
          .allSatisfy(seen ->
              assertThat(putAfter(key, seen)).isInstanceOf(Outcome.PreconditionFailed.class));
    }
  }

  @ParameterizedTest
  @MethodSource("keys")
  void conditionalWriteSucceedsOnlyWithTheCausalContextOfTheRestoredVersion(Key key) {
    ClientContext before = put(old, key, "one");
    ClientContext saved = put(old, key, "two");
    List<RestoreBatch.Entry> backup = backup();
    ClientContext after = put(old, key, "three");
    restore(fresh, backup, false);
    assertThat(putAfter(key, before)).isInstanceOf(Outcome.PreconditionFailed.class);
    assertThat(putAfter(key, after)).isInstanceOf(Outcome.PreconditionFailed.class);
    assertThat(putAfter(key, saved)).isInstanceOf(Outcome.WriteDone.class);
  }

  @Test
  void restorePreservesVersionMetadataEvenIfEntriesAreReorderedOrRepeated() {
    old.run(objects -> {
      objects.setValue(KEY, new byte[] {1}, "text/plain", "", 2 * LATER);
      objects.list(Key.of("locks", "queue")).addLast(new byte[] {2});
      objects.list(Key.of("locks", "queue")).addLast(new byte[] {3});
    });
    put(old, Key.of("locks", "map").inMap("f"), "4");
    put(old, Key.of("locks", "scores").inRanking("f"), "5");
    List<RestoreBatch.Entry> reversed = backup();
    Collections.reverse(reversed);
    for (int attempt = 0; attempt < 2; attempt++) {
      restore(fresh, reversed, false);
      assertThat(reversed)
          .allSatisfy(entry -> assertThat(read(fresh, entry.key())).isEqualTo(entry.siblings()));
    }
  }

  @Test
  void restoringAnOverwrittenOrDeletedKeyCreatesANewVersion() {
    put(old, KEY, "saved");
    put(fresh, KEY, "other");
    restore(fresh, backup(), false);
    assertIsNewVersion(fresh);
    fresh.run(objects -> objects.delete(KEY));
    restore(fresh, backup(), false);
    assertIsNewVersion(fresh);
    restore(old, backup(), true);
    assertIsNewVersion(old);
  }

  @Test
  void restoringAnExpiredValueKeepsTheCurrentValue() {
    old.run(objects -> objects.setValue(KEY, new byte[] {1}, LATER));
    put(fresh, KEY, "other");
    restore(fresh, backup(), false);
    assertThat(read(fresh, KEY).versions().get(0).value()).asString().isEqualTo("other");
  }

  private static void assertIsNewVersion(DecidedRows rows) {
    Version version = read(rows, KEY).versions().get(0);
    assertThat(version.value()).asString().isEqualTo("saved");
    assertThat(version.lastModifiedMillis()).isEqualTo(LATER);
  }

  private List<RestoreBatch.Entry> backup() {
    List<RestoreBatch.Entry> entries = new ArrayList<>();
    SavedObjects.visit(old, 0, (key, version) -> entries.add(new RestoreBatch.Entry(key, version)));
    return entries;
  }

  private static void restore(DecidedRows rows, List<RestoreBatch.Entry> backup, boolean isOwn) {
    rows.passTo(LATER);
    KeyRestorer restorer =
        new KeyRestorer(
            bucket -> STRONG,
            request -> CompletableFuture.completedStage(run(rows, request)),
            null,
            isOwn,
            false,
            LATER);
    assertThat(restorer.restore(backup, () -> 100))
        .isCompletedWithValue(new RestoreIntake.Outcome.Done(0));
  }

  private static Siblings read(DecidedRows rows, Key key) {
    Outcome read = run(rows, new Request.Read(key, ConsistencyLevel.QUORUM, true, TIMEOUT));
    return ((Outcome.ReadDone) read).siblings();
  }

  private static ClientContext put(DecidedRows rows, Key key, String value) {
    return ((Outcome.WriteDone) run(rows, write(key, value, Supersedes.AllKnown.INSTANCE))).seen();
  }

  private Outcome putAfter(Key key, ClientContext seen) {
    return run(fresh, write(key, "mine", new Supersedes.Exactly(seen)));
  }

  private static Request write(Key key, String value, Supersedes supersedes) {
    Request.Content content = new Request.Content(Key.utf8(value), "text/plain", "", 0);
    return new Request.Write(
        key, content, supersedes, null, ConsistencyLevel.QUORUM, true, false, TIMEOUT);
  }

  private static Outcome run(DecidedRows rows, Request request) {
    return rows.decide(objects -> new ObjectRequestExecutor(objects, 3).run(request));
  }
}
