/**
 * Executes requests on the leader of a range. {@link aitta.server.strong.execution.LeaderExecution}
 * runs all waiting requests serially against the committed objects, and their changes become one
 * Raft entry. Ongaro, chapter 6.
 *
 * <p>Invariants: a request is executed completely or not at all, a retried request is executed at
 * most once, and no response is sent before its entry is committed or the leadership is confirmed.
 * No request holds the replica's thread for long, and none begins after its deadline.
 */
package aitta.server.strong.execution;
