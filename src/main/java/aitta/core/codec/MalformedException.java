package aitta.core.codec;

/** Thrown for bytes that are cut short, damaged, or of an unknown format. */
public final class MalformedException extends RuntimeException {

  public MalformedException(String message) {
    super(message);
  }
}
