package aitta.server.eventual.hint;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.server.eventual.replica.Writes;
import aitta.server.support.memory.Account;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HintWritersTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final Key KEY = Key.of("bucket", "key");
  private static final HintId FOR_A = new HintId(A, KEY);
  private static final HintId FOR_B = new HintId(B, KEY);

  private static final long FIRST = 2L << 20;
  private static final long SECOND = 3L << 20;
  private final PendingHints hints =
      new PendingHints(Map.of(), new Account("storing", 1000).newPermit());

  @Test
  void fallbackNodeKeepsItsVersionVectorIdForAKeyWhileItHoldsTheKeysHints() {
    Siblings one = assign(FIRST, 1, Siblings.EMPTY);
    assertThat(hints.writerOf(KEY, one, SECOND)).isEqualTo(FIRST);
    assertThat(hints.writerOf(Key.of("bucket", "other"), Siblings.EMPTY, SECOND)).isEqualTo(SECOND);
  }

  @Test
  void fallbackNodeUsesANewVersionVectorIdForAKeyAfterDeliveringOneOfItsHints() {
    Siblings one = assign(FIRST, 1, Siblings.EMPTY);
    store(FOR_A, one, 10);
    store(FOR_B, one, 10);
    deliver(FOR_A, one);
    assertThat(hints.writerOf(KEY, one, SECOND)).isEqualTo(SECOND);
  }

  /**
   * Dots are missing after a change of owners, because the earlier hints were stored for the
   * previous owners.
   */
  @Test
  void fallbackNodeUsesANewVersionVectorIdIfItsHintsLackItsEarlierWrites() {
    Siblings one = assign(FIRST, 1, Siblings.EMPTY);
    assign(FIRST, 2, one);
    assertThat(hints.writerOf(KEY, Siblings.EMPTY, SECOND)).isEqualTo(SECOND);
    assertThat(hints.writerOf(KEY, one, SECOND)).isEqualTo(SECOND);
  }

  private Siblings assign(long writer, long counter, Siblings current) {
    assertThat(hints.writerOf(KEY, current, writer)).isEqualTo(writer);
    hints.assigned(KEY, new Dot(writer, counter));
    return Writes.plus(current, writer, counter, "value " + counter);
  }

  private void store(HintId id, Siblings siblings, long nowMillis) {
    hints.store(id, hints.get(id), siblings, nowMillis);
  }

  private void deliver(HintId id, Siblings siblings) {
    hints.delete(id, hints.get(id), siblings.digest());
  }
}
