package aitta.core.codec;

/** Thrown when encoded bytes are truncated, corrupt, or of an unknown format version. */
public final class MalformedException extends RuntimeException {

  public MalformedException(String message) {
    super(message);
  }
}
