package aitta.core.codec;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Checks that reusing a thread's cached {@link Output} buffer never changes bytes that were
 * returned earlier.
 */
class CodecTest {
  @Test
  void bufferReuseDoesNotChangeReturnedBytes() {
    SplittableRandom random = new SplittableRandom(7);
    List<byte[]> written = new ArrayList<>();
    List<byte[]> expected = new ArrayList<>();
    for (int i = 0; i < 2000; i++) {
      byte[] content = new byte[random.nextInt(300)];
      random.nextBytes(content);
      // The size hint is randomly too large, exact, or too small.
      written.add(new Output(random.nextInt(400)).putRaw(content).toBytes());
      expected.add(content);
    }
    assertThat(written).usingElementComparator(Arrays::compare).isEqualTo(expected);
  }

  @Test
  void largeArraysKeepTheirPositionAmongSmallFields() {
    SplittableRandom random = new SplittableRandom(8);
    for (int round = 0; round < 200; round++) {
      Output out = new Output(0);
      ByteArrayOutputStream expected = new ByteArrayOutputStream();
      for (int field = random.nextInt(8); field > 0; field--) {
        byte[] content = new byte[random.nextInt(2 * Output.LARGE_BYTES)];
        random.nextBytes(content);
        out.putRaw(content);
        expected.writeBytes(content);
        if (random.nextInt(4) == 0) {
          assertThat(out.toBytes()).isEqualTo(expected.toByteArray());
        }
      }
      ByteBuffer target = ByteBuffer.allocate(out.size());
      out.drainTo(target);
      assertThat(target.array()).isEqualTo(expected.toByteArray());
    }
  }

  @Test
  void ropeSharesLargeArraysAndOutlivesTheReusedBuffer() {
    byte[] value = new byte[Output.LARGE_BYTES];
    new Random(1).nextBytes(value);
    byte[] expected = new Output(16).putByte(1).putBytes(value).putByte(2).toBytes();
    Rope rope = new Output(16).putByte(1).putBytes(value).putByte(2).toRope();
    new Output(16).putLong(-1).toBytes();

    assertThat(rope.slices()).anyMatch(slice -> slice.array() == value);
    assertThat(rope.toBytes()).isEqualTo(expected);
    for (int cut = 0; cut <= rope.size(); cut++) {
      Rope head = rope.subRope(0, cut);
      Rope tail = rope.subRope(cut, rope.size());
      assertThat(head.size()).isEqualTo(cut);
      assertThat(Rope.concat(List.of(head, tail)).toBytes()).isEqualTo(expected);
    }
  }

  @Test
  void twoOutputBuffersInUseAtOnceDoNotCorruptEachOther() {
    Output outer = new Output(100).putByte(1);
    byte[] inner = new Output(100).putByte(2).putByte(3).toBytes();
    byte[] first = outer.putBytes(inner).toBytes();
    byte[] more = outer.putByte(4).toBytes();
    assertThat(inner).containsExactly(2, 3);
    assertThat(first).containsExactly(1, 2, 2, 3);
    assertThat(more).containsExactly(1, 2, 2, 3, 4);
  }
}
