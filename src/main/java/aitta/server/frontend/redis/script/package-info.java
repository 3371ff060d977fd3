/**
 * Scripts in Lua, as Redis has them. LuaJ parses and interprets them; all functions that a script
 * can call are here, since each of them has to keep to the limits.
 *
 * <ul>
 *   <li>A script reads no clock and no files, and knows nothing of Java.
 *   <li>One that takes too long, or too much memory, is stopped by an error that it can't catch.
 *   <li>What scripts share can't be changed by them.
 * </ul>
 */
package aitta.server.frontend.redis.script;
