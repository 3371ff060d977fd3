package aitta.server.frontend.redis.script;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.luaj.vm2.LuaString;

/** A text that grows, and counts as memory of the script. */
final class Bytes {
  private final Run run = Run.current();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  Bytes add(int one) {
    run.take(2);
    out.write(one);
    return this;
  }

  Bytes add(String ascii) {
    return add(ascii.getBytes(StandardCharsets.US_ASCII));
  }

  Bytes add(byte[] more) {
    run.step();
    run.take(2L * more.length);
    out.writeBytes(more);
    return this;
  }

  Bytes add(LuaString more) {
    run.step();
    run.take(2L * more.m_length);
    out.write(more.m_bytes, more.m_offset, more.m_length);
    return this;
  }

  /** Adds a whole number of so many bytes. */
  Bytes add(long number, int size, boolean isLittle) {
    for (int i = 0; i < size; i++) {
      int shift = 8 * (isLittle ? i : size - 1 - i);
      add((int) (shift > 56 ? number >> 63 : number >> shift) & 0xff);
    }
    return this;
  }

  LuaString done() {
    return run.made(out.toByteArray());
  }
}
