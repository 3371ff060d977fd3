/**
 * The commands of Redis on data, each a function of its arguments and of decided objects. The
 * leader of a range runs them one after the other, see {@code RedisCommandExecutor}.
 *
 * <pre>{@code
 * table.write("GETDEL", 2, call -> {
 *   byte[] before = call.value(call.key());   // throws where it is no value, and the client is told
 *   call.objects().delete(call.key());
 *   return Reply.of(before);
 * });
 * }</pre>
 *
 * <ul>
 *   <li>A command reads no clock but that of the entry, and has no chance but what it is given.
 *   <li>One that fails changes nothing.
 *   <li>What it reads for its reply counts against a limit of memory.
 * </ul>
 */
package aitta.server.frontend.redis.command;
