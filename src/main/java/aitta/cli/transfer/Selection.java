package aitta.cli.transfer;

import aitta.core.model.Key;
import java.util.Arrays;

/**
 * Part of a backup that is restored.
 *
 * @param bucket the only one; null for all
 * @param prefix of the keys; empty for all
 * @param as bucket that it goes into; null for the same
 */
public record Selection(String bucket, byte[] prefix, String as) {
  boolean hasBucket(String name) {
    return bucket == null || bucket.equals(name);
  }

  /** Bucket into which the objects of another one go. */
  public String target(String name) {
    return as == null ? name : as;
  }

  /** Returns the key under which an object or field is restored; null if it is not. */
  public Key target(Key key) {
    byte[] name = key.name();
    boolean isIn =
        hasBucket(key.bucket())
            && name.length >= prefix.length
            && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
    if (!isIn || target(key.bucket()).equals(key.bucket())) {
      return isIn ? key : null;
    }
    Key object = new Key(as, name);
    return key.isPart() ? object.part(key.kind(), key.part()) : object;
  }
}
