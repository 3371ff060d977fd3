package aitta.server.cluster.peer;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import java.util.ArrayList;
import java.util.List;

/**
 * Several messages to one node, sent together. The receiver decodes each on its own, so a damaged
 * one does not affect the others.
 *
 * <p>Format 1: version byte, number of messages, each message with its length.
 *
 * @param messages encoded messages, see {@link PeerFormat}
 */
public record Bundle(List<byte[]> messages) {
  private static final int FORMAT = 1;

  /** Added to each message, at most. */
  static final int OVERHEAD_BYTES = 16;

  public byte[] encode() {
    int size = messages.stream().mapToInt(message -> OVERHEAD_BYTES + message.length).sum();
    Output out = new Output(size).putByte(FORMAT).putVarint(messages.size());
    messages.forEach(out::putBytes);
    return out.toBytes();
  }

  /**
   * @throws MalformedException if the bytes do not begin with a bundle
   */
  public static Bundle decode(byte[] bytes) {
    Input in = new Input(bytes).expectFormat(FORMAT, "a bundle of messages");
    int count = in.getCount(1);
    List<byte[]> messages = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      messages.add(in.getBytes());
    }
    return new Bundle(messages);
  }
}
