package aitta.core.version;

import aitta.core.codec.Input;
import aitta.core.codec.KeyedChecksum;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.model.Key;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import javax.crypto.Mac;

/**
 * Encodes client contexts as opaque tokens, and validates and decodes them. A keyed checksum
 * (HMAC-SHA256 over bucket, key and content, truncated to 96 bits) detects tokens that are corrupt,
 * forged, or issued for another key. This class is thread-safe.
 */
public final class ContextTokens {

  private static final int FORMAT = 3;

  private final int maxCharacters;
  private final List<KeyedChecksum> secrets; // The first secret signs; all of them verify.

  /**
   * Creates a token codec with a length limit.
   *
   * @param secrets the secrets, at least 16 bytes each. The first one signs tokens. The others
   *     belong to clusters whose data was restored into this one, and only verify tokens
   * @param maxCharacters the maximum length that {@link #decode} accepts; it does not limit {@link
   *     #encode}
   */
  public ContextTokens(List<byte[]> secrets, int maxCharacters) {
    if (secrets.isEmpty()) {
      throw new IllegalArgumentException("at least one secret is required to sign context tokens");
    }
    this.maxCharacters = maxCharacters;
    this.secrets = secrets.stream().map(KeyedChecksum::new).toList();
  }

  /** Encodes a context as a token in URL-safe base64 without padding. */
  public String encode(Key key, ClientContext seen) {
    Output out = new Output(32 + seen.context().encodedSizeBound());
    out.putByte(FORMAT).putByte(seen.abbreviated() ? 1 : 0).putLong(seen.timestamp());
    seen.context().writeTo(out);
    byte[] content = out.toBytes();
    out.putRaw(checksum(secrets.get(0), key, content));
    return text(out.toBytes());
  }

  /**
   * Validates and decodes a token.
   *
   * @throws InvalidContextException unless {@link #encode} produced {@code text} for this key with
   *     one of the secrets
   */
  public ClientContext decode(Key key, String text) throws InvalidContextException {
    if (text.length() > maxCharacters) {
      throw new InvalidContextException(
          "the context has %s characters; at most %s are allowed"
              .formatted(text.length(), maxCharacters));
    }
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidContextException("the context is not a token that this store issued");
    }
    // The base64 decoder ignores padding and unused trailing bits, so they are checked here.
    if (!text(bytes).equals(text)) {
      throw new InvalidContextException("the context has invalid trailing characters");
    }
    int contentLength = bytes.length - KeyedChecksum.BYTES;
    if (contentLength < 1) {
      throw new InvalidContextException("the context is truncated");
    }
    byte[] content = Arrays.copyOf(bytes, contentLength);
    byte[] checksum = Arrays.copyOfRange(bytes, contentLength, bytes.length);
    for (KeyedChecksum secret : secrets) {
      if (KeyedChecksum.areEqual(checksum(secret, key, content), checksum)) {
        return read(content);
      }
    }
    throw new InvalidContextException(
        "the context is damaged, or was issued for another key or another store");
  }

  private static String text(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static ClientContext read(byte[] content) throws InvalidContextException {
    try {
      Input in = new Input(content).expectFormat(FORMAT, "a context");
      boolean abbreviated = in.getByte() == 1;
      long timestamp = in.getLong();
      return new ClientContext(Context.readFrom(in), timestamp, abbreviated);
    } catch (MalformedException e) {
      throw new InvalidContextException("the context cannot be read: " + e.getMessage());
    }
  }

  private static byte[] checksum(KeyedChecksum secret, Key key, byte[] content) {
    Mac mac = secret.begin();
    mac.update(key.bucket().getBytes(StandardCharsets.US_ASCII));
    mac.update((byte) 0);
    update(mac, key.name());
    if (key.isPart()) {
      mac.update(key.partKind().code());
      update(mac, key.part());
    }
    return KeyedChecksum.end(mac, content);
  }

  /**
   * Adds a length-prefixed name to the checksum. Without the length, bytes could be moved between
   * the name and the following data without changing the checksum.
   */
  private static void update(Mac mac, byte[] name) {
    mac.update((byte) (name.length >>> 8));
    mac.update((byte) name.length);
    mac.update(name);
  }

  /** Thrown when a context token is corrupt, or was not issued by this cluster for this key. */
  public static final class InvalidContextException extends Exception {

    public InvalidContextException(String message) {
      super(message);
    }
  }
}
