package aitta.cli.output;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds a {@link Report} with one row per item, so that each heading stands next to its cell. */
public final class Columns<T> {
  private final List<T> items;
  private final Map<String, Function<T, @Nullable Object>> cells = new LinkedHashMap<>();

  public Columns(List<T> items) {
    this.items = items;
  }

  public Columns<T> add(String heading, Function<T, @Nullable Object> cell) {
    cells.put(heading, cell);
    return this;
  }

  /** Returns the report, whose JSON form is {@code document}. */
  public Report report(Object document) {
    return new Report(
        List.copyOf(cells.keySet()), items.stream().map(this::row).toList(), document);
  }

  private List<String> row(T item) {
    return Report.row(cells.values().stream().map(cell -> cell.apply(item)).toArray());
  }
}
