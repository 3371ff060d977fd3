package aitta.simulation.runtime;

import java.util.List;
import java.util.function.Supplier;

/** The trace of a run. Its lines are formatted lazily, only when they are requested. */
public record EventTrace(List<TraceEntry> entries) {
  public record TraceEntry(long atNanos, Supplier<String> what) {}

  public List<String> lines() {
    return entries.stream()
        .map(one -> String.format("%9.3f s  %s", one.atNanos() / 1e9, one.what().get()))
        .toList();
  }
}
