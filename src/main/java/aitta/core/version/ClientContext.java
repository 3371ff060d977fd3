package aitta.core.version;

import aitta.core.version.ObjectEnd.Ended;
import java.util.List;

/**
 * Versions of a key that a client has seen, or a coordinator for it; the content of a context
 * token.
 *
 * @param context the versions
 * @param timestamp newest hybrid logical time among them; a write that supersedes them is newer
 * @param totals what the client has seen of a number's running totals, which grow under new dots
 * @param ended last expiry of the object that those versions tell of. An owner that has missed them
 *     would replace them unread, and so bring back the fields that they have ended
 */
public record ClientContext(
    Context context, long timestamp, List<Additions.ReplacedTotal> totals, Ended ended) {
  public static final ClientContext NOTHING = new ClientContext(Context.EMPTY, 0);

  public ClientContext {
    totals = List.copyOf(totals);
    ended = ended == null ? Ended.NOTHING : ended; // earlier builds send none
  }

  public ClientContext(Context context, long timestamp) {
    this(context, timestamp, List.of(), Ended.NOTHING);
  }

  /** Context of some dots, with nothing known of their versions. */
  public static ClientContext of(Context context) {
    return new ClientContext(context, 0);
  }

  /**
   * Adds the totals in those of some versions that this context covers, and those that these have
   * replaced. Say b1 is a total of 5, and a1 sets the number to 0, and so has noted b1 = 5. If c1
   * replaces a1, it has to note that too: B may not have heard of either, and go on with b2 = 6.
   */
  public ClientContext withTotalsOf(List<Version> versions) {
    Additions.Replaced all = Numbers.replacedBy(versions, context, totals);
    return all == null ? this : new ClientContext(context, timestamp, all.totals(), ended);
  }

  /** Adds an end of the object, unless it has a later one. */
  public ClientContext after(Ended end) {
    return end.millis() > ended.millis()
        ? new ClientContext(context, timestamp, totals, end)
        : this;
  }

  /** Adds what another context covers. */
  public ClientContext join(ClientContext other) {
    return new ClientContext(
        context.join(other.context),
        Math.max(timestamp, other.timestamp),
        Numbers.joined(totals, other.totals),
        ended.orLater(other.ended));
  }
}
