package aitta.core.model;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Locale;
import java.util.Objects;

/**
 * Marks an exception whose message can be shown to users as it is, because it says what went wrong
 * and how to fix it.
 */
public interface ExplainedFailure {
  /**
   * Returns a user-readable description of an I/O failure. Many file system exceptions state their
   * reason only in their class name, so the description includes that name.
   */
  static String describe(IOException failure) {
    if (failure instanceof NoSuchFileException file) {
      return "there is no file " + file.getFile();
    }
    if (failure instanceof FileSystemException file && file.getReason() == null) {
      String name = file.getClass().getSimpleName().replace("Exception", "");
      String reason = name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
      return "cannot use " + file.getFile() + ": " + reason;
    }
    // The message of a plain IOException is complete; others need the exception's name too.
    return String.valueOf(
        failure.getClass() == IOException.class
                || failure instanceof ExplainedFailure
                || failure instanceof FileSystemException
            ? failure.getMessage()
            : failure.getClass().getSimpleName().replace("Exception", "")
                + ": "
                + failure.getMessage());
  }

  /** Describes any failure for users. The description of a bug includes its exception's name. */
  static String explain(Throwable failure) {
    if (failure instanceof ExplainedFailure) {
      return String.valueOf(failure.getMessage());
    }
    if (failure instanceof UncheckedIOException unchecked) {
      return explain(Objects.requireNonNull(unchecked.getCause()));
    }
    return failure instanceof IOException io ? describe(io) : failure.toString();
  }

  /**
   * Returns whether the request itself was invalid, as opposed to valid but currently impossible.
   */
  default boolean isWrongUse() {
    return false;
  }
}
