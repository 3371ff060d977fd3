package aitta.server.frontend.connection;

import org.apache.pekko.util.ByteString;

/**
 * Carries the bytes of one connection for a protocol, with backpressure in both directions.
 *
 * <p>A transport runs the callbacks of its {@link Protocol} and the tasks passed to {@link
 * #execute} one at a time, and never from within another of them. Only they may call the other
 * methods. If one of them throws an exception, the transport logs it and aborts the connection.
 */
public interface Transport {
  /** The callbacks of a protocol. None of them may block. */
  interface Protocol {
    /** Runs before all other callbacks. */
    void onOpened();

    /** Delivers bytes, at most once per call of {@link Transport#requestInput}. */
    void onInput(ByteString bytes);

    /** Reports that no more input will be delivered. */
    void onInputEnded();

    /** Reports that no output is pending, which allows one call of {@link Transport#send}. */
    void onWritable();

    /** Reports that the client can receive no more output. */
    void onOutputEnded();

    /** Runs exactly once, after all other callbacks and tasks. */
    void onClosed();
  }

  /** Asks for the next bytes. The previous request must have been fulfilled. */
  void requestInput();

  /** Sends at least one byte. Each call requires a preceding {@link Protocol#onWritable}. */
  void send(ByteString bytes);

  /** Runs a task, unless the transport is closed by then. Any thread may call this method. */
  void execute(Runnable task);

  /** Ends the protocol, and closes the connection once the pending output has been sent. */
  void close();

  /** Ends the protocol, and closes the connection without waiting for pending output. */
  void abort();
}
