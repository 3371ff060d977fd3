package aitta.server.strong.replica;

import static aitta.server.strong.replica.RetransmissionFilter.LARGE_BYTES;
import static aitta.server.strong.replica.RetransmissionFilter.MIN_INTERVAL_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.Message;
import aitta.core.raft.Position;
import aitta.server.strong.table.Change;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetransmissionFilterTest {
  private static final NodeId B = new NodeId("b");
  private static final NodeId C = new NodeId("c");

  private final RetransmissionFilter filter = new RetransmissionFilter();

  private static Message append(long leaderTerm, long index, int bytes) {
    Entry entry = new Entry(new Position(1, 1, index), new Change(new byte[bytes]));
    Position before = new Position(1, 1, index - 1);
    return new Message(1, leaderTerm, new Message.Append(before, List.of(entry), 0, 0));
  }

  @Test
  void largeAppendIsRepeatedOnlyAfterTheInterval() {
    Message large = append(1, 5, LARGE_BYTES);
    assertThat(filter.admit(B, large, 0)).isTrue();
    assertThat(filter.admit(B, large, MIN_INTERVAL_MILLIS - 1)).isFalse();
    assertThat(filter.admit(B, large, MIN_INTERVAL_MILLIS)).isTrue();
  }

  @Test
  void appendForAnotherFollowerEntryOrTermIsNotARetransmission() {
    filter.admit(B, append(1, 5, LARGE_BYTES), 0);
    assertThat(filter.admit(C, append(1, 5, LARGE_BYTES), 0)).isTrue();
    assertThat(filter.admit(B, append(1, 6, LARGE_BYTES), 0)).isTrue();
    assertThat(filter.admit(B, append(2, 6, LARGE_BYTES), 0)).isTrue();
  }

  @Test
  void smallAppendIsRepeatedAtOnce() {
    filter.admit(B, append(1, 5, LARGE_BYTES - 1), 0);
    assertThat(filter.admit(B, append(1, 5, LARGE_BYTES - 1), 0)).isTrue();
  }
}
