package aitta.server.strong.table;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.codec.Rope;
import aitta.core.model.NodeId;
import aitta.core.raft.Entry;
import aitta.core.raft.HardState;
import aitta.core.raft.HardState.Loss;
import aitta.core.raft.HardState.Table;
import aitta.core.raft.Message;
import aitta.core.raft.Message.Holdings;
import aitta.core.raft.Position;
import aitta.core.raft.Promise;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The binary encoding of Raft state and messages. A position in the Raft log is encoded as three
 * varints: epoch, term and index. An entry is encoded as its position, the length of its content,
 * and the content. The content of a no-op entry has length 0.
 */
public final class RaftFormat {
  private static final Message.Signal[] SIGNALS = Message.Signal.values();
  private static final int FIRST_SIGNAL = 32;
  private static final List<Loss> LOSSES = List.of(Loss.SUSPECTED, Loss.COPIED, Loss.DAMAGED);

  private RaftFormat() {}

  public static byte[] encode(Position position) {
    return write(position, new Output(20)).toBytes();
  }

  private static Output write(Position position, Output out) {
    return out.putVarint(position.epoch()).putVarint(position.term()).putVarint(position.index());
  }

  public static Position readPosition(Input in) {
    return new Position((int) in.getVarint(), in.getVarint(), in.getVarint());
  }

  static byte[] encode(Entry entry) {
    return write(entry, new Output(256)).toBytes();
  }

  public static Output write(Entry entry, Output out) {
    write(entry.at(), out);
    return entry.content() instanceof Change change
        ? out.putRope(change.bytes())
        : out.putVarint(0);
  }

  /** Reads an entry whose content is a view of the input. */
  public static Entry readEntry(Input in) {
    return entry(readPosition(in), in.getRope());
  }

  private static Entry entry(Position at, Rope content) {
    return new Entry(at, content.size() == 0 ? Entry.Content.NONE : new Change(content));
  }

  /** Release 1.1.0 knows only the last two flags, and ignores the details above the epoch. */
  public static byte[] encode(HardState state) {
    long details = detailOf(state.loss()) + (state.table() == Table.INEXACT ? 4 : 0);
    Output out = new Output(64).putVarint(details << Integer.SIZE | state.epoch());
    out.putVarint(state.term()).putString(state.vote() == null ? "" : state.vote().value());
    write(state.floor(), out).putByte(state.table() == Table.WHOLE ? 0 : 1);
    return out.putByte(state.isLost() ? 1 : 0).toBytes();
  }

  private static int detailOf(Loss loss) {
    return Math.max(0, LOSSES.indexOf(loss));
  }

  public static HardState readState(Input in) {
    long epoch = in.getVarint();
    int details = (int) (epoch >> Integer.SIZE);
    long term = in.getVarint();
    String vote = in.getString();
    return new HardState(
        (int) epoch,
        term,
        vote.isEmpty() ? null : new NodeId(vote),
        readPosition(in),
        in.getByte() == 0 ? Table.WHOLE : (details & 4) == 0 ? Table.COPYING : Table.INEXACT,
        in.getByte() == 0 ? Loss.NONE : LOSSES.get(details & 3));
  }

  public static byte[] encode(Map<NodeId, Promise> promises) {
    Output out = new Output(16 + 24 * promises.size()).putVarint(promises.size());
    new TreeMap<>(promises)
        .forEach((owner, promise) ->
            out.putString(owner.value())
                .putVarint(promise.term())
                .putByte(promise.isVote() ? 1 : 0)
                .putVarint(promise.index()));
    return out.toBytes();
  }

  public static Map<NodeId, Promise> readPromises(Input in) {
    Map<NodeId, Promise> promises = new HashMap<>();
    for (int left = in.getCount(4); left > 0; left--) {
      promises.put(
          new NodeId(in.getString()),
          new Promise(in.getVarint(), in.getByte() == 1, in.getVarint()));
    }
    return promises;
  }

  public static Rope encode(Message message) {
    Output out = new Output(256).putVarint(message.epoch()).putVarint(message.term());
    write(message.body(), out);
    return out.toRope();
  }

  private static void write(Message.Body body, Output out) {
    switch (body) {
      case Message.Append append -> {
        write(append.before(), out.putByte(1)).putVarint(append.entries().size());
        append.entries().forEach(entry -> write(entry, out));
        out.putVarint(append.commitIndex()).putVarint(append.minMatchIndex());
      }
      case Message.Appended appended -> out.putByte(2).putVarint(appended.index());
      case Message.Committed decided ->
          write(decided.last(), out.putByte(3)).putVarint(decided.minMatchIndex());
      case Message.Confirm confirm -> out.putByte(4).putVarint(confirm.read());
      case Message.Confirmed confirmed -> out.putByte(5).putVarint(confirmed.read());
      case Message.RequestVote request ->
          write(request.last(), out.putByte(6)).putByte(request.isPreVote() ? 1 : 0);
      case Message.Vote vote -> out.putByte(7).putByte(vote.isPreVote() ? 1 : 0);
      case Message.AppendRejected lacks ->
          out.putByte(8).putVarint(lacks.index()).putVarint(lacks.last());
      case Message.SnapshotRequired needed -> write(needed.base(), out.putByte(9));
      case Message.RecoveryResponse recalled -> {
        Holdings has = recalled.has();
        write(has.log(), write(recalled.newest(), out.putByte(10).putLong(recalled.id())));
        out.putByte((recalled.isForgotten() ? 1 : 0) + (recalled.loss() == Loss.NONE ? 0 : 2));
        write(has.entry(), write(has.table(), out)).putByte(detailOf(recalled.loss()));
      }
      case Message.RecoveryRequest recall ->
          write(recall.newest(), out.putByte(11).putLong(recall.id()))
              .putByte(recall.hasVoted() ? 1 : 0);
      case Message.Signal signal -> out.putByte(FIRST_SIGNAL + signal.ordinal());
    }
  }

  /**
   * Decodes a Raft message.
   *
   * @throws MalformedException if the bytes are corrupt or the message type is unknown
   */
  public static Message decodeMessage(Rope bytes) {
    Input in = new Input(bytes);
    return new Message((int) in.getVarint(), in.getVarint(), readBody(in));
  }

  private static Message.Body readBody(Input in) {
    int kind = in.getByte();
    switch (kind) {
      case 1:
        return readAppend(in);
      case 2:
        return new Message.Appended(in.getVarint());
      case 3:
        return new Message.Committed(readPosition(in), in.optional().getVarint());
      case 4:
        return new Message.Confirm(in.getVarint());
      case 5:
        return new Message.Confirmed(in.getVarint());
      case 6:
        return new Message.RequestVote(readPosition(in), in.getByte() == 1);
      case 7:
        return new Message.Vote(in.getByte() == 1);
      case 8:
        return new Message.AppendRejected(in.getVarint(), in.getVarint());
      case 9:
        return new Message.SnapshotRequired(readPosition(in));
      case 10:
        long asked = in.getLong();
        Position newest = readPosition(in);
        Position log = readPosition(in);
        int known = in.getByte();
        Holdings has =
            in.remaining() > 0
                ? new Holdings(log, readPosition(in), readPosition(in))
                : Holdings.of(log);
        Loss loss = (known & 2) == 0 ? Loss.NONE : LOSSES.get(in.optional().getByte());
        return new Message.RecoveryResponse(asked, newest, has, (known & 1) != 0, loss);
      case 11:
        long id = in.getLong();
        Position last = readPosition(in);
        return new Message.RecoveryRequest(id, in.getByte() == 1, last);
      default:
        int signal = kind - FIRST_SIGNAL;
        if (signal < 0 || signal >= SIGNALS.length) {
          throw new MalformedException(
              "unknown Raft message type " + kind + "; was it sent by a newer version?");
        }
        return SIGNALS[signal];
    }
  }

  private static Message.Append readAppend(Input in) {
    Position before = readPosition(in);
    // These entries are copied, because a view would keep a whole frame of other messages in
    // memory.
    List<Entry> entries = in.getList(3, () -> entry(readPosition(in), Rope.of(in.getBytes())));
    return new Message.Append(before, entries, in.getVarint(), in.getVarint());
  }
}
