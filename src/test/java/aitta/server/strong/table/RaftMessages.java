package aitta.server.strong.table;

import aitta.core.raft.Entry;
import aitta.core.raft.Message;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Rows.Row;
import aitta.server.cluster.peer.message.StrongMessage;
import java.util.List;
import java.util.function.UnaryOperator;

/** Helpers for tests that inspect or modify Raft messages in transit. */
public final class RaftMessages {
  private RaftMessages() {}

  public static Message of(StrongMessage.RaftPayload envelope) {
    return RaftFormat.decodeMessage(envelope.message());
  }

  /** Returns a copy of an entry whose row changes are transformed by {@code rows}. */
  public static Entry withRows(Entry entry, UnaryOperator<List<Row>> rows) {
    if (!(entry.content() instanceof Change change)) {
      return entry;
    }
    EntryEffects effects = EntryEffects.decode(change.bytes());
    return new Entry(
        entry.at(), new Change(new EntryEffects(effects.millis(), rows.apply(effects.rows()))));
  }

  /** Returns a copy of a Raft message with a different body. */
  public static StrongMessage.RaftPayload with(
      StrongMessage.RaftPayload envelope, Message.Body body) {
    Message message = of(envelope);
    Message changed = new Message(message.epoch(), message.term(), body);
    return new StrongMessage.RaftPayload(
        envelope.id(), envelope.range(), RaftFormat.encode(changed));
  }
}
