package aitta.server.frontend.redis.datatype;

import aitta.server.frontend.redis.protocol.RedisError;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Estimates the number of distinct elements, with a standard error of 0.81 %. Flajolet et al.,
 * "HyperLogLog", AofA 2007; the estimator is algorithm 6 of Ertl, "New cardinality estimation
 * algorithms for HyperLogLog sketches", 2017.
 *
 * <p>The hash function and the stored format are those of Redis, so both servers can continue each
 * other's sketches. The format has a header of 16 bytes: {@code HYLL}, the encoding, three unused
 * bytes and a cached estimate. The dense encoding packs each register into 6 bits, least
 * significant bit first. The sparse encoding is a sequence of runs:
 *
 * <ul>
 *   <li>{@code 00nnnnnn}: n + 1 registers are zero
 *   <li>{@code 01nnnnnn nnnnnnnn}: the same for longer runs
 *   <li>{@code 1vvvvvnn}: n + 1 registers have the value v + 1
 * </ul>
 *
 * <p>The cached estimate is ignored when reading and marked as stale when writing, so counting
 * never has to write.
 */
final class HyperLogLog {
  private static final int INDEX_BITS = 14;
  private static final int REGISTERS = 1 << INDEX_BITS;
  private static final int REGISTER_BITS = 6;

  /** The highest register value, reached by a hash whose bits outside the index are all zero. */
  private static final int MAX_RANK = Long.SIZE - INDEX_BITS + 1;

  private static final byte[] MAGIC = {'H', 'Y', 'L', 'L'};
  private static final int HEADER_BYTES = 16;
  private static final byte DENSE = 0;
  private static final byte SPARSE = 1;
  private static final int DENSE_BYTES = HEADER_BYTES + REGISTERS * REGISTER_BITS / Byte.SIZE;

  /** The size above which a sketch switches to the dense encoding. This is Redis's default. */
  private static final int MAX_SPARSE_BYTES = 3000;

  private static final int MAX_SPARSE_RANK = 32;
  private static final int MAX_VALUE_RUN = 4;
  private static final int MAX_SHORT_ZERO_RUN = 64;

  private static final long HASH_SEED = 0xadc83b19L;
  private static final long HASH_MULTIPLIER = 0xc6a4a7935bd1e995L;
  private static final int HASH_SHIFT = 47;

  private final byte[] registers = new byte[REGISTERS];
  private boolean isDense;

  /**
   * Decodes a stored sketch.
   *
   * @throws RedisError if the value is not a sketch, or is corrupt
   */
  static HyperLogLog decode(byte[] value) {
    boolean hasHeader =
        value.length >= HEADER_BYTES
            && Arrays.equals(value, 0, MAGIC.length, MAGIC, 0, MAGIC.length);
    HyperLogLog sketch = new HyperLogLog();
    if (hasHeader && value[MAGIC.length] == SPARSE) {
      sketch.readSparse(value);
    } else if (hasHeader && value[MAGIC.length] == DENSE && value.length == DENSE_BYTES) {
      sketch.readDense(value);
    } else {
      throw new RedisError("WRONGTYPE Key is not a valid HyperLogLog string value.");
    }
    return sketch;
  }

  private void readDense(byte[] value) {
    isDense = true;
    for (int i = 0; i < REGISTERS; i++) {
      int bit = HEADER_BYTES * Byte.SIZE + i * REGISTER_BITS;
      // A register may start in one byte and end in the next.
      int bytes = value[bit / 8] & 0xff | value[(bit + REGISTER_BITS - 1) / 8] << 8;
      registers[i] = (byte) (bytes >> bit % 8 & (1 << REGISTER_BITS) - 1);
      requireIntact(registers[i] <= MAX_RANK);
    }
  }

  private void readSparse(byte[] value) {
    int filled = 0;
    for (int at = HEADER_BYTES; at < value.length; ) {
      int code = value[at++] & 0xff;
      int rank = 0;
      int run;
      if (code >= 0x80) {
        rank = (code >> 2 & 0x1f) + 1;
        run = (code & 3) + 1;
      } else if (code >= 0x40) {
        requireIntact(at < value.length);
        run = ((code & 0x3f) << 8 | value[at++] & 0xff) + 1;
      } else {
        run = code + 1;
      }
      requireIntact(filled + run <= REGISTERS);
      Arrays.fill(registers, filled, filled + run, (byte) rank);
      filled += run;
    }
    requireIntact(filled == REGISTERS);
  }

  private static void requireIntact(boolean condition) {
    if (!condition) {
      throw new RedisError("INVALIDOBJ Corrupted HLL object detected");
    }
  }

  /**
   * Encodes the sketch. The sparse encoding is used if its result is small enough and the sketch
   * has never been dense.
   */
  byte[] encode() {
    ByteArrayOutputStream out = header(SPARSE);
    return !isDense && writeSparse(out) ? out.toByteArray() : encodeDense();
  }

  private static ByteArrayOutputStream header(byte encoding) {
    byte[] header = Arrays.copyOf(MAGIC, HEADER_BYTES);
    header[MAGIC.length] = encoding;
    header[HEADER_BYTES - 1] = (byte) 0x80; // The top bit marks the cached estimate as stale.
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.writeBytes(header);
    return out;
  }

  /**
   * Writes the registers in the sparse encoding. Returns false if a value or the total size is too
   * large for that encoding.
   */
  private boolean writeSparse(ByteArrayOutputStream out) {
    for (int at = 0; at < REGISTERS; ) {
      int rank = registers[at];
      if (rank > MAX_SPARSE_RANK) {
        return false;
      }
      int longest = Math.min(REGISTERS - at, rank == 0 ? REGISTERS : MAX_VALUE_RUN);
      int run = 1;
      while (run < longest && registers[at + run] == rank) {
        run++;
      }
      if (rank > 0) {
        out.write(0x80 | rank - 1 << 2 | run - 1);
      } else if (run <= MAX_SHORT_ZERO_RUN) {
        out.write(run - 1);
      } else {
        out.write(0x40 | run - 1 >> 8);
        out.write(run - 1);
      }
      at += run;
    }
    return out.size() <= MAX_SPARSE_BYTES;
  }

  private byte[] encodeDense() {
    byte[] value = Arrays.copyOf(header(DENSE).toByteArray(), DENSE_BYTES);
    for (int i = 0; i < REGISTERS; i++) {
      int bit = HEADER_BYTES * Byte.SIZE + i * REGISTER_BITS;
      int bytes = registers[i] << bit % 8;
      value[bit / 8] |= (byte) bytes;
      value[(bit + REGISTER_BITS - 1) / 8] |= (byte) (bytes >> 8);
    }
    return value;
  }

  /** Adds an element. Returns whether a register changed. */
  boolean add(byte[] element) {
    long hash = hash(element);
    int index = (int) hash & REGISTERS - 1;
    int rank = Math.min(MAX_RANK, Long.numberOfTrailingZeros(hash >>> INDEX_BITS) + 1);
    if (rank <= registers[index]) {
      return false;
    }
    registers[index] = (byte) rank;
    return true;
  }

  /** Adds all elements of another sketch. */
  void merge(HyperLogLog other) {
    isDense |= other.isDense;
    for (int i = 0; i < REGISTERS; i++) {
      registers[i] = (byte) Math.max(registers[i], other.registers[i]);
    }
  }

  /** Computes Austin Appleby's MurmurHash64A. */
  private static long hash(byte[] element) {
    ByteBuffer in = ByteBuffer.wrap(element).order(ByteOrder.LITTLE_ENDIAN);
    long hash = HASH_SEED ^ element.length * HASH_MULTIPLIER;
    while (in.remaining() >= Long.BYTES) {
      long word = xorShift(in.getLong() * HASH_MULTIPLIER) * HASH_MULTIPLIER;
      hash = (hash ^ word) * HASH_MULTIPLIER;
    }
    if (in.hasRemaining()) {
      for (int shift = 0; in.hasRemaining(); shift += Byte.SIZE) {
        hash ^= (in.get() & 0xffL) << shift;
      }
      hash *= HASH_MULTIPLIER;
    }
    return xorShift(xorShift(hash) * HASH_MULTIPLIER);
  }

  private static long xorShift(long bits) {
    return bits ^ bits >>> HASH_SHIFT;
  }

  long estimate() {
    int[] histogram = new int[MAX_RANK + 1];
    for (byte rank : registers) {
      histogram[rank]++;
    }
    double m = REGISTERS;
    double sum = m * tau(1 - histogram[MAX_RANK] / m);
    for (int rank = MAX_RANK - 1; rank >= 1; rank--) {
      sum = (sum + histogram[rank]) / 2;
    }
    sum += m * sigma(histogram[0] / m);
    return Math.round(m * m / (2 * Math.log(2)) / sum);
  }

  /** Ertl's correction for the fraction {@code x} of registers that are zero. */
  private static double sigma(double x) {
    if (x == 1) {
      return Double.POSITIVE_INFINITY;
    }
    double sum = x;
    double power = x;
    for (double weight = 1, previous = -1; sum != previous; weight *= 2) {
      previous = sum;
      power *= power;
      sum += power * weight;
    }
    return sum;
  }

  /**
   * Ertl's correction for registers that have reached the maximum value. {@code x} is the fraction
   * of registers below the maximum.
   */
  private static double tau(double x) {
    if (x == 0 || x == 1) {
      return 0;
    }
    double sum = 1 - x;
    double root = x;
    for (double weight = 0.5, previous = -1; sum != previous; weight /= 2) {
      previous = sum;
      root = Math.sqrt(root);
      sum -= (1 - root) * (1 - root) * weight;
    }
    return sum / 3;
  }
}
