package aitta.core.strong;

/** The object is of another kind than the one asked for. */
public final class WrongTypeException extends RuntimeException {

  private final ObjectType kind;

  WrongTypeException(ObjectType kind) {
    super("the object is a " + kind.apiName(), null, false, false);
    this.kind = kind;
  }

  /** What the object is. */
  public ObjectType kind() {
    return kind;
  }
}
