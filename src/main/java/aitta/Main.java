package aitta;

import aitta.cli.AittaCommand;

/** Where the process starts. The verbs return an exit code; here alone the process ends by it. */
public final class Main {
  /** Room for threads that start while they are listed. */
  private static final int SPARE_THREADS = 8;

  private Main() {}

  public static void main(String[] args) {
    int code = AittaCommand.run(args);
    endHttpClients(Thread.currentThread().getThreadGroup());
    System.exit(code);
  }

  /**
   * Ends the threads with which the JDK's HTTP clients wait for their sockets; before Java 21 these
   * clients cannot be closed. A JVM that exits waits 300 ms for a thread that is in a system call.
   */
  static void endHttpClients(ThreadGroup group) {
    Thread[] threads = new Thread[group.activeCount() + SPARE_THREADS];
    int count = group.enumerate(threads);
    for (int i = 0; i < count; i++) {
      if (threads[i].getName().endsWith("-SelectorManager")) {
        threads[i].interrupt();
      }
    }
  }
}
