package aitta.server.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.request.Request.Supersedes;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.eventual.replica.SiblingLimits;
import aitta.server.eventual.replica.VersionAssignment;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests restoring one key of an eventual bucket into an in-memory replica. */
class RestoredEventualKeysTest {
  private static final Key KEY = Key.of("carts", "k");
  private static final Supersedes ALL = Supersedes.AllKnown.INSTANCE;

  private Siblings replica = Siblings.EMPTY;
  private Siblings onOtherOwner = Siblings.EMPTY;
  private long writer = Dot.FIRST_RANDOM;
  private long nowMillis = 1_000;
  private boolean latest;
  private boolean isOwnBackup = true;
  private int writesUntilFailure = -1;

  @Test
  void onlyAsManyKeysAreInProgressAsThePaceAllows() {
    AtomicInteger started = new AtomicInteger();
    KeyRestorer restorer =
        new KeyRestorer(
            bucket -> BucketProperties.DEFAULT,
            request -> {
              started.incrementAndGet();
              return new CompletableFuture<>();
            },
            null,
            true,
            false,
            0);

    assertThat(
            restorer.restore(
                Collections.nCopies(20, new RestoreBatch.Entry(KEY, put("v", ALL))), () -> 8))
        .isNotDone();
    assertThat(started).hasValue(8);
  }

  @ParameterizedTest
  @CsvSource({"true,false", "true,true", "false,false", "false,true"})
  void deletedValueIsRestoredUnderAFreshVersion(boolean isOwn, boolean isLatest) {
    isOwnBackup = isOwn;
    latest = isLatest;
    Siblings saved = put("v", ALL);
    Siblings deleted = put(null, ALL);
    assertThat(restore(saved, false)).isEqualTo(new RestoreIntake.Outcome.Done(0));
    assertThat(shown(replica.join(deleted))).containsExactly("v");
  }

  @Test
  void garbageCollectedTombstoneDoesNotSupersedeTheRestoredValue() {
    Siblings saved = put("v", ALL);
    Siblings deleted = put(null, ALL);
    replica = Siblings.EMPTY;
    restore(saved, false);
    Siblings collected = new Siblings(deleted.context(), List.of(), deleted.newest());
    assertThat(shown(replica.join(collected))).containsExactly("v");
  }

  @Test
  void restoreIntoAnEmptyClusterKeepsTheSavedVersions() {
    put("one", ALL);
    Siblings saved = put("two", Supersedes.Nothing.INSTANCE);
    replica = Siblings.EMPTY;
    isOwnBackup = false;
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(restore(saved, false)).isEqualTo(new RestoreIntake.Outcome.Done(0));
      assertThat(replica).isEqualTo(saved);
    }
  }

  @Test
  void repeatingAFailedRestoreWritesEachSiblingOnce() {
    put("one", ALL);
    Siblings saved = put("two", Supersedes.Nothing.INSTANCE);
    put(null, ALL);
    writesUntilFailure = 1;
    assertThat(restore(saved, false)).isInstanceOf(RestoreIntake.Outcome.QuorumNotMet.class);
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(restore(saved, false)).isEqualTo(new RestoreIntake.Outcome.Done(0));
      assertThat(shown(replica)).containsExactly("one", "two");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void restoreSkipsAKeyThatWasWrittenAfterTheBackup(boolean merge) {
    Siblings saved = put("old", ALL);
    put("new", ALL);
    assertThat(restore(saved, merge)).isEqualTo(new RestoreIntake.Outcome.Done(1));
    assertThat(shown(replica)).containsExactly("new");
  }

  @Test
  void restoreInMergeModeDoesNotUndoALaterDelete() {
    Siblings saved = put("v", ALL);
    assertThat(restore(saved, true)).isEqualTo(new RestoreIntake.Outcome.Done(0));
    Siblings deleted = put(null, ALL);
    assertThat(restore(saved, true)).isEqualTo(new RestoreIntake.Outcome.Done(1));
    assertThat(replica).isEqualTo(deleted);
  }

  @Test
  void mergeDoesNotUndoADeleteWhoseTombstoneOnlySomeOwnersHaveCollected() {
    Siblings saved = put("v", ALL);
    onOtherOwner = put(null, ALL);
    replica = Siblings.EMPTY;
    assertThat(restore(saved, true)).isEqualTo(new RestoreIntake.Outcome.Done(1));
    assertThat(shown(replica)).containsExactly("deleted");
  }

  @Test
  void aValueThatWasDeletedBeforeTheBackupStaysDeleted() {
    put("v", ALL);
    restore(put(null, ALL), false);
    assertThat(shown(replica)).containsExactly("deleted");
  }

  private static List<String> shown(Siblings siblings) {
    return siblings.versions().stream().map(RestoredEventualKeysTest::text).sorted().toList();
  }

  private static String text(Version version) {
    return version.deleted() ? "deleted" : Key.encoded(version.value());
  }

  private RestoreIntake.Outcome restore(Siblings saved, boolean merge) {
    return new KeyRestorer(
            bucket -> BucketProperties.of(Map.of("conflicts", latest ? "latest" : "siblings")),
            request -> CompletableFuture.completedStage(run(request)),
            (key, siblings) -> {
              replica = replica.join(siblings);
              return CompletableFuture.completedStage(new RestoreIntake.Outcome.Done(0));
            },
            isOwnBackup,
            merge,
            nowMillis)
        .restore(List.of(new RestoreBatch.Entry(KEY, saved)), () -> 1)
        .toCompletableFuture()
        .join();
  }

  /** Writes a value, or a tombstone for null, and returns the state of the replica. */
  private Siblings put(String value, Supersedes supersedes) {
    Request.Content content =
        value == null ? null : new Request.Content(Key.utf8(value), "text/plain", "", 0);
    Duration timeout = Duration.ofSeconds(1);
    run(
        new Request.Write(
            KEY, content, supersedes, null, ConsistencyLevel.ONE, true, latest, timeout));
    return replica;
  }

  private Outcome run(Request request) {
    if (!(request instanceof Request.Write write)) {
      return new Outcome.ReadDone(replica.join(onOtherOwner), 1, 1, false);
    }
    if (writesUntilFailure-- == 0) {
      return new Outcome.QuorumNotMet(1, 0, "the owner is down");
    }
    SiblingLimits limits = new SiblingLimits(10, 1_000);
    AssignedVersion assigned =
        (AssignedVersion)
            VersionAssignment.onFallback(
                writer++, replica, write, ClientContext.NOTHING, 0, nowMillis++, limits);
    replica = assigned.siblings();
    return new Outcome.WriteDone(replica, assigned.dot(), replica.seen(), 1, 1);
  }
}
