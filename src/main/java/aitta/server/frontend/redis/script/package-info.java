/**
 * Redis-compatible Lua scripting. LuaJ compiles and interprets the scripts. All library functions
 * are implemented here, because each must respect the script's time and memory limits. The Dynamo
 * paper has no counterpart.
 *
 * <ul>
 *   <li>A script has no access to files or Java classes, and reads the time of day only through the
 *       TIME command.
 *   <li>A script that exceeds its time or memory limit is aborted by an error that it cannot catch.
 *   <li>Scripts cannot modify the libraries that they share.
 * </ul>
 */
package aitta.server.frontend.redis.script;
