package aitta.server.strong.table;

import aitta.core.raft.Entry;
import aitta.core.raft.Message;
import aitta.core.strong.row.EntryEffects;
import aitta.core.strong.row.Rows.Row;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.List;
import java.util.function.UnaryOperator;

/** Messages between logs, for tests that change them on their way. */
public final class RaftMessages {
  private RaftMessages() {}

  public static Message of(PeerMessage.OfRaft question) {
    return RaftFormat.decodeMessage(question.message());
  }

  /** Copies an entry with other rows. */
  public static Entry withRows(Entry entry, UnaryOperator<List<Row>> rows) {
    if (!(entry.content() instanceof Change change)) {
      return entry;
    }
    EntryEffects effects = EntryEffects.decode(change.bytes());
    return new Entry(
        entry.at(), new Change(new EntryEffects(effects.millis(), rows.apply(effects.rows()))));
  }

  /** Copies a message with another body. */
  public static PeerMessage.OfRaft with(PeerMessage.OfRaft question, Message.Body body) {
    Message message = of(question);
    Message changed = new Message(message.epoch(), message.term(), body);
    return new PeerMessage.OfRaft(question.id(), question.range(), RaftFormat.encode(changed));
  }
}
