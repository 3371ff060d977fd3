/**
 * Executes forwarded Redis commands on the Raft leader of their key range: it decodes a request,
 * runs the commands as part of one Raft entry, and encodes the replies. The Dynamo paper has no
 * counterpart.
 *
 * <p>The commands of a request run in order. The meter of the Raft entry bounds their memory and
 * time.
 */
package aitta.server.frontend.redis.execution;
