package aitta.server.strong.replica;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.codec.Rope;
import aitta.server.persistence.state.table.RowChange;
import aitta.server.strong.replica.RaftReplica.EntriesAppended;
import aitta.server.strong.replica.RaftReplica.EntriesApplied;
import aitta.server.strong.replica.RaftReplica.EntriesTruncated;
import aitta.server.strong.replica.RaftReplica.Event;
import aitta.server.strong.replica.RaftReplica.EventBatch;
import aitta.server.strong.replica.RaftReplica.LogCompacted;
import aitta.server.strong.replica.RaftReplica.LossRecorded;
import aitta.server.strong.replica.RaftReplica.ObjectsDiscarded;
import aitta.server.strong.replica.RaftReplica.PromisesRecorded;
import aitta.server.strong.replica.RaftReplica.SnapshotChunkInstalled;
import aitta.server.strong.replica.RaftReplica.SnapshotCompleted;
import aitta.server.strong.replica.RaftReplica.TermAndVoteRecorded;
import aitta.server.strong.table.RaftFormat;
import aitta.server.support.serialization.ManifestSerializer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Serializes the events of {@link RaftReplica} for the journal.
 *
 * <p>Format 1 starts with a version byte and the number of events. Each event then consists of:
 *
 * <ol>
 *   <li>its type code, one byte; type codes never change
 *   <li>its record components
 *   <li>the length of any components that later versions append, so that this version can skip them
 * </ol>
 */
public final class RaftEventSerializer extends ManifestSerializer {
  private static final int FORMAT = 1;

  private static final int TERM_AND_VOTE_RECORDED = 1;
  private static final int ENTRIES_APPENDED = 2;
  private static final int ENTRIES_TRUNCATED = 3;
  private static final int ENTRIES_APPLIED = 4;
  private static final int LOG_COMPACTED = 5;
  private static final int PROMISES_RECORDED = 6;
  private static final int LOSS_RECORDED = 7;
  private static final int SNAPSHOT_CHUNK_INSTALLED = 8;
  private static final int SNAPSHOT_COMPLETED = 9;
  private static final int OBJECTS_DISCARDED = 10;
  // Only releases up to 1.1.0 write the types 11 to 13. Type 11 was flushed and is never replayed.
  private static final int OBJECTS_SALVAGED = 12;
  private static final int SALVAGE_COMPLETED = 13;

  public RaftEventSerializer() {
    super(
        7_600_013,
        List.of(
            new Format<>(
                "raft-events",
                EventBatch.class,
                batch -> output(batch).toBytes(),
                RaftEventSerializer::decode)));
  }

  @Override
  public Rope toRope(Object batch) {
    return output((EventBatch) batch).toRope();
  }

  private static Output output(EventBatch batch) {
    Output out = new Output(256).putByte(FORMAT);
    writeList(batch.events(), event -> write(event, out), out);
    return out;
  }

  private static void write(Event event, Output out) {
    switch (event) {
      case EntriesAppended appended -> {
        out.putByte(ENTRIES_APPENDED);
        writeList(appended.entries(), entry -> RaftFormat.write(entry, out), out);
      }
      case EntriesApplied applied -> out.putByte(ENTRIES_APPLIED).putVarint(applied.upTo());
      case EntriesTruncated truncated -> out.putByte(ENTRIES_TRUNCATED).putVarint(truncated.keep());
      case TermAndVoteRecorded recorded ->
          out.putByte(TERM_AND_VOTE_RECORDED).putRaw(RaftFormat.encode(recorded.state()));
      case LogCompacted compacted ->
          out.putByte(LOG_COMPACTED).putRaw(RaftFormat.encode(compacted.base()));
      case PromisesRecorded recorded ->
          out.putByte(PROMISES_RECORDED).putRaw(RaftFormat.encode(recorded.promises()));
      case LossRecorded recorded -> out.putByte(LOSS_RECORDED).putLong(recorded.loss());
      case SnapshotChunkInstalled chunk -> {
        out.putByte(SNAPSHOT_CHUNK_INSTALLED);
        writeList(chunk.differences(), row -> write(row, out), out);
      }
      case SnapshotCompleted snapshot ->
          out.putByte(SNAPSHOT_COMPLETED).putRaw(RaftFormat.encode(snapshot.at()));
      case ObjectsDiscarded discarded -> {
        out.putByte(OBJECTS_DISCARDED);
        writeList(discarded.rows(), out::putBytes, out);
      }
    }
    out.endRecord();
  }

  private static void write(RowChange change, Output out) {
    out.putBytes(change.row()).putByte(change.isDelete() ? 0 : 1);
    if (!change.isDelete()) {
      out.putBytes(Objects.requireNonNull(change.value()));
    }
  }

  private static <T> void writeList(List<T> items, Consumer<T> write, Output out) {
    out.putVarint(items.size());
    items.forEach(write);
  }

  private static EventBatch decode(byte[] bytes) {
    Input in = new Input(bytes).expectFormat(FORMAT, "a batch of Raft events");
    return new EventBatch(readList(in, RaftEventSerializer::readEvent));
  }

  private static Event readEvent(Input in) {
    int type = in.getByte();
    Event event =
        switch (type) {
          case TERM_AND_VOTE_RECORDED, SALVAGE_COMPLETED ->
              new TermAndVoteRecorded(RaftFormat.readState(in));
          case ENTRIES_APPENDED -> new EntriesAppended(readList(in, RaftFormat::readEntry));
          case ENTRIES_TRUNCATED -> new EntriesTruncated(in.getVarint());
          case ENTRIES_APPLIED -> new EntriesApplied(in.getVarint());
          case LOG_COMPACTED -> new LogCompacted(RaftFormat.readPosition(in));
          case PROMISES_RECORDED -> new PromisesRecorded(RaftFormat.readPromises(in));
          case LOSS_RECORDED -> new LossRecorded(in.getLong());
          case SNAPSHOT_CHUNK_INSTALLED, OBJECTS_SALVAGED ->
              new SnapshotChunkInstalled(readList(in, RaftEventSerializer::readRow));
          case SNAPSHOT_COMPLETED -> new SnapshotCompleted(RaftFormat.readPosition(in));
          case OBJECTS_DISCARDED -> new ObjectsDiscarded(readList(in, Input::getBytes));
          default ->
              throw new MalformedException(
                  "unknown Raft event type " + type + "; was it written by a newer version?");
        };
    in.endRecord();
    return event;
  }

  private static RowChange readRow(Input in) {
    byte[] row = in.getBytes();
    return in.getByte() == 0 ? RowChange.delete(row) : RowChange.put(row, in.getBytes());
  }

  private static <T> List<T> readList(Input in, Function<Input, T> read) {
    return in.getList(1, () -> read.apply(in));
  }
}
