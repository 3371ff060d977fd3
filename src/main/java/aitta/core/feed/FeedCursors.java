package aitta.core.feed;

import aitta.core.codec.Hashes;
import aitta.core.codec.Input;
import aitta.core.codec.KeyedChecksum;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.crypto.Mac;

/**
 * Encodes change feed cursors as opaque strings of {@code A-Za-z0-9-_}, and validates and decodes
 * them. This class is thread-safe.
 *
 * <p>A cursor ends with two checksums. An HMAC with the cluster secret detects cursors from other
 * clusters, and a CRC detects corruption or use with the wrong bucket.
 *
 * <p>A cursor holds one {@link FeedPosition} per range, in about 12 bytes each. To save space, a
 * {@link FeedPosition#start} that several ranges have in common is written only once. The {@link
 * FeedPosition#complete} numbers are appended only if the client is lagging in some range.
 */
public final class FeedCursors {
  private static final int FORMAT = 2;

  private final KeyedChecksum secret;

  /**
   * Creates a cursor codec.
   *
   * @param secret the cluster secret, at least 16 bytes
   */
  public FeedCursors(byte[] secret) {
    this.secret = new KeyedChecksum(secret);
  }

  public String encode(String bucket, FeedCursor cursor) {
    Output out = new Output(32 + 16 * cursor.positions().size());
    out.putByte(FORMAT).putByte(cursor.strong() ? 1 : 0);
    out.putVarint(cursor.part().number()).putVarint(cursor.part().of());
    out.putVarint(cursor.positions().size());
    Map<Long, Integer> starts = new HashMap<>();
    for (FeedPosition position : cursor.positions()) {
      Integer known = starts.putIfAbsent(position.start(), starts.size());
      int start = known == null ? starts.size() - 1 : known;
      out.putVarint((long) start << 1 | (position.began() == 0 ? 0 : 1));
      if (known == null) {
        out.putLong(position.start());
      }
      out.putVarint(position.number());
      if (position.began() != 0) {
        out.putVarint(position.began());
      }
    }
    if (cursor.positions().stream().anyMatch(FeedPosition::isProvisional)) {
      cursor
          .positions()
          .forEach(one -> out.putVarint(one.isProvisional() ? one.complete() + 1 : 0));
    }
    byte[] content = out.toBytes();
    out.putRaw(checksum(bucket, content));
    out.putRaw(plainChecksum(bucket, out.toBytes()));
    return text(out.toBytes());
  }

  /**
   * Validates and decodes a cursor.
   *
   * @throws InvalidCursorException if the text is not a cursor that {@link #encode} produced for
   *     this bucket
   * @throws OtherClusterException if the cursor is intact but was signed with another secret
   */
  public FeedCursor decode(String bucket, String text)
      throws InvalidCursorException, OtherClusterException {
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      bytes = new byte[0];
    }
    int length = bytes.length - Integer.BYTES - KeyedChecksum.BYTES;
    if (length < 1 || !text(bytes).equals(text)) {
      throw new InvalidCursorException("the cursor is damaged");
    }
    byte[] content = Arrays.copyOf(bytes, length);
    byte[] signed = Arrays.copyOf(bytes, length + KeyedChecksum.BYTES);
    byte[] keyed = Arrays.copyOfRange(signed, length, signed.length);
    byte[] plain = Arrays.copyOfRange(bytes, signed.length, bytes.length);
    if (!Arrays.equals(plainChecksum(bucket, signed), plain)) {
      throw new InvalidCursorException("the cursor is damaged or belongs to another bucket");
    }
    if (!KeyedChecksum.areEqual(checksum(bucket, content), keyed)) {
      throw new OtherClusterException();
    }
    try {
      return read(new Input(content).expectFormat(FORMAT, "a cursor"));
    } catch (MalformedException | IllegalArgumentException e) {
      throw new InvalidCursorException("the cursor cannot be read: " + e.getMessage());
    }
  }

  private static FeedCursor read(Input in) {
    boolean strong = in.getByte() == 1;
    FeedPart part = new FeedPart((int) in.getVarint(), (int) in.getVarint());
    int count = in.getCount(2);
    List<FeedPosition> positions = new ArrayList<>(count);
    List<Long> starts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long head = in.getVarint();
      if (head >>> 1 > starts.size()) {
        throw new MalformedException("a position refers to an unknown start");
      }
      int start = (int) (head >>> 1);
      if (start == starts.size()) {
        starts.add(in.getLong());
      }
      long number = in.getVarint();
      positions.add(
          new FeedPosition(starts.get(start), number, (head & 1) == 0 ? 0 : in.getVarint()));
    }
    positions.replaceAll(position -> withComplete(position, in.optional().getVarint() - 1));
    return new FeedCursor(strong, part, positions);
  }

  private static FeedPosition withComplete(FeedPosition position, long complete) {
    return complete < 0
        ? position
        : new FeedPosition(position.start(), complete, position.began())
            .pausedAt(position.number());
  }

  private byte[] checksum(String bucket, byte[] content) {
    Mac mac = secret.begin();
    // Causal context tokens are signed with the same secret. The leading zero ensures that the
    // checksum of a cursor is never valid for a context token.
    mac.update((byte) 0);
    mac.update(bucket.getBytes(StandardCharsets.US_ASCII));
    mac.update((byte) 0);
    return KeyedChecksum.end(mac, content);
  }

  private static byte[] plainChecksum(String bucket, byte[] signed) {
    int crc =
        Hashes.crc32c(new Output(128 + signed.length).putString(bucket).putRaw(signed).toBytes());
    return ByteBuffer.allocate(Integer.BYTES).putInt(crc).array();
  }

  private static String text(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  /** Thrown when a cursor is intact but was issued by another cluster. */
  public static final class OtherClusterException extends Exception {
    OtherClusterException() {
      super("the cursor is from another cluster", null, false, false);
    }
  }

  /** Thrown when a cursor is corrupt or belongs to another bucket. */
  public static final class InvalidCursorException extends Exception {

    InvalidCursorException(String message) {
      super(message, null, false, false);
    }
  }

  /**
   * A client's progress in the change feed of a bucket.
   *
   * @param strong whether the bucket is strong, in which case the change numbers refer to Raft logs
   * @param part the subset of the bucket's ranges that the client follows
   * @param positions the client's progress in each of these ranges, in range order
   */
  public record FeedCursor(boolean strong, FeedPart part, List<FeedPosition> positions) {
    public FeedCursor {
      positions = List.copyOf(positions);
    }
  }
}
