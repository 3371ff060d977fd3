package aitta.cli.load;

import aitta.cli.load.LoadProtocol.Response;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collects the bytes of one response. Whenever more have arrived, a {@link LoadProtocol} reads the
 * response from its start, until it runs out of bytes or reaches the end.
 */
final class ResponseBuffer {
  private static final int MAX_BYTES = 32 * 1024 * 1024;

  private ByteBuffer received = ByteBuffer.allocate(4096);
  private int parsed;

  /** Returns the buffer to which received bytes are appended, with room for at least this many. */
  ByteBuffer room(int bytes) throws IOException {
    if (received.position() > MAX_BYTES) {
      throw new IOException("the response exceeds 32 MiB");
    }
    if (received.remaining() < bytes) {
      received = ByteBuffer.allocate(2 * received.position() + bytes).put(received.flip());
    }
    return received;
  }

  /** Removes and returns the response, or returns null if it is incomplete. */
  @Nullable Response take(LoadProtocol protocol) throws IOException {
    try {
      parsed = 0;
      Response response = received.position() == 0 ? null : protocol.read(this);
      if (parsed < received.position()) {
        throw new IOException("received unexpected bytes after the response");
      }
      received.clear();
      return response;
    } catch (BufferUnderflowException e) {
      return null;
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw new IOException("the response has an invalid status or length", e);
    }
  }

  /** Reads a line, and returns it without its line break. */
  String line() {
    byte[] bytes = received.array();
    for (int start = parsed; parsed < received.position(); ) {
      if (bytes[parsed++] == '\n') {
        return new String(bytes, start, parsed - start - 2, StandardCharsets.ISO_8859_1);
      }
    }
    throw new BufferUnderflowException();
  }

  byte[] body(int length) {
    parsed += Objects.checkIndex(length, MAX_BYTES);
    if (parsed > received.position()) {
      throw new BufferUnderflowException();
    }
    return Arrays.copyOfRange(received.array(), parsed - length, parsed);
  }
}
