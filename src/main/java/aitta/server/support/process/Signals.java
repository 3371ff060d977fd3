package aitta.server.support.process;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;

/**
 * Installs handlers for signals that would otherwise terminate the JVM. A shutdown hook is not
 * enough, because the exit code would be 128 plus the signal number instead of 0.
 *
 * <p>This class uses reflection because the compiler warns about every use of {@code
 * sun.misc.Signal}. Every Java runtime since version 9 has that class, and there is no replacement.
 */
public final class Signals {
  private Signals() {}

  /**
   * Runs {@code action} on SIGTERM and SIGINT instead of terminating the process.
   *
   * @return false if the Java runtime does not support signal handlers
   */
  public static boolean onTermination(Runnable action) {
    return on("TERM", action) && on("INT", action);
  }

  /**
   * Runs {@code action} on SIGHUP instead of terminating the process. Log rotation tools send this
   * signal, and so does a terminal when it closes.
   */
  public static void onHangUp(Runnable action) {
    on("HUP", action);
  }

  private static boolean on(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      InvocationHandler runsAction =
          (proxy, method, arguments) -> {
            if (method.getDeclaringClass() == Object.class) {
              return method.invoke(action, arguments);
            }
            action.run();
            return null;
          };
      Object calls =
          Proxy.newProxyInstance(
              Signals.class.getClassLoader(), new Class<?>[] {handler}, runsAction);
      signal
          .getMethod("handle", signal, handler)
          .invoke(null, signal.getConstructor(String.class).newInstance(name), calls);
      return true;
    } catch (ReflectiveOperationException e) {
      return false;
    }
  }
}
