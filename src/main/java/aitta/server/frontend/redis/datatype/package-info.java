/**
 * The Redis commands that read and write stored data, grouped by data type. {@link
 * aitta.server.frontend.redis.datatype.DataCommands} lists them all and runs one by name. The
 * Dynamo paper has no counterpart.
 *
 * <p>Each command runs on the Raft leader of its key range, as a function of its arguments and the
 * stored objects. A command that fails changes nothing.
 */
package aitta.server.frontend.redis.datatype;
