package aitta.core.version;

/**
 * The versions of a key that a client has seen. A context token carries this information.
 *
 * <p>A stored context gains an entry for each writer id, and a replica chooses a new id whenever it
 * restarts. To keep tokens small, a long context is <em>abbreviated</em>: it names only the
 * versions that were returned to the client. Before a write with such a context, the coordinator
 * asks the owners which older versions these have superseded; see {@link
 * aitta.core.quorum.HistoryRound}.
 *
 * @param context the dots of the versions
 * @param timestamp the highest hybrid logical time of the versions; a write that supersedes them
 *     gets a higher timestamp
 * @param abbreviated whether {@code context} omits the older, superseded versions
 */
public record ClientContext(Context context, long timestamp, boolean abbreviated) {
  public static final ClientContext NOTHING = new ClientContext(Context.EMPTY, 0);

  /**
   * The number of entries above which a context is abbreviated. An entry takes 9 to 17 bytes.
   *
   * <p>Without restarts, a key with three owners stays below this limit, because each owner adds at
   * most two vector entries and eight single dots. Abbreviation should be rare because it works
   * poorly with concurrent writers: a replica cannot supply the omitted history once it has a
   * sibling that the client has not seen.
   */
  public static final int MAX_ENTRIES = 32;

  /** Creates a context that is not abbreviated. */
  public ClientContext(Context context, long timestamp) {
    this(context, timestamp, false);
  }

  /** Creates a client context for dots whose timestamps are unknown. */
  public static ClientContext of(Context context) {
    return new ClientContext(context, 0);
  }

  /** Returns the union of both contexts. */
  public ClientContext join(ClientContext other) {
    return new ClientContext(
        context.join(other.context),
        Math.max(timestamp, other.timestamp),
        abbreviated || other.abbreviated);
  }
}
