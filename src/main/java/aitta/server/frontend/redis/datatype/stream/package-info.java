/**
 * Redis's stream commands: appending, reading and trimming entries, and consumer groups with their
 * pending entries. The Dynamo paper has no counterpart.
 *
 * <p>Like all data commands, these run atomically on the leader of the key's range. The stream
 * itself is stored by {@link aitta.core.strong}; this package parses arguments and builds replies.
 */
package aitta.server.frontend.redis.datatype.stream;
