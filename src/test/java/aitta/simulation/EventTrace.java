package aitta.simulation;

import java.util.List;
import java.util.function.Supplier;

/** The trace of a run. Its lines are formatted lazily, only when they are requested. */
record EventTrace(List<TraceEntry> entries) {
  record TraceEntry(long atNanos, Supplier<String> what) {}

  List<String> lines() {
    return entries.stream()
        .map(one -> String.format("%9.3f s  %s", one.atNanos() / 1e9, one.what().get()))
        .toList();
  }
}
