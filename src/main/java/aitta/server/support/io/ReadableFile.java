package aitta.server.support.io;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An open file that is read by offset. */
public interface ReadableFile extends Closeable {
  /**
   * Reads into {@code to}, starting at file offset {@code at}. Returns the number of bytes read,
   * which fills the buffer unless the file ends first.
   */
  int read(ByteBuffer to, long at) throws IOException;

  long size() throws IOException;
}
