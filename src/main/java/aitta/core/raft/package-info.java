/**
 * The log of a key range, for what its owners must decide: Raft as published, without actor, disk,
 * clock or chance. Ongaro, <em>Consensus: Bridging Theory and Practice</em>, 2014.
 *
 * <p>{@link aitta.core.raft.RaftProtocol} is one owner's part. A shell tells it facts and does what
 * the {@link aitta.core.raft.Effects} say. The stories under {@code
 * src/test/resources/aitta/core/log} show what owners say to each other.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A term has one leader at most. Who leads has all entries that were decided in earlier
 *       terms.
 *   <li>All owners apply the same entries in the same order.
 *   <li>Nobody hears of a term, vote or entry of this owner before it is on this owner's disk. Only
 *       a leader's new entries travel while its own disk writes them.
 *   <li>An owner that may have forgotten a vote or an entry neither votes nor acknowledges until it
 *       knows what it can have promised.
 * </ul>
 *
 * <p>Departures from Raft:
 *
 * <ul>
 *   <li>No heartbeats, so that thousands of quiet ranges cost nothing. The failure detector tells
 *       of lost nodes, and whoever misses an answer of the leader asks it to show itself.
 *   <li>One entry is on its way at a time, since the next one is judged against decided entries.
 *   <li>Pre-votes (section 9.6) are refused by who knows a leader; it asks that leader first.
 *   <li>The first owner in the range's order that has everything gets leadership handed over, so
 *       that leaders are spread as ranges are.
 *   <li>Owners change by epochs, which are decided outside the log, not by entries (section 4).
 *       {@link aitta.core.raft.Members} says whose votes the first leader of an epoch needs.
 *   <li>An owner may lose its disk, or start with an older one. So owners remember what others
 *       promised them ({@link aitta.core.raft.Promise}), and who starts asks them first; {@link
 *       aitta.core.raft.HardState#floor} stands for entries that it had.
 * </ul>
 */
package aitta.core.raft;
