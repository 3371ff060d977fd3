package aitta.server.cluster.peer;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.model.NodeId;

/**
 * Piece of an {@link Envelope} that is too large to be sent whole.
 *
 * <p>Format 1: version byte, then the components in their order.
 *
 * @param transfer number of the envelope, assigned by the sender
 * @param index position of this piece, from 0
 * @param count number of pieces
 */
public record Chunk(NodeId from, long transfer, int index, int count, byte[] bytes) {
  private static final int FORMAT = 1;

  /** Size of each piece but the last, well below the frame size of the large channel. */
  public static final int BYTES = 256 * 1024;

  /** Limit of pieces; enough for the siblings that three owners took while they were apart. */
  public static final int MAX_COUNT = 1024;

  byte[] encode() {
    return new Output(64 + bytes.length)
        .putByte(FORMAT)
        .putString(from.value())
        .putVarint(transfer)
        .putVarint(index)
        .putVarint(count)
        .putBytes(bytes)
        .toBytes();
  }

  /**
   * @throws MalformedException if the bytes do not begin with a piece
   */
  static Chunk decode(byte[] encoded) {
    Input in = new Input(encoded).expectFormat(FORMAT, "a piece of a message");
    String from = in.getString();
    long transfer = in.getVarint();
    long index = in.getVarint();
    long count = in.getVarint();
    byte[] bytes = in.getBytes();
    boolean possible = index >= 0 && index < count && count <= MAX_COUNT;
    if (!possible || !NodeId.isLegal(from)) {
      throw new MalformedException("piece " + index + " of " + count + " from '" + from + "'");
    }
    return new Chunk(new NodeId(from), transfer, (int) index, (int) count, bytes);
  }
}
