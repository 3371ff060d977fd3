package aitta.core.request;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a {@link ListRequest}. Every request gets exactly one outcome before its timeout.
 */
public sealed interface ListOutcome {
  /**
   * One page of a listing, with the entries of all ranges from the first requested row up to {@code
   * next}.
   *
   * @param next first row of the next page; null on the last page
   */
  record Page(List<ListEntry> entries, @Nullable String next) implements ListOutcome {
    public Page {
      entries = List.copyOf(entries);
    }
  }

  /** The listing failed because, for at least one range, no owner responded in time. */
  record Incomplete(String detail) implements ListOutcome {}

  /** The node is overloaded and refused the listing. */
  record Overloaded(String detail) implements ListOutcome {}
}
