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
 * Encodes client contexts as opaque tokens, and checks and decodes them. A keyed checksum
 * (HMAC-SHA256 over bucket, key and content, cut to 96 bits) rejects tokens that were damaged,
 * invented, or made for another key. Safe for use by many threads.
 */
public final class ContextTokens {
  /** Default length limit of a token, in characters. */
  public static final int USUAL_MAX = 8192;

  private static final int FORMAT = 3;

  private final int maxCharacters;
  private final List<KeyedChecksum> secrets; // the first one signs, all check

  /**
   * @param secrets each of at least 16 bytes. The first one signs; the others belong to clusters
   *     whose data was restored here, and only check
   */
  public ContextTokens(List<byte[]> secrets) {
    this(secrets, USUAL_MAX);
  }

  /**
   * @param maxCharacters longest token that is accepted; no limit for new ones
   */
  public ContextTokens(List<byte[]> secrets, int maxCharacters) {
    if (secrets.isEmpty()) {
      throw new IllegalArgumentException("context tokens need a secret");
    }
    this.maxCharacters = maxCharacters;
    this.secrets = secrets.stream().map(KeyedChecksum::new).toList();
  }

  /** Creates a token: URL-safe base64 without padding. */
  public String encode(Key key, ClientContext seen) {
    Output out = new Output(32 + seen.context().encodedSizeBound());
    out.putByte(FORMAT).putByte(seen.abbreviated() ? 1 : 0).putLong(seen.timestamp());
    seen.context().writeTo(out);
    byte[] content = out.toBytes();
    out.putRaw(checksum(secrets.get(0), key, content));
    return text(out.toBytes());
  }

  /**
   * Checks and decodes a token.
   *
   * @throws InvalidContextException unless {@link #encode} made {@code text} for this key with one
   *     of the secrets
   */
  public ClientContext decode(Key key, String text) throws InvalidContextException {
    if (text.length() > maxCharacters) {
      throw new InvalidContextException(
          "has " + text.length() + " characters; at most " + maxCharacters + " are taken");
    }
    byte[] bytes;
    try {
      bytes = Base64.getUrlDecoder().decode(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidContextException("is not a token that this store has given out");
    }
    if (!text(bytes).equals(text)) { // the decoder looks at neither padding nor left-over bits
      throw new InvalidContextException("was damaged at its end");
    }
    int contentLength = bytes.length - KeyedChecksum.BYTES;
    if (contentLength < 1) {
      throw new InvalidContextException("is cut short");
    }
    byte[] content = Arrays.copyOf(bytes, contentLength);
    byte[] checksum = Arrays.copyOfRange(bytes, contentLength, bytes.length);
    for (KeyedChecksum secret : secrets) {
      if (KeyedChecksum.areEqual(checksum(secret, key, content), checksum)) {
        return read(content);
      }
    }
    throw new InvalidContextException("was damaged, or made for another key or another store");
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
      throw new InvalidContextException("cannot be read: " + e.getMessage());
    }
  }

  private static byte[] checksum(KeyedChecksum secret, Key key, byte[] content) {
    Mac mac = secret.begin();
    mac.update(key.bucket().getBytes(StandardCharsets.US_ASCII));
    mac.update((byte) 0);
    update(mac, key.name());
    if (key.isPart()) {
      mac.update(key.kind().code());
      update(mac, key.part());
    }
    return KeyedChecksum.end(mac, content);
  }

  /** Adds a name with its length: else bytes could move between it and what follows. */
  private static void update(Mac mac, byte[] name) {
    mac.update((byte) (name.length >>> 8));
    mac.update((byte) name.length);
    mac.update(name);
  }

  /**
   * Thrown for a context token that this cluster did not issue for this key. The message completes
   * "the context …".
   */
  public static final class InvalidContextException extends Exception {

    public InvalidContextException(String message) {
      super(message);
    }
  }
}
