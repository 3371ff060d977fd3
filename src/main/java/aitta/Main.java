package aitta;

import aitta.cli.AittaCommand;
import java.util.Locale;

/**
 * The entry point of the process. Subcommands return an exit code, and this class exits with it.
 */
public final class Main {
  /** Extra array slots for threads that start while the thread group is being enumerated. */
  private static final int SPARE_THREADS = 8;

  private Main() {}

  public static void main(String[] args) {
    // Case conversion and number formats, including those of libraries, must be the same on every
    // machine.
    Locale.setDefault(Locale.ROOT);
    int code = AittaCommand.run(args);
    stopHttpSelectorThreads(Thread.currentThread().getThreadGroup());
    System.exit(code);
  }

  /**
   * Interrupts the selector threads of the JDK's HTTP clients, which cannot be closed before Java
   * 21. Otherwise the exiting JVM would wait 300 ms for those threads, because they are blocked in
   * a system call.
   */
  static void stopHttpSelectorThreads(ThreadGroup group) {
    Thread[] threads = new Thread[group.activeCount() + SPARE_THREADS];
    int count = group.enumerate(threads);
    for (int i = 0; i < count; i++) {
      if (threads[i].getName().endsWith("-SelectorManager")) {
        threads[i].interrupt();
      }
    }
  }
}
