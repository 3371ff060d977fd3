package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks the decoding of intact and corrupt siblings and digests. {@link SiblingsLawsTest} has
 * further round-trip tests.
 */
class SiblingsFormatTest {
  private static final List<Siblings> SAMPLES = List.copyOf(VersionSamples.sets().values());

  @Test
  void encodedSiblingsRoundTripAndNeverExceedTheirEstimatedSize() {
    for (Siblings siblings : SAMPLES) {
      byte[] bytes = SiblingsFormat.encode(siblings);
      assertThat(SiblingsFormat.decode(bytes)).isEqualTo(siblings);
      assertThat(bytes.length).isLessThanOrEqualTo(SiblingsFormat.sizeBound(siblings));
    }
  }

  @Test
  void concatenatedEncodingsAreReadInOrder() {
    Output out = new Output(0);
    SAMPLES.forEach(siblings -> SiblingsFormat.write(siblings, out));
    Input in = new Input(out.toBytes());
    SAMPLES.forEach(siblings -> assertThat(SiblingsFormat.read(in)).isEqualTo(siblings));
    assertThat(in.remaining()).isZero();
  }

  @Test
  void digestsRoundTrip() {
    for (Siblings siblings : SAMPLES) {
      Input in = new Input(digestBytes(siblings));
      assertThat(Digest.readFrom(in)).isEqualTo(siblings.digest());
      assertThat(in.remaining()).isZero();
    }
  }

  @Test
  void decodingRejectsEveryTruncatedInput() {
    for (Siblings siblings : SAMPLES) {
      byte[] bytes = SiblingsFormat.encode(siblings);
      byte[] digest = digestBytes(siblings);
      for (int cut = 0; cut < bytes.length; cut++) {
        byte[] part = Arrays.copyOf(bytes, cut);
        assertThatThrownBy(() -> SiblingsFormat.decode(part))
            .isInstanceOf(MalformedException.class);
      }
      for (int cut = 0; cut < digest.length; cut++) {
        Input part = new Input(digest, 0, cut);
        assertThatThrownBy(() -> Digest.readFrom(part)).isInstanceOf(MalformedException.class);
      }
      byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
      assertThat(SiblingsFormat.decode(longer)).isEqualTo(siblings);
    }
  }

  @Test
  void inputWithACorruptByteIsEitherRejectedOrDecodedToValidSiblings() {
    for (Siblings siblings : SAMPLES) {
      forEveryChangedByte(SiblingsFormat.encode(siblings), bytes -> decodeDamaged(bytes, siblings));
      forEveryChangedByte(digestBytes(siblings), SiblingsFormatTest::readDamagedDigest);
    }
  }

  @Test
  void randomBytesAreEitherRejectedOrDecodedToValidSiblings() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 50_000; i++) {
      byte[] bytes = new byte[random.nextInt(60)];
      random.nextBytes(bytes);
      for (int j = random.nextInt(8); j > 0 && bytes.length > 0; j--) {
        bytes[random.nextInt(bytes.length)] =
            // Small values keep the decoder from failing at the first length field.
            (byte) random.nextInt(3);
      }
      if (bytes.length > 0) {
        bytes[0] = 3; // Start with the valid format number.
      }
      decodeDamaged(bytes, Siblings.EMPTY);
      readDamagedDigest(bytes);
    }
  }

  @Test
  void decodingCorruptInputNeverAllocatesMuchMemory() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    Siblings siblings = VersionSamples.sets().get("siblings");
    forEveryChangedByte(
        SiblingsFormat.encode(siblings),
        bytes -> {
          long before = threads.getCurrentThreadAllocatedBytes();
          decodeDamaged(bytes, siblings);
          assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(256 << 10);
        });
  }

  @ParameterizedTest
  @ValueSource(bytes = {1, 2, 4})
  void otherFormatVersionsAreRejectedAndNamedInTheError(byte format) {
    byte[] bytes = SiblingsFormat.encode(Siblings.EMPTY);
    bytes[0] = format;
    assertThatThrownBy(() -> SiblingsFormat.decode(bytes))
        .isInstanceOf(MalformedException.class)
        .hasMessageContainingAll("format " + format, "reads format 3");
  }

  @Test
  void versionIsInvalidIfItsExpiryIsNegativeOrItIsATombstoneWithAValue() {
    Dot dot = new Dot(0x10000, 1);
    assertThatThrownBy(() -> new Version(dot, 1, false, true, 0, "a/b", "", new byte[1]))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new Version(dot, 1, false, false, -1, "a/b", "", new byte[1]))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static void decodeDamaged(byte[] bytes, Siblings original) {
    Siblings siblings;
    try {
      siblings = SiblingsFormat.decode(bytes);
    } catch (MalformedException e) {
      return; // Rejecting corrupt input is correct.
    }
    Siblings both = siblings.join(original);
    boolean valid =
        SiblingsFormat.decode(SiblingsFormat.encode(siblings)).equals(siblings)
            && SiblingsFormat.decode(SiblingsFormat.encode(both)).equals(both)
            && siblings.join(siblings).equals(siblings)
            && siblings.join(Siblings.EMPTY).equals(siblings)
            && Siblings.EMPTY.join(siblings).equals(siblings)
            && both.digest().equals(original.join(siblings).digest())
            && both.includes(siblings)
            && both.includes(original);
    assertThat(valid).as("%s", siblings).isTrue();
  }

  private static void readDamagedDigest(byte[] bytes) {
    Digest digest;
    try {
      digest = Digest.readFrom(new Input(bytes));
    } catch (MalformedException e) {
      return; // Rejecting corrupt input is correct.
    }
    assertThat(digest.includes(digest) && !digest.lacksVersionOf(digest)).as("%s", digest).isTrue();
  }

  private static void forEveryChangedByte(byte[] bytes, Consumer<byte[]> check) {
    for (int at = 0; at < bytes.length; at++) {
      for (int change = 1; change < 256; change++) {
        byte[] changed = bytes.clone();
        changed[at] ^= (byte) change;
        check.accept(changed);
      }
    }
  }

  private static byte[] digestBytes(Siblings siblings) {
    Output out = new Output(0);
    siblings.digest().writeTo(out);
    return out.toBytes();
  }
}
