package aitta.server.eventual.hint;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.server.eventual.hint.HintStore.HintsDeleted;
import aitta.server.eventual.hint.HintStore.HintsStored;
import aitta.server.eventual.hint.HintStore.State;
import aitta.server.eventual.hint.HintStore.StoredHint;
import aitta.server.support.serialization.ManifestSerializer;
import java.util.List;

/**
 * Serializes the events of the {@link HintStore} for the journal, and its state for the table.
 * Manifests and formats are stable. Decoding ignores trailing bytes, so that later releases can
 * append fields.
 */
public final class HintStoreSerializer extends ManifestSerializer {
  private static final int FORMAT = 1;

  public HintStoreSerializer() {
    super(
        7_600_012,
        List.of(
            new Format<>(
                "hints-stored",
                HintsStored.class,
                HintStoreSerializer::encodeStored,
                HintStoreSerializer::decodeStored),
            new Format<>(
                "hints-deleted",
                HintsDeleted.class,
                HintStoreSerializer::encodeDeleted,
                HintStoreSerializer::decodeDeleted)));
  }

  private static byte[] encodeStored(HintsStored event) {
    Output out = new Output(4096).putByte(FORMAT).putVarint(event.hints().size());
    for (StoredHint stored : event.hints()) {
      writeId(stored.id(), out);
      out.putBytes(stored.hint().encode());
    }
    return out.toBytes();
  }

  private static HintsStored decodeStored(byte[] bytes) {
    Input in = new Input(bytes).expectFormat(FORMAT, "stored hints");
    List<StoredHint> hints =
        in.getList(8, () -> new StoredHint(readId(in), Hint.decode(in.getBytes())));
    return new HintsStored(List.copyOf(hints));
  }

  private static byte[] encodeDeleted(HintsDeleted event) {
    Output out = new Output(4096).putByte(FORMAT).putVarint(event.ids().size());
    event.ids().forEach(id -> writeId(id, out));
    return out.toBytes();
  }

  private static HintsDeleted decodeDeleted(byte[] bytes) {
    Input in = new Input(bytes).expectFormat(FORMAT, "deleted hints");
    List<HintId> ids = in.getList(7, () -> readId(in));
    return new HintsDeleted(List.copyOf(ids));
  }

  private static void writeId(HintId id, Output out) {
    id.key().writeTo(out.putString(id.target().value()));
  }

  private static HintId readId(Input in) {
    return new HintId(new NodeId(in.getString()), Key.readFrom(in));
  }

  static byte[] encodeState(State state) {
    return new Output(16).putByte(FORMAT).putVarint(state.bytes()).toBytes();
  }

  /**
   * Decodes the state that is stored with a table's last applied sequence number. An empty array
   * yields the empty state.
   */
  static State decodeState(byte[] note) {
    return note.length == 0
        ? State.EMPTY
        : new State(
            new Input(note).expectFormat(FORMAT, "the size of hints").optional().getVarint());
  }
}
