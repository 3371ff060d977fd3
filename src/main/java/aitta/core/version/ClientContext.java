package aitta.core.version;

import java.util.List;

/**
 * Versions of a key that a client has seen; the content of a context token.
 *
 * @param context the versions
 * @param timestamp newest hybrid logical time among them; a write that supersedes them is newer
 * @param totals what the client has seen of a number's running totals, which grow under new dots
 */
public record ClientContext(Context context, long timestamp, List<Additions.ReplacedTotal> totals) {
  public static final ClientContext NOTHING = new ClientContext(Context.EMPTY, 0);

  public ClientContext {
    totals = List.copyOf(totals);
  }

  public ClientContext(Context context, long timestamp) {
    this(context, timestamp, List.of());
  }

  /** Adds what another context covers. */
  public ClientContext join(ClientContext other) {
    return new ClientContext(
        context.join(other.context),
        Math.max(timestamp, other.timestamp),
        Numbers.joined(totals, other.totals));
  }
}
