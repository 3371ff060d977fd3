package aitta.server.frontend.redis.datatype;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.frontend.redis.protocol.RedisError;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HyperLogLogTest {
  private static final int HEADER_BYTES = 16;

  /**
   * Returns a distinct element for each {@code i}. The lengths vary, because the hash function
   * reads 8 bytes at a time and treats the remaining bytes separately.
   */
  private static byte[] element(int i) {
    return ("visitor-" + i + "x".repeat(i % 9)).getBytes(StandardCharsets.US_ASCII);
  }

  private static HyperLogLog sketch(int from, int to) {
    HyperLogLog sketch = new HyperLogLog();
    for (int i = from; i < to; i++) {
      sketch.add(element(i));
    }
    return sketch;
  }

  /**
   * The expected estimate, encoded length and SHA-1 of the registers were recorded from Redis 7.0.
   */
  @ParameterizedTest
  @CsvSource({
    "3, 3, 27, 0c95188ca14a0e8a74ac16562e221c2036e204d2",
    "1000, 999, 1912, 495a3244335fb00f6d73938b327c858d10d98c74",
    "100000, 99507, 12304, e6d58311e5b8fe5494cced7348c152adaaed0b2a"
  })
  void registersAndEstimatesMatchRedis(int elements, long estimate, int length, String sha1)
      throws NoSuchAlgorithmException {
    HyperLogLog sketch = HyperLogLog.decode(sketch(0, elements / 2).encode());
    sketch.merge(sketch(elements / 3, elements));
    byte[] value = sketch.encode();
    assertThat(value).hasSize(length);
    byte[] registers = Arrays.copyOfRange(value, HEADER_BYTES, length);
    assertThat(MessageDigest.getInstance("SHA-1").digest(registers))
        .asHexString()
        .isEqualToIgnoringCase(sha1);
    assertThat(HyperLogLog.decode(value).estimate()).isEqualTo(estimate);
  }

  @Test
  void addsElementsToASketchWrittenByRedis() {
    HyperLogLog sketch =
        HyperLogLog.decode(
            HexFormat.of().parseHex("48594c4c0100000003000000000000004c3f8c50388043f1845f91"));
    assertThat(sketch.add(element(2))).isFalse();
    assertThat(sketch.add(element(3))).isTrue();
    assertThat(sketch.estimate()).isEqualTo(4);
  }

  @Test
  void serializedSketchWithMissingOrExtraBytesIsRejected() {
    byte[] sparse = sketch(0, 20).encode();
    for (int length = 0; length < sparse.length + 3; length++) {
      byte[] value = Arrays.copyOf(sparse, length);
      if (length != sparse.length) {
        assertThatThrownBy(() -> HyperLogLog.decode(value))
            .isInstanceOf(RedisError.class)
            .hasMessageStartingWith(length < HEADER_BYTES ? "WRONGTYPE" : "INVALIDOBJ");
      }
    }
    byte[] dense = sketch(0, 5_000).encode();
    assertThatThrownBy(() -> HyperLogLog.decode(Arrays.copyOf(dense, dense.length - 1)))
        .hasMessageStartingWith("WRONGTYPE");
  }

  @Test
  void rejectsARegisterValueAboveTheMaximum() {
    byte[] dense = sketch(0, 5_000).encode();
    dense[HEADER_BYTES] = 52;
    assertThatThrownBy(() -> HyperLogLog.decode(dense)).hasMessageStartingWith("INVALIDOBJ");
  }
}
