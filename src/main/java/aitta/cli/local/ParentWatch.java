package aitta.cli.local;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.TimeUnit;

/**
 * Shuts down a child process gracefully once its parent has exited.
 *
 * <p>The parent holds the write end of the child's standard input and never writes to it. The child
 * therefore sees end of file exactly when the parent exits, even if the parent was killed.
 */
public final class ParentWatch {
  /** The time allowed for a graceful shutdown, after which the JVM is halted. */
  private static final long GRACE_SECONDS = 10;

  private ParentWatch() {}

  public static void start(InputStream fromParent) {
    Thread watch = new Thread(() -> watch(fromParent), "parent-watch");
    watch.setDaemon(true);
    watch.start();
  }

  private static void watch(InputStream fromParent) {
    awaitEnd(fromParent);
    try {
      raiseSigterm();
      TimeUnit.SECONDS.sleep(GRACE_SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ReflectiveOperationException e) {
      // Without the signal, no graceful shutdown is possible. Halting is safe, because acknowledged
      // writes are already on disk.
      System.err.println("aitta: cannot shut down gracefully, halting instead: " + e);
    }
    Runtime.getRuntime().halt(1);
  }

  /**
   * Raises SIGTERM in this process, so that the node's signal handler runs. This uses reflection,
   * because the compiler warns about every direct use of {@code sun.misc.Signal}, which has no
   * replacement.
   */
  private static void raiseSigterm() throws ReflectiveOperationException {
    Class<?> signal = Class.forName("sun.misc.Signal");
    Object term = signal.getConstructor(String.class).newInstance("TERM");
    signal.getMethod("raise", signal).invoke(null, term);
  }

  private static void awaitEnd(InputStream fromParent) {
    try {
      fromParent.transferTo(OutputStream.nullOutputStream()); // Blocks until end of file.
    } catch (IOException e) {
      // An unreadable pipe also means that the parent is gone.
      return;
    }
  }
}
