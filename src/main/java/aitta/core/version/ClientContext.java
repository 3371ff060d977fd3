package aitta.core.version;

/**
 * The versions of a key that a client has seen: the content of a context token.
 *
 * <p>A stored context gains an entry for each writer id, and replicas draw new ids at every start.
 * To keep tokens small, a long context is <em>abbreviated</em>: it names only the versions that the
 * client was shown. Before a write with such a context, the coordinator asks the owners for the
 * history of these versions, see {@link aitta.core.quorum.HistoryRound}.
 *
 * @param context dots of the versions
 * @param timestamp highest hybrid logical time among them; a write that supersedes them is newer
 * @param abbreviated whether {@code context} leaves out what these versions have superseded
 */
public record ClientContext(Context context, long timestamp, boolean abbreviated) {
  public static final ClientContext NOTHING = new ClientContext(Context.EMPTY, 0);

  /**
   * Number of entries above which a context is abbreviated. An entry takes 9 to 17 bytes.
   *
   * <p>Without restarts, a key with three owners stays below this limit: each owner adds at most
   * two vector entries and eight single dots. That matters for concurrent writers, because a digest
   * cannot supply their history while it has a sibling that they have not seen.
   */
  public static final int MAX_ENTRIES = 32;

  /** Creates a context that is not abbreviated. */
  public ClientContext(Context context, long timestamp) {
    this(context, timestamp, false);
  }

  /** Creates the context of some dots whose timestamps are unknown. */
  public static ClientContext of(Context context) {
    return new ClientContext(context, 0);
  }

  /** Returns a context that covers both. */
  public ClientContext join(ClientContext other) {
    return new ClientContext(
        context.join(other.context),
        Math.max(timestamp, other.timestamp),
        abbreviated || other.abbreviated);
  }
}
