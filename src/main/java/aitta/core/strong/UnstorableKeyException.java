package aitta.core.strong;

import aitta.core.model.Key;

/** Thrown on an attempt to create an object whose key is not {@link Key#isStorable storable}. */
public final class UnstorableKeyException extends RuntimeException {
  UnstorableKeyException(Key key) {
    super(
        "a key has 1 to " + Key.MAX_NAME_BYTES + " bytes, not " + key.name().length,
        null,
        false,
        false);
  }
}
