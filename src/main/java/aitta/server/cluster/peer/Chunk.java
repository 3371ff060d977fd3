package aitta.server.cluster.peer;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.codec.Rope;
import aitta.core.model.NodeId;

/**
 * A fragment of an {@link Envelope} that is too large to be sent whole.
 *
 * <p>Format 1: a version byte, followed by the record components in order.
 *
 * @param transfer the id that the sender assigned to the envelope
 * @param index the position of this chunk, starting at 0
 * @param count the total number of chunks
 */
public record Chunk(NodeId from, long transfer, int index, int count, Rope bytes) {
  private static final int FORMAT = 1;

  /**
   * The size of every chunk except the last. It is well below the frame size of Artery's
   * large-message channel.
   */
  public static final int BYTES = 256 * 1024;

  /**
   * The maximum number of chunks per message. The largest expected message holds all the siblings
   * of one key that three owners can accept during a partition, and it fits within this limit.
   */
  public static final int MAX_COUNT = 1024;

  Output encode() {
    return new Output(128)
        .putByte(FORMAT)
        .putString(from.value())
        .putVarint(transfer)
        .putVarint(index)
        .putVarint(count)
        .putRope(bytes);
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws MalformedException if the bytes do not start with a valid chunk
   */
  static Chunk decode(Rope encoded) {
    Input in = new Input(encoded).expectFormat(FORMAT, "a message chunk");
    String from = in.getString();
    long transfer = in.getVarint();
    long index = in.getVarint();
    long count = in.getVarint();
    Rope bytes = in.getRope();
    boolean possible = index >= 0 && index < count && count <= MAX_COUNT;
    if (!possible || !NodeId.isLegal(from)) {
      throw new MalformedException(
          String.format(
              "a message chunk has an invalid header (index=%d, count=%d, sender='%s')",
              index, count, from));
    }
    return new Chunk(new NodeId(from), transfer, (int) index, (int) count, bytes);
  }
}
