package aitta.server.eventual.replica;

import aitta.server.persistence.state.table.RowStore;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;

/** Simulates a bug that only some requests trigger. */
public final class PoisonedRows {
  private PoisonedRows() {}

  /** Returns typical results of a bug. */
  public static Stream<Throwable> bugs() {
    return Stream.of(new IllegalStateException("a planted bug"), new StackOverflowError());
  }

  /** Returns a store that throws {@code bug} when a row whose name contains "poison" is read. */
  public static RowStore of(RowStore store, Throwable bug) {
    return (RowStore)
        Proxy.newProxyInstance(
            RowStore.class.getClassLoader(),
            new Class<?>[] {RowStore.class},
            (proxy, method, arguments) -> {
              if (arguments != null
                  && arguments.length > 1
                  && arguments[1] instanceof byte[] row
                  && new String(row, StandardCharsets.ISO_8859_1).contains("poison")) {
                throw bug;
              }
              try {
                return method.invoke(store, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }
}
