package aitta.core.model;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;

/**
 * How the keys of a bucket are spread over the ring. What lies in one range can change together,
 * and is as fast and as large as the nodes that own it.
 */
public enum Spread {
  /** Each key by itself. */
  APART {
    @Override
    public Token tokenOf(Key key) {
      return key.token();
    }

    @Override
    public List<Integer> rangesOf(String bucket, int ranges) {
      return IntStream.range(0, ranges).boxed().toList();
    }
  },
  /** Keys with a common part in braces together, in the slots of Redis Cluster. */
  BY_TAG {
    @Override
    public Token tokenOf(Key key) {
      return inSlot(slotOf(key.name()), key);
    }

    @Override
    public List<Integer> rangesOf(String bucket, int ranges) {
      int each = Math.max(1, ranges / SLOTS); // a slot lies in the first of several
      return IntStream.range(0, ranges / each).map(index -> index * each).boxed().toList();
    }
  },
  /** All keys of the bucket together. */
  TOGETHER {
    @Override
    public Token tokenOf(Key key) {
      return inSlot(slotOf(key.bucket().getBytes(StandardCharsets.US_ASCII)), key);
    }

    @Override
    public List<Integer> rangesOf(String bucket, int ranges) {
      return List.of(rangeOf(Key.of(bucket, "any"), ranges));
    }
  };

  /** Slots into which clients of a Redis cluster sort their keys. */
  public static final int SLOTS = 1 << 14;

  private static final int SLOT_SHIFT = 50;
  private static final long BEHIND_SLOT = (1L << 48) - 1; // two zero bits come between

  /** Position of a key on the ring. */
  public abstract Token tokenOf(Key key);

  /** Indexes of the ranges in which keys of a bucket can lie, ascending. */
  public abstract List<Integer> rangesOf(String bucket, int ranges);

  /** Index of a key's range on a ring of {@code ranges} ranges. */
  public int rangeOf(Key key, int ranges) {
    return KeyRange.indexOf(tokenOf(key), ranges);
  }

  private static Token inSlot(int slot, Key key) {
    Token apart = key.token();
    return new Token((long) slot << SLOT_SHIFT | apart.high() & BEHIND_SLOT, apart.low());
  }

  /**
   * Slot of a name: that of the part between its first {@code {} and the next {@code }}, if there
   * is something in it. As the specification of Redis Cluster has it.
   */
  public static int slotOf(byte[] name) {
    int end = endOfTag(name);
    int from = end < 0 ? 0 : indexOf('{', name, 0) + 1;
    int to = end < 0 ? name.length : end;
    int crc = 0; // CRC-16/XMODEM
    for (int i = from; i < to; i++) {
      crc ^= (name[i] & 0xff) << 8;
      for (int bit = 0; bit < 8; bit++) {
        crc = (crc & 0x8000) == 0 ? crc << 1 : crc << 1 ^ 0x1021;
      }
    }
    return crc & SLOTS - 1;
  }

  /** Whether a name has a part in braces that decides its slot, whatever follows. */
  public static boolean hasTag(byte[] name) {
    return endOfTag(name) >= 0;
  }

  /** Place of the brace that closes a name's tag; -1 if it has none. */
  private static int endOfTag(byte[] name) {
    int from = indexOf('{', name, 0) + 1;
    int end = from == 0 ? -1 : indexOf('}', name, from);
    return end > from ? end : -1;
  }

  /** Place of the first such byte from a place on; -1 for none. */
  private static int indexOf(char wanted, byte[] name, int from) {
    for (int i = from; i < name.length; i++) {
      if (name[i] == wanted) {
        return i;
      }
    }
    return -1;
  }
}
