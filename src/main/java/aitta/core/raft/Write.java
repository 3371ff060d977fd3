package aitta.core.raft;

import java.util.List;

/**
 * State that the caller of {@link RaftProtocol} must persist atomically. The caller stores {@code
 * state}, keeps only the stored entries after {@code base} and up to index {@code keep}, and then
 * appends {@code entries}.
 *
 * @param number identifies this write in {@link Fact.Persisted}
 */
public record Write(long number, HardState state, Position base, long keep, List<Entry> entries) {
  public Write {
    entries = List.copyOf(entries);
  }
}
