package aitta.cli.output;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of a subcommand, both as table rows and as a JSON document.
 *
 * @param document the object that is serialized for {@code --output json}
 */
public record Report(List<String> heading, List<List<String>> rows, Object document) {
  public Report {
    heading = List.copyOf(heading);
    rows = rows.stream().map(List::copyOf).toList();
  }

  /** Converts cells to a row of strings. A null cell becomes a dash. */
  public static List<String> row(@Nullable Object... cells) {
    return Arrays.stream(cells).map(cell -> Objects.toString(cell, "-")).toList();
  }
}
