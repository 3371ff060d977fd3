package aitta.core.strong;

import aitta.core.codec.MalformedException;
import aitta.core.model.Key;
import aitta.core.version.Version;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Validates the fields of objects that a restore supplies in their stored form. The objects of this
 * package trust that form, because every other write produces it from validated arguments.
 */
public final class RestoredFields {
  private RestoredFields() {}

  /**
   * Checks that a field's name and value have the form that its kind of object stores.
   *
   * @throws MalformedException if they do not
   */
  public static void check(Key key, Version version) {
    try {
      if (!key.isPart() || version.deleted() || isValid(key, version.value())) {
        return;
      }
    } catch (BufferUnderflowException | NegativeArraySizeException | NumberFormatException e) {
      throw invalid(key);
    }
    throw invalid(key);
  }

  private static boolean isValid(Key key, byte[] value) {
    byte[] name = key.part();
    return switch (key.partKind()) {
      case LIST -> name.length == Long.BYTES && ByteBuffer.wrap(name).getLong() >= 0;
      case RANKING -> !Double.isNaN(StoredSortedSet.scoreOf(value));
      case STREAM -> isValidInStream(name, value);
      default -> true;
    };
  }

  private static boolean isValidInStream(byte[] name, byte[] value) {
    if (name.length == 0) {
      StreamHead.decode(value);
      return true;
    }
    if (!GroupRecord.isNamedBy(name)) {
      return name.length == StreamId.BYTES && StreamEntries.Entry.decode(value).size() % 2 == 0;
    }
    GroupRecord row = GroupRecord.decode(name, value);
    byte[] consumer =
        switch (row) {
          case GroupRecord.Consumer one -> one.name();
          case GroupRecord.Pending entry -> entry.consumer();
          case GroupRecord.Group _ -> new byte[0];
        };
    return Arrays.equals(row.fieldName(), name)
        && Math.max(row.group().length, consumer.length) <= GroupRecord.MAX_NAME_BYTES;
  }

  private static MalformedException invalid(Key key) {
    return new MalformedException(
        "the " + key.partKind().label() + " " + key.object() + " has a malformed item");
  }
}
