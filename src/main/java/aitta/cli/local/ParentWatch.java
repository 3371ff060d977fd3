package aitta.cli.local;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Ends a child process in order once its parent is gone. The parent holds the other end of the
 * child's standard input and never writes to it, so the input closes when the parent ends, however
 * that happens.
 */
public final class ParentWatch {
  /** Time that a node may take to stop in order; then the process halts, as by SIGKILL. */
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
      askToEnd();
      new CountDownLatch(1).await(GRACE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ReflectiveOperationException e) {
      // Without signals there is no orderly end; acknowledged writes are on disk all the same.
      System.err.println("aitta: cannot end in order: " + e);
    }
    Runtime.getRuntime().halt(1);
  }

  /**
   * Raises SIGTERM in this process, so that the node's own handler runs. Uses reflection, since the
   * compiler warns of every mention of {@code sun.misc.Signal}, and there is no alternative.
   */
  private static void askToEnd() throws ReflectiveOperationException {
    Class<?> signal = Class.forName("sun.misc.Signal");
    Object term = signal.getConstructor(String.class).newInstance("TERM");
    signal.getMethod("raise", signal).invoke(null, term);
  }

  private static void awaitEnd(InputStream fromParent) {
    try {
      fromParent.transferTo(OutputStream.nullOutputStream()); // nothing is ever sent
    } catch (IOException e) {
      // An unreadable pipe also means that the parent is gone.
      return;
    }
  }
}
