package aitta.core.strong;

import java.util.Locale;

/** The object is of another kind than the one asked for. */
public final class WrongKindException extends RuntimeException {

  private final Kind kind;

  WrongKindException(Kind kind) {
    super("the object is a " + kind.name().toLowerCase(Locale.ROOT), null, false, false);
    this.kind = kind;
  }

  /** What the object is. */
  public Kind kind() {
    return kind;
  }
}
