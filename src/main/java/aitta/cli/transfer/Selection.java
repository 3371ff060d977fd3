package aitta.cli.transfer;

import aitta.core.model.Key;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Selects the keys of a backup that are restored, and the bucket that they are restored into.
 *
 * @param bucket the only bucket to restore, or null to restore all buckets
 * @param prefix the prefix of the keys to restore; empty for all keys
 * @param as the name of the target bucket, or null to keep the original name
 */
public record Selection(@Nullable String bucket, byte[] prefix, @Nullable String as) {
  boolean hasBucket(String name) {
    return bucket == null || bucket.equals(name);
  }

  /** Returns the bucket into which the saved bucket {@code name} is restored. */
  public String target(String name) {
    return as == null ? name : as;
  }

  /** Returns the key under which an object or field is restored, or null if it is not selected. */
  public @Nullable Key target(Key key) {
    byte[] name = key.name();
    boolean isIn =
        hasBucket(key.bucket())
            && name.length >= prefix.length
            && Arrays.equals(name, 0, prefix.length, prefix, 0, prefix.length);
    if (!isIn || target(key.bucket()).equals(key.bucket())) {
      return isIn ? key : null;
    }
    Key object = new Key(Objects.requireNonNull(as), name);
    return key.isPart() ? object.part(key.partKind(), key.part()) : object;
  }
}
