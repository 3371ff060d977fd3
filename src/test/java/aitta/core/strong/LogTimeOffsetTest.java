package aitta.core.strong;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.ListRequest.Show;
import aitta.core.request.Request;
import aitta.core.strong.GroupRecord.Pending;
import aitta.core.strong.request.ObjectRequestExecutor;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests that times are converted on their way into and out of a range whose log is ahead. */
class LogTimeOffsetTest {
  private static final long NOW = 1_800_000_000_000L;
  private static final long OFFSET = 86_400_000;
  private static final long EXPIRES = NOW + 5_000;
  private static final Key KEY = Key.of("barn", "rye");
  private static final byte[] NAME = "anna".getBytes(UTF_8);

  private final DecidedRows rows = new DecidedRows();

  @BeforeEach
  void moveTheLogAhead() {
    rows.passTo(NOW + OFFSET);
    rows.run(objects -> objects.rows().setOffset(OFFSET));
  }

  private void restore(Key key, byte[] value) {
    Request.Write write =
        new Request.Write(
            key,
            new Request.Content(value, Version.DEFAULT_TYPE, "", EXPIRES),
            Request.Supersedes.AllKnown.INSTANCE,
            null,
            ConsistencyLevel.QUORUM,
            true,
            false,
            Duration.ofSeconds(1));
    rows.decide(objects -> new ObjectRequestExecutor(objects, 1).run(write));
  }

  private Map<Key, Siblings> backupAt(long wallMillis) {
    Map<Key, Siblings> saved = new HashMap<>();
    SavedObjects.visit(rows, wallMillis, saved::put);
    return saved;
  }

  @Test
  void backupsAndFeedsShowTheExpiryThatWasRestored() {
    restore(KEY, NAME);
    assertThat(rows.decide(objects -> objects.find(KEY)).expiresAtMillis())
        .isEqualTo(EXPIRES + OFFSET);
    assertThat(backupAt(NOW).get(KEY).versions().get(0).expiresAtMillis()).isEqualTo(EXPIRES);
    assertThat(backupAt(EXPIRES)).isEmpty();

    Map<Key, Siblings> increment = new HashMap<>();
    SavedObjects.visitAllForJoin(rows, increment::put);
    assertThat(increment.get(KEY).versions().get(0).expiresAtMillis()).isEqualTo(EXPIRES);

    ChangeIndex.Changed change = ChangeIndex.of(rows, "barn", 0, Show.META).iterator().next();
    assertThat(change.entry().versions().get(0).expiresAtMillis()).isEqualTo(EXPIRES);
  }

  @Test
  void pendingEntryKeepsItsIdleTimeAndDeliveryTimeThroughRestoreAndBackup() {
    StreamId id = new StreamId(1, 0);
    Pending pending = new Pending(NAME, id, NAME, NOW - 700, 1);
    Key row = KEY.part(PartKind.STREAM, pending.fieldName());
    restore(row, pending.encode());
    Pending stored = rows.decide(objects -> objects.stream(KEY).groups().find(NAME).pending(id));
    assertThat(stored.idleMillis(rows.millis)).isEqualTo(700);
    assertThat(backupAt(NOW).get(row).versions().get(0).value()).isEqualTo(pending.encode());
  }
}
