package aitta.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TermTest {
  private static final NodeId SELF = new NodeId("a");

  private final RangeLog log = start(StoredLog.EMPTY);
  private long now;

  private static RangeLog start(StoredLog stored) {
    Members alone = new Members(1, List.of(SELF), List.of());
    return new RangeLog(SELF, alone, stored.saved(), () -> 1L << 33);
  }

  /** Wakes the log until it leads; returns the write with its first entry. */
  private Write elect() {
    Effects effects = log.on(Fact.Signal.TICK, now);
    while (effects.write() == null || effects.write().entries().isEmpty()) {
      now = effects.write() == null ? effects.wakeAtMillis() : now;
      Fact next =
          effects.write() == null ? Fact.Signal.TICK : new Fact.Persisted(effects.write().number());
      effects = log.on(next, now);
    }
    return effects.write();
  }

  /** Else it could serve an earlier one after a crash. */
  @Test
  void anOwnerServesALeaderOnceTheTermIsOnItsDisk() {
    Write first = elect();
    assertThat(log.serves(1, 1)).isFalse();
    log.on(new Fact.Persisted(first.number()), now);
    assertThat(log.serves(1, 1)).isTrue();
    assertThat(log.serves(1, 2) || log.serves(2, 1)).isFalse();
  }

  /** Its disk may be an older copy, and it may serve a later leader. */
  @Test
  void anOwnerThatStartsServesNobodyBeforeItKnowsWhatItHasForgotten() {
    Write first = elect();
    RangeLog again = start(StoredLog.EMPTY.with(first, 0, Map.of()));
    assertThat(again.serves(1, 1)).isFalse();
  }

  @Test
  void aLeaderThatHasUsedUpItsNumbersIsElectedAgain() {
    log.on(new Fact.Persisted(elect().number()), now);
    log.on(Fact.Signal.BEGIN_TERM, now);
    assertThat(log.turn()).isEmpty();
    log.on(new Fact.Persisted(elect().number()), now);
    assertThat(log.turn()).hasValueSatisfying(turn -> assertThat(turn.term()).isEqualTo(2));
    assertThat(log.serves(1, 1)).isFalse();
  }
}
