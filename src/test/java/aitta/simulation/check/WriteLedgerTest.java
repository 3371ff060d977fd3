package aitta.simulation.check;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Verifies that an accepted loss excuses only the resurrections that it causes. */
class WriteLedgerTest {
  private static final Key KEY = Key.of("register", "a");
  private static final Key OTHER_KEY = Key.of("register", "b");

  private final Audit audit = new Audit(line -> {});
  private long now;
  private long counter;
  private final WriteLedger ledger = new WriteLedger(audit, new LostDisks(List.of()), () -> ++now);

  @Test
  void valueMayReturnIfTheAcceptedReplicaHeldItAndNoOwnerHadItsDelete() {
    Siblings value = put(KEY, Siblings.EMPTY);
    deleteAndCollect(KEY, value);
    ledger.lossAccepted(KEY, value, Siblings.EMPTY);
    ledger.atRest(KEY, value);
    assertThat(audit.findings()).isEmpty();
  }

  @Test
  void valueOfAnotherKeyMustNotReturn() {
    Siblings value = put(KEY, Siblings.EMPTY);
    deleteAndCollect(KEY, value);
    Siblings other = put(OTHER_KEY, Siblings.EMPTY);
    deleteAndCollect(OTHER_KEY, other);
    ledger.lossAccepted(KEY, value, Siblings.EMPTY);
    ledger.lossAccepted(OTHER_KEY, Siblings.EMPTY, Siblings.EMPTY);
    assertResurrectionIsFound(OTHER_KEY, other);
  }

  @Test
  void versionThatTheAcceptedReplicaDidNotHoldMustNotReturn() {
    Siblings first = put(KEY, Siblings.EMPTY);
    Siblings second = put(KEY, first);
    deleteAndCollect(KEY, second);
    ledger.lossAccepted(KEY, second, Siblings.EMPTY);
    assertResurrectionIsFound(KEY, first);
  }

  @Test
  void valueMustNotReturnIfAReachableOwnerHadItsDelete() {
    Siblings value = put(KEY, Siblings.EMPTY);
    Siblings tombstone = delete(KEY, value);
    ledger.lossAccepted(KEY, value, tombstone);
    ledger.collected(KEY, tombstone.digest());
    assertResurrectionIsFound(KEY, value);
  }

  @Test
  void valueThatIsDeletedAfterTheAcceptedLossMustNotReturn() {
    Siblings value = put(KEY, Siblings.EMPTY);
    ledger.lossAccepted(KEY, value, Siblings.EMPTY);
    deleteAndCollect(KEY, value);
    assertResurrectionIsFound(KEY, value);
  }

  private void assertResurrectionIsFound(Key key, Siblings value) {
    ledger.atRest(key, value);
    assertThat(audit.findings()).extracting(Finding::check).containsOnly(Check.OVERWRITE);
  }

  private Siblings put(Key key, Siblings old) {
    Dot dot = nextDot();
    byte[] value = {(byte) counter};
    String type = Version.DEFAULT_TYPE;
    return overwrite(
        key,
        old,
        new Request.Content(value, type, "", 0),
        new Version(dot, counter, false, false, 0, type, "", value));
  }

  private Siblings delete(Key key, Siblings old) {
    return overwrite(key, old, null, Version.tombstone(nextDot(), counter, false));
  }

  private void deleteAndCollect(Key key, Siblings old) {
    ledger.collected(key, delete(key, old).digest());
  }

  private Dot nextDot() {
    return new Dot(Dot.FIRST_RANDOM, ++counter);
  }

  /** Records a write that a strict quorum has acknowledged, and returns the resulting siblings. */
  private Siblings overwrite(Key key, Siblings old, Request.Content content, Version version) {
    Request.Write write =
        new Request.Write(
            key,
            content,
            Request.Supersedes.AllKnown.INSTANCE,
            null,
            ConsistencyLevel.QUORUM,
            true,
            false,
            Duration.ofSeconds(2));
    long sent = ++now;
    Siblings next = old.write(old.context(), version);
    ledger.assigned(
        write, new AssignedVersion(next, version.dot(), old.context(), version.timestamp()), false);
    ledger.acknowledged(
        write,
        new Outcome.WriteDone(next, version.dot(), ClientContext.NOTHING, 2, 3),
        sent,
        false);
    return next;
  }
}
