package aitta.cli.transfer;

import java.io.IOException;

/** Writes items to a stream, which the caller closes. */
interface ItemWriter {
  void write(Item item) throws IOException;

  /** Writes buffered items to the stream. */
  void flush() throws IOException;

  /** Writes the format's trailer, if it has one, and flushes the stream. */
  void finish() throws IOException;
}
