package aitta.server.frontend.redis.command;

import aitta.core.strong.row.Meter;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;

/**
 * A growing array of bytes that asks a {@link Meter} before it grows, and declares its capacity
 * there. It may therefore be filled within discarding scopes.
 */
public final class MeteredBuffer extends ByteArrayOutputStream {
  private final Meter meter;

  public MeteredBuffer(Meter meter) {
    super(0);
    this.meter = meter;
  }

  @Override
  public synchronized void write(int one) {
    makeRoom(1);
    buf[count++] = (byte) one;
  }

  @Override
  public synchronized void write(byte[] more, int from, int length) {
    makeRoom(length);
    super.write(more, from, length);
    meter.poll(length);
  }

  private void makeRoom(int more) {
    if (more > buf.length - count) {
      long capacity = Math.max((long) count + more, buf.length * 3L / 2 + 32);
      meter.reserve(capacity);
      long mark = meter.mark();
      meter.keep(capacity - buf.length);
      buf = Arrays.copyOf(buf, Math.toIntExact(capacity));
      meter.discardSince(mark);
    }
  }

  /** Returns the content, and leaves the buffer empty and without memory. */
  public synchronized byte[] take() {
    meter.reserve(count);
    byte[] content = Arrays.copyOf(buf, count);
    meter.keep(-buf.length);
    buf = new byte[0];
    count = 0;
    return content;
  }
}
