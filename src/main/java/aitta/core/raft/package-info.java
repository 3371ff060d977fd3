/**
 * The Raft consensus algorithm as a pure state machine, without actors, disk access, clocks or its
 * own randomness. Each key range has one Raft group, whose replicas are on the nodes that own the
 * range. Ongaro, <em>Consensus: Bridging Theory and Practice</em>, 2014.
 *
 * <p>{@link aitta.core.raft.RaftProtocol} is one replica. Its caller, the <em>shell</em>, passes in
 * inputs and carries out the returned {@link aitta.core.raft.Effects}. The transcripts in {@code
 * src/test/resources/aitta/core/raft} show example message exchanges.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A term has at most one leader, and that leader has all entries committed in earlier terms.
 *   <li>All replicas apply the same entries in the same order.
 *   <li>A replica persists its term, vote and entries before any other node learns of them. The
 *       only exception is that a leader sends new entries while it writes them to its own disk.
 *   <li>A replica that may have lost a vote or an entry neither votes nor acknowledges entries
 *       until it has recovered.
 * </ul>
 *
 * <p>Differences from the published algorithm:
 *
 * <ul>
 *   <li>There are no heartbeats, so thousands of idle ranges cost nothing. The cluster's failure
 *       detector reports unreachable nodes, and followers ping a leader that fails to respond to a
 *       request.
 *   <li>Only one entry is in flight at a time, because the next entry is computed from the
 *       committed state.
 *   <li>The log is compacted as soon as all owners have its entries, because the state machine is
 *       on disk and serves as the snapshot. Entries are kept only for followers that are behind.
 *   <li>A follower may confirm the leadership for a read before the leader asks; see {@link
 *       aitta.core.raft.Confirmation}.
 *   <li>A replica that knows a leader denies pre-votes (section 9.6) and pings that leader instead.
 *   <li>Leadership is transferred to the first owner in the range's preference list that is caught
 *       up, so that leaders are spread as evenly as ranges.
 *   <li>Membership changes are numbered epochs that are agreed outside the log, not configuration
 *       entries (chapter 4). {@link aitta.core.raft.Members} defines which votes the first leader
 *       of an epoch needs. A future owner first catches up without a vote; see {@link
 *       aitta.core.raft.Learners}.
 *   <li>A replica may lose its disk or restart from an older copy. Replicas therefore record each
 *       other's votes and acknowledgements ({@link aitta.core.raft.Promise}), and a starting
 *       replica checks its state against those records. {@link aitta.core.raft.HardState#floor}
 *       represents the entries that it has lost.
 * </ul>
 */
package aitta.core.raft;
