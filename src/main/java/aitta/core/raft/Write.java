package aitta.core.raft;

import java.util.List;

/**
 * What has to be written, as one event: keep only the stored entries after {@code base} and up to
 * {@code keep}, then add {@code entries}.
 *
 * @param number reported back by {@link Fact.Persisted}
 */
public record Write(long number, HardState state, Position base, long keep, List<Entry> entries) {
  public Write {
    entries = List.copyOf(entries);
  }
}
