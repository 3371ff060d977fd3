package aitta.core.strong;

/**
 * Thrown when an operation expects one type of object, such as a list, but the key holds another.
 */
public final class WrongTypeException extends RuntimeException {
  WrongTypeException(ObjectType kind) {
    super("the object is a " + kind.apiName(), null, false, false);
  }
}
