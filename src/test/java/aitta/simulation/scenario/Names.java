package aitta.simulation.scenario;

import java.util.Collection;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Converts between enum constants and their names on the command line, such as {@code stale-owner}.
 */
public final class Names {
  private Names() {}

  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static String of(Collection<? extends Enum<?>> constants) {
    return constants.stream().map(Names::of).collect(Collectors.joining(", "));
  }

  /**
   * Returns the enum constant with this command-line name.
   *
   * @throws IllegalArgumentException if no constant has this name; the message lists all names
   */
  public static <E extends Enum<E>> E parse(Class<E> type, String name) {
    Set<E> all = EnumSet.allOf(type);
    for (E constant : all) {
      if (of(constant).equals(name)) {
        return constant;
      }
    }
    throw new IllegalArgumentException(
        "unknown %s '%s'; use one of: %s".formatted(type.getSimpleName(), name, of(all)));
  }
}
