/**
 * The building blocks of Redis data commands: argument parsing, key positions and the execution
 * context. The commands themselves are in the {@code datatype} package. The leader of a key range
 * executes them serially; see {@code RedisCommandExecutor}. The Dynamo paper has no counterpart.
 *
 * <pre>{@code
 * table.write("GETDEL", 2, call -> {
 *   byte[] before = call.value(call.key());   // fails with WRONGTYPE unless the key is a string
 *   call.objects().delete(call.key());
 *   return Reply.of(before);
 * });
 * }</pre>
 *
 * <ul>
 *   <li>A command takes the time from its Raft entry and randomness from its context.
 *   <li>A command that fails changes nothing.
 *   <li>The data that a command reads for its reply counts against a memory limit.
 * </ul>
 */
package aitta.server.frontend.redis.command;
