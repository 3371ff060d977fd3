/**
 * The ordered key-value rows in which the objects of strong buckets are stored, and the transaction
 * that collects the row changes of one Raft log entry.
 *
 * <p>The leader executes commands against a {@link aitta.core.strong.row.Transaction} and
 * replicates the resulting {@link aitta.core.strong.row.EntryEffects}. Followers apply those rows
 * and never execute a command. This is the replicated state machine of Ongaro, 2014, section 2.1.
 *
 * <ul>
 *   <li>{@link aitta.core.strong.row.Layout} defines every row key. Keys are compared as unsigned
 *       bytes.
 *   <li>A transaction reads its own writes and never modifies the rows below it.
 *   <li>One entry changes at most {@link aitta.core.strong.row.Transaction#MAX_BYTES}, apart from a
 *       few small rows of bookkeeping.
 * </ul>
 */
package aitta.core.strong.row;
