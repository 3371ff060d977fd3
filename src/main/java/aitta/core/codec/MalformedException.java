package aitta.core.codec;

import org.jspecify.annotations.Nullable;

/** Thrown when encoded bytes are truncated, corrupt, or of an unknown format version. */
public final class MalformedException extends RuntimeException {

  public MalformedException(@Nullable String message) {
    super(message);
  }
}
