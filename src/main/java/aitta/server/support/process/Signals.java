package aitta.server.support.process;

import java.lang.reflect.Proxy;

/**
 * Handles signals that the Java runtime would end the process on. With a shutdown hook the exit
 * code would be 128 plus the number of the signal, not 0.
 *
 * <p>Uses reflection, as the compiler warns of every mention of {@code sun.misc.Signal}. All Java
 * runtimes since 9 have it, and there is no replacement.
 */
public final class Signals {
  private Signals() {}

  /**
   * Runs {@code action} instead of ending the process on SIGTERM and SIGINT.
   *
   * @return false if the Java runtime has no signals, so that nothing has changed
   */
  public static boolean onRequestToEnd(Runnable action) {
    return on("TERM", action) && on("INT", action);
  }

  /**
   * Runs {@code action} instead of ending the process on SIGHUP, which the rotation of logs and the
   * end of a terminal send.
   */
  public static void onHangUp(Runnable action) {
    on("HUP", action);
  }

  private static boolean on(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object calls =
          Proxy.newProxyInstance(
              Signals.class.getClassLoader(),
              new Class<?>[] {handler},
              (proxy, method, arguments) -> {
                switch (method.getName()) {
                  case "handle":
                    action.run();
                    return null;
                  case "equals":
                    return proxy == arguments[0];
                  case "hashCode":
                    return System.identityHashCode(proxy);
                  default:
                    return "on SIG" + name;
                }
              });
      signal
          .getMethod("handle", signal, handler)
          .invoke(null, signal.getConstructor(String.class).newInstance(name), calls);
      return true;
    } catch (ReflectiveOperationException e) {
      return false;
    }
  }
}
