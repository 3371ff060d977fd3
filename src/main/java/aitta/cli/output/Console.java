package aitta.cli.output;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.commons.io.output.CloseShieldOutputStream;
import org.apache.commons.io.output.ProxyOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The standard streams of the process. Text is always UTF-8, like keys and values, regardless of
 * the locale.
 *
 * @param out standard output, which is buffered and must be flushed explicitly
 * @param isTerminal whether {@code err} is a terminal
 */
public record Console(InputStream in, PrintStream out, PrintStream err, boolean isTerminal) {
  /** Returns the standard streams of this process. */
  public static Console ofProcess() {
    FileOutputStream out = new FileOutputStream(FileDescriptor.out);
    FileOutputStream err = new FileOutputStream(FileDescriptor.err);
    return new Console(
        System.in,
        CheckedOutput.to(out),
        new PrintStream(err, true, StandardCharsets.UTF_8),
        isTerminal(Path.of("/proc/self/fd/2")));
  }

  /**
   * Returns whether a file descriptor is a terminal. This reads {@code /proc} where available,
   * because the JDK can only check standard input and standard output together.
   */
  private static boolean isTerminal(Path descriptor) {
    try {
      String target = Files.readSymbolicLink(descriptor).toString();
      return target.startsWith("/dev/pts/") || target.startsWith("/dev/tty");
    } catch (IOException | UnsupportedOperationException e) {
      return System.console() != null;
    }
  }

  /** Flushes standard output and returns whether writing has failed, as after {@code | head}. */
  public boolean isClosed() {
    return out.checkError();
  }

  /** Flushes standard output and returns the first write error, or null if there was none. */
  public @Nullable IOException failure() {
    if (!out.checkError()) {
      return null;
    }
    IOException noted = out instanceof CheckedOutput checked ? checked.failure() : null;
    return noted != null ? noted : new IOException("standard output cannot be written");
  }

  /** Returns whether a write failed because the reading end of the pipe was closed. */
  public static boolean isBrokenPipe(IOException failure) {
    return String.valueOf(failure.getMessage()).contains("Broken pipe");
  }

  /**
   * Returns a view of standard output whose {@code flush} throws if any write has failed. Use it
   * for data that is useless if incomplete, such as an export.
   */
  public OutputStream strictOutput() {
    return new ProxyOutputStream(CloseShieldOutputStream.wrap(out)) {

      @Override
      public void flush() throws IOException {
        IOException failure = failure();
        if (failure != null) {
          throw failure;
        }
      }
    };
  }

  /** A print stream that remembers its first exception; {@link PrintStream} keeps only a flag. */
  public static final class CheckedOutput extends PrintStream {
    private static final int BUFFER = 64 * 1024;

    private final FailureRecorder recorder;

    private CheckedOutput(FailureRecorder recorder) {
      super(new BufferedOutputStream(recorder, BUFFER), false, StandardCharsets.UTF_8);
      this.recorder = recorder;
    }

    /** Wraps {@code out} in a buffered stream that must be flushed explicitly. */
    public static CheckedOutput to(OutputStream out) {
      return new CheckedOutput(new FailureRecorder(out));
    }

    @Nullable IOException failure() {
      return recorder.failure;
    }

    private static final class FailureRecorder extends ProxyOutputStream {
      private volatile @Nullable IOException failure;

      FailureRecorder(OutputStream out) {
        super(out);
      }

      @Override
      protected void handleIOException(IOException e) throws IOException {
        failure = failure == null ? e : failure;
        throw e;
      }
    }
  }
}
