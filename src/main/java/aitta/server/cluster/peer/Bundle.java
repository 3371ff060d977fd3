package aitta.server.cluster.peer;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.codec.Rope;
import java.util.List;

/**
 * A batch of messages for one node. The receiver decodes each message separately, so a corrupt
 * message does not affect the others.
 *
 * <p>In format 1, the encoding starts with a version byte and the number of messages. Each message
 * follows, prefixed with its length. The last byte, which release 2.1.0 ignores and omits, is 1 if
 * the sender is busy.
 *
 * @param messages the messages, encoded by {@link PeerFormat}
 * @param isSenderBusy whether work waits on the sender, so that the receiver should admit less
 */
public record Bundle(List<Rope> messages, boolean isSenderBusy) {
  private static final int FORMAT = 1;

  /** An upper bound on the framing bytes that a bundle adds to each message. */
  static final int OVERHEAD_BYTES = 16;

  Output encode() {
    Output out = new Output(256).putByte(FORMAT).putVarint(messages.size());
    messages.forEach(out::putRope);
    return out.putByte(isSenderBusy ? 1 : 0);
  }

  /**
   * Decodes the result of {@link #encode}.
   *
   * @throws MalformedException if the bytes do not start with a valid bundle
   */
  public static Bundle decode(Rope bytes) {
    Input in = new Input(bytes).expectFormat(FORMAT, "a bundle of messages");
    List<Rope> messages = in.getList(1, in::getRope);
    return new Bundle(messages, in.optional().getByte() == 1);
  }
}
