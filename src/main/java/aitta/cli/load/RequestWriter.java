package aitta.cli.load;

import aitta.cli.load.OperationSource.LoadOperation;
import java.nio.ByteBuffer;

/** Serializes the requests of one connection. Implementations precompute the constant parts. */
interface RequestWriter {
  /** The number of decimal digits in a key name, as in {@code key0000000042}. */
  int DIGITS = 10;

  /** Returns the maximum size of a request in bytes, including any connection setup commands. */
  int maxRequestBytes(int valueBytes);

  /**
   * Writes the setup commands that a new connection sends before its first request.
   *
   * @return the number of responses that these commands produce
   */
  default int writeSetupCommands(ByteBuffer out) {
    return 0;
  }

  void write(ByteBuffer out, LoadOperation operation, TestValues values);

  /** Writes the key index as a zero-padded decimal number. */
  static void putDigits(ByteBuffer out, int key) {
    int rest = key;
    int end = out.position() + DIGITS;
    for (int i = 1; i <= DIGITS; i++) {
      out.put(end - i, (byte) ('0' + rest % 10));
      rest /= 10;
    }
    out.position(end);
  }
}
