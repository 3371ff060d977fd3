package aitta.server.frontend.redis;

import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.protocol.RespReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** Buffers the bytes received from a client and parses one command at a time. Not thread-safe. */
final class IncomingCommands {
  /** The maximum size of a command in bytes, slightly above the largest configurable value size. */
  static final int MAX_COMMAND = 17 << 20;

  /** The maximum size of a command in bytes before the client has authenticated. */
  private static final int MAX_UNAUTHENTICATED_COMMAND = 16 << 10;

  private final RespReader reader = new RespReader(MAX_COMMAND);
  private final Deque<ByteString> ahead = new ArrayDeque<>(); // received but not parsed yet
  private long aheadBytes;
  private @Nullable List<byte[]> next; // the parsed command, or null
  private long nextBytes;

  void add(ByteString bytes) {
    ahead.add(bytes);
    aheadBytes += bytes.size();
  }

  /** Returns whether received bytes are still waiting to be parsed. */
  boolean isAhead() {
    return !ahead.isEmpty();
  }

  /** Returns the number of bytes held in memory, parsed or not. */
  long bytes() {
    return reader.bytes() + aheadBytes + nextBytes;
  }

  /**
   * Parses the next command, unless a parsed command is already waiting.
   *
   * @param isAuthenticated whether the client has authenticated, which raises the size limit
   * @return false if the command is not complete yet
   */
  boolean read(boolean isAuthenticated)
      throws RespReader.TooLongException, RespReader.MalformedException {
    while (next == null) {
      reader.limit(isAuthenticated ? MAX_COMMAND : MAX_UNAUTHENTICATED_COMMAND, isAuthenticated);
      next = reader.next();
      if (next != null) {
        nextBytes = ConnectionMemory.costOf(next);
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

  /** Returns the parsed command without removing it, or null if there is none. */
  @Nullable List<byte[]> next() {
    return next;
  }

  /** Returns whether the parsed command looks like a line of an HTTP request. */
  boolean isHttp() {
    byte[] name = Objects.requireNonNull(next).get(0);
    String word = name.length > 5 ? "" : Arguments.word(name);
    return word.equals("POST") || word.equals("HOST:");
  }

  @Nullable List<byte[]> take() {
    List<byte[]> taken = next;
    next = null;
    nextBytes = 0;
    return taken;
  }

  /** Returns whether a parsed command is waiting that needs a permit to run. */
  boolean isNextLarge() {
    return nextBytes > ConnectionMemory.SMALL;
  }

  /**
   * Discards the partially received command if it is large. Returns whether the command was
   * discarded.
   */
  boolean skipLarge() {
    return reader.bytes() > ConnectionMemory.SMALL && reader.skipCommand();
  }
}
