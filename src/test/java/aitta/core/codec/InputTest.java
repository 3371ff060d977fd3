package aitta.core.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class InputTest {
  @Test
  void valuesAreReadInTheOrderWritten() {
    byte[] bytes =
        new Output(0)
            .putByte(255)
            .putLong(Long.MIN_VALUE)
            .putVarint(-1)
            .putBytes(new byte[] {1, 2})
            .putString("ä 水 𝄞")
            .putRaw(new byte[] {3})
            .toBytes();
    Input in = new Input(bytes);
    assertThat(in.getByte()).isEqualTo(255);
    assertThat(in.getLong()).isEqualTo(Long.MIN_VALUE);
    assertThat(in.getVarint()).isEqualTo(-1);
    assertThat(in.getBytes()).containsExactly(1, 2);
    assertThat(in.getString()).isEqualTo("ä 水 𝄞");
    assertThat(in.getRaw(1)).containsExactly(3);
    assertThat(in.remaining()).isZero();
  }

  @Test
  void fieldsAreReadHoweverTheRopeIsSliced() {
    byte[] value = {1, 2, 3, 4, 5, 6, 7};
    Output out = new Output(0).putLong(-2).putVarint(300).putString("ä 水").putBytes(value);
    byte[] bytes = out.putBytes(value).putBytes(value).putString("").putByte(9).toBytes();
    for (int seed = 0; seed < 1_000; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      List<Rope> slices = new ArrayList<>();
      for (int from = 0, to; from < bytes.length; from = to) {
        to = Math.min(bytes.length, from + random.nextInt(12)); // Some slices are empty.
        byte[] padded = new byte[to - from + 2];
        System.arraycopy(bytes, from, padded, 1, to - from);
        slices.add(Rope.of(padded, 1, to - from));
      }
      slices.add(Rope.of(new byte[0]));
      Input in = new Input(Rope.concat(slices));
      assertThat(in.remaining()).isEqualTo(bytes.length);
      assertThat(
              List.of(
                  in.getLong(),
                  in.getVarint(),
                  in.getString(),
                  in.getRope(),
                  Rope.of(in.getBytes())))
          .as("seed %d", seed)
          .containsExactly(-2L, 300L, "ä 水", Rope.of(value), Rope.of(value));
      in.endRecord();
      assertThat(in.getString()).isEmpty();
      assertThatThrownBy(in::getLong).isInstanceOf(MalformedException.class);
      assertThat(in.getByte()).as("seed %d", seed).isEqualTo(9);
      assertThatThrownBy(in::getByte).isInstanceOf(MalformedException.class);
      assertThat(in.optional().getLong()).isZero();
    }
  }

  @Test
  void numbersOfEveryMagnitudeRoundTrip() {
    SplittableRandom random = new SplittableRandom(1);
    for (int bits = 0; bits <= 64; bits++) {
      for (int i = 0; i < 200; i++) {
        long value = bits == 0 ? 0 : random.nextLong() >>> 64 - bits;
        byte[] bytes = new Output(0).putVarint(value).toBytes();
        assertThat(new Input(bytes).getVarint()).isEqualTo(value);
        byte[] big = new Output(0).putLong(value).toBytes();
        assertThat(new Input(big).getLong()).isEqualTo(value);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "8000", // Zero, encoded in two bytes instead of one.
        "ff00",
        "ffffffffffffffffff02", // A value that needs 65 bits.
        "ffffffffffffffffff7f",
        "ffffffffffffffffffff01",
        "80808080808080808080",
        "80",
        ""
      })
  void overlongOrTruncatedVarintIsMalformed(String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex);
    assertThatExceptionOfType(MalformedException.class)
        .isThrownBy(() -> new Input(bytes).getVarint());
  }

  @Test
  void truncatedInputIsMalformed() {
    byte[] bytes = new Output(0).putString("text").toBytes();
    for (int cut = 0; cut < bytes.length; cut++) {
      Input in = new Input(Arrays.copyOf(bytes, cut));
      assertThatThrownBy(in::getString).isInstanceOf(MalformedException.class);
    }
    assertThatThrownBy(new Input(new byte[7])::getLong).isInstanceOf(MalformedException.class);
    assertThatThrownBy(new Input(new byte[0])::getByte).isInstanceOf(MalformedException.class);
    assertThatThrownBy(() -> new Input(bytes).getRaw(6)).isInstanceOf(MalformedException.class);
    assertThatThrownBy(() -> new Input(bytes).getRaw(-1)).isInstanceOf(MalformedException.class);
  }

  @Test
  void missingOptionalFieldsReadAsZeroOrEmpty() {
    Input in = new Input(new byte[] {7}).optional();
    assertThat(in.getVarint()).isEqualTo(7);
    assertThat(in.getVarint()).isZero();
    assertThat(in.getLong()).isZero();
    assertThat(in.getByte()).isZero();
    assertThat(in.getCount(9)).isZero();
    assertThat(in.getBytes()).isEmpty();
    assertThat(in.getString()).isEmpty();
  }

  @Test
  void truncatedOptionalFieldIsMalformed() {
    byte[][] cut = {{(byte) 0x80}, {2, 'a'}, {1, 2, 3}};
    assertThatThrownBy(() -> new Input(cut[0]).optional().getVarint())
        .isInstanceOf(MalformedException.class);
    assertThatThrownBy(() -> new Input(cut[1]).optional().getString())
        .isInstanceOf(MalformedException.class);
    assertThatThrownBy(() -> new Input(cut[2]).optional().getLong())
        .isInstanceOf(MalformedException.class);
  }

  @Test
  void fieldsAddedByLaterVersionsAreSkipped() {
    byte[] bytes =
        new Output(0)
            .putByte(1)
            .endRecord()
            .putByte(2)
            // Fields that a later version added to the second record.
            .putBytes(new byte[] {8, 8, 8})
            .putByte(3)
            .toBytes();
    Input in = new Input(bytes);
    assertThat(in.getByte()).isEqualTo(1);
    in.endRecord();
    assertThat(in.getByte()).isEqualTo(2);
    in.endRecord();
    assertThat(in.getByte()).isEqualTo(3);
  }

  @Test
  void impossibleLengthsAreRefusedBeforeAnythingIsAllocated() {
    long[] lengths = {-1, Long.MIN_VALUE, Long.MAX_VALUE, 1L << 32, Integer.MAX_VALUE, 9};
    for (long length : lengths) {
      byte[] bytes = new Output(0).putVarint(length).putLong(0).toBytes();
      for (Function<Input, Object> read :
          Arrays.<Function<Input, Object>>asList(
              Input::getBytes, Input::getString, in -> in.getCount(1), in -> in.getCount(0))) {
        assertThatThrownBy(() -> read.apply(new Input(bytes)))
            .as("%d", length)
            .isInstanceOf(MalformedException.class);
      }
    }
    byte[] two = new Output(0).putVarint(2).putLong(0).toBytes();
    assertThat(new Input(two).getCount(4)).isEqualTo(2);
    assertThatThrownBy(() -> new Input(two).getCount(5)).hasMessageContaining("count of 2");
  }

  @Test
  void decoderNeverReadsOutsideItsSliceOfTheByteArray() {
    byte[] bytes = {1, 2, 3, 4};
    Input in = new Input(bytes, 1, 2);
    assertThat(in.remaining()).isEqualTo(2);
    assertThat(in.getByte()).isEqualTo(2);
    assertThat(in.getByte()).isEqualTo(3);
    assertThatThrownBy(in::getByte).isInstanceOf(MalformedException.class);
    assertThatThrownBy(() -> new Input(bytes, 3, 2)).isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(() -> new Input(bytes, -1, 2)).isInstanceOf(IndexOutOfBoundsException.class);
    assertThatThrownBy(() -> new Input(bytes, 1, Integer.MAX_VALUE))
        .isInstanceOf(IndexOutOfBoundsException.class);
  }

  @Test
  void bytesReturnedByAnOutputBufferAreUnaffectedByLaterWrites() {
    for (int size = 0; size < 40; size++) {
      Output out = new Output(16);
      out.putRaw(new byte[size]);
      byte[] taken = out.toBytes();
      out.putByte(7);
      assertThat(taken).isEqualTo(new byte[size]);
      assertThat(out.size()).isEqualTo(size + 1);
      assertThat(out.toBytes()).hasSize(size + 1).endsWith(7);
    }
  }
}
