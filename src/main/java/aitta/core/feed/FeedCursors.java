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
 * Encodes cursors as opaque texts of {@code A-Za-z0-9-_}, and checks and decodes them. A cursor
 * ends with a keyed checksum, which identifies the cluster, and a plain one, which detects damage
 * and a wrong bucket. Safe for use by many threads.
 *
 * <p>Some 12 bytes a range. An id of a log start is written once, however many ranges have it. What
 * provisional places need follows at the end, and only if there are any.
 */
public final class FeedCursors {
  private static final int FORMAT = 2;

  private final KeyedChecksum secret;

  /**
   * @param secret of the cluster, at least 16 bytes
   */
  public FeedCursors(byte[] secret) {
    this.secret = new KeyedChecksum(secret);
  }

  public String encode(String bucket, FeedCursor cursor) {
    Output out = new Output(32 + 16 * cursor.places().size());
    out.putByte(FORMAT).putByte(cursor.strong() ? 1 : 0);
    out.putVarint(cursor.part().number()).putVarint(cursor.part().of());
    out.putVarint(cursor.places().size());
    Map<Long, Integer> starts = new HashMap<>();
    for (Place place : cursor.places()) {
      Integer known = starts.putIfAbsent(place.start(), starts.size());
      int start = known == null ? starts.size() - 1 : known;
      out.putVarint((long) start << 1 | (place.began() == 0 ? 0 : 1));
      if (known == null) {
        out.putLong(place.start());
      }
      out.putVarint(place.number());
      if (place.began() != 0) {
        out.putVarint(place.began());
      }
    }
    if (cursor.places().stream().anyMatch(Place::isProvisional)) {
      cursor.places().forEach(one -> out.putVarint(one.isProvisional() ? one.complete() + 1 : 0));
    }
    byte[] content = out.toBytes();
    out.putRaw(checksum(bucket, content));
    out.putRaw(plainChecksum(bucket, out.toBytes()));
    return text(out.toBytes());
  }

  /**
   * Checks and decodes a cursor.
   *
   * @throws InvalidCursorException unless {@link #encode} made the text for this bucket
   * @throws OtherClusterException if it did so with another secret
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
      throw new InvalidCursorException("is damaged");
    }
    byte[] content = Arrays.copyOf(bytes, length);
    byte[] signed = Arrays.copyOf(bytes, length + KeyedChecksum.BYTES);
    byte[] keyed = Arrays.copyOfRange(signed, length, signed.length);
    byte[] plain = Arrays.copyOfRange(bytes, signed.length, bytes.length);
    if (!Arrays.equals(plainChecksum(bucket, signed), plain)) {
      throw new InvalidCursorException("is damaged, or of another bucket");
    }
    if (!KeyedChecksum.areEqual(checksum(bucket, content), keyed)) {
      throw new OtherClusterException();
    }
    try {
      return read(new Input(content).expectFormat(FORMAT, "a cursor"));
    } catch (MalformedException e) {
      throw new InvalidCursorException("cannot be read: " + e.getMessage());
    }
  }

  private static FeedCursor read(Input in) {
    boolean strong = in.getByte() == 1;
    FeedPart part = new FeedPart((int) in.getVarint(), (int) in.getVarint());
    int count = in.getCount(2);
    List<Place> places = new ArrayList<>(count);
    List<Long> starts = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      long head = in.getVarint();
      int start = (int) (head >>> 1);
      if (start == starts.size()) {
        starts.add(in.getLong());
      }
      long number = in.getVarint();
      places.add(new Place(starts.get(start), number, (head & 1) == 0 ? 0 : in.getVarint()));
    }
    places.replaceAll(place -> withComplete(place, in.optional().getVarint() - 1));
    return new FeedCursor(strong, part, places);
  }

  private static Place withComplete(Place place, long complete) {
    return complete < 0
        ? place
        : new Place(place.start(), complete, place.began()).pausedAt(place.number());
  }

  private byte[] checksum(String bucket, byte[] content) {
    Mac mac = secret.begin();
    mac.update((byte) 0); // no context of an object begins so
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

  /** Thrown for an intact cursor that another cluster has issued. */
  public static final class OtherClusterException extends Exception {
    OtherClusterException() {
      super("the cursor is from another cluster", null, false, false);
    }
  }

  /** Thrown for a text that is no cursor of this bucket. */
  public static final class InvalidCursorException extends Exception {

    InvalidCursorException(String message) {
      super(message, null, false, false);
    }
  }

  /**
   * Where a client is in the changes of a bucket.
   *
   * @param strong whether that is a strong bucket: its places are of another kind
   * @param part the ranges that the client follows
   * @param places one for each of these, in their order
   */
  public record FeedCursor(boolean strong, FeedPart part, List<Place> places) {
    public FeedCursor {
      places = List.copyOf(places);
    }
  }
}
