package aitta.server.frontend.redis;

import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.protocol.RespReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.apache.pekko.util.ByteString;

/** Bytes that a client has sent, and the next command in them. For one thread. */
final class IncomingCommands {
  /**
   * Longest command that is kept; some more than the largest value that a node can be set to take.
   */
  static final int MAX_COMMAND = 17 << 20;

  /** Longest command of a client that has not shown a token. */
  private static final int MAX_GREETING = 16 << 10;

  private final RespReader reader = new RespReader(MAX_COMMAND);
  private final Deque<ByteString> ahead = new ArrayDeque<>(); // not given to the reader yet
  private long aheadBytes;
  private List<byte[]> next; // null for none
  private long nextBytes;

  void add(ByteString bytes) {
    ahead.add(bytes);
    aheadBytes += bytes.size();
  }

  /** Whether bytes have come that may have more commands than the next. */
  boolean isAhead() {
    return !ahead.isEmpty();
  }

  /** Bytes in memory. */
  long bytes() {
    return reader.bytes() + aheadBytes + nextBytes;
  }

  /**
   * Reads the next command, unless it has been read.
   *
   * @param isKnown whether the client has shown who it is
   * @return false if it is not complete yet
   */
  boolean read(boolean isKnown) throws RespReader.TooLongException, RespReader.MalformedException {
    while (next == null) {
      reader.limit(isKnown ? MAX_COMMAND : MAX_GREETING, isKnown);
      next = reader.next();
      if (next != null) {
        nextBytes = HeldMemory.sizeOf(next);
      } else if (ahead.isEmpty()) {
        return false;
      } else {
        ByteString bytes = ahead.poll();
        aheadBytes -= bytes.size();
        bytes.getByteBuffers().forEach(reader::add);
      }
    }
    return true;
  }

  /** The command that was read last and has not been taken; null for none. */
  List<byte[]> next() {
    return next;
  }

  /** Whether the next command is a line of a request by HTTP. */
  boolean isHttp() {
    byte[] name = next.get(0);
    String word = name.length > 5 ? "" : Arguments.word(name);
    return word.equals("POST") || word.equals("HOST:");
  }

  List<byte[]> take() {
    List<byte[]> taken = next;
    next = null;
    nextBytes = 0;
    return taken;
  }

  /** Drops the next command, if it is large. Returns whether it was. */
  boolean dropLarge() {
    boolean isLarge = nextBytes > HeldMemory.SMALL;
    if (isLarge) {
      take();
    }
    return isLarge;
  }

  /** Keeps nothing of the command that is being read, if it is large. Returns whether it was. */
  boolean passOverLarge() {
    return reader.bytes() > HeldMemory.SMALL && reader.passOver();
  }
}
