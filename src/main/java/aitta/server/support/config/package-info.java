/**
 * Settings of a node, read once at the start.
 *
 * <p>Three layers, the upper one wins: environment variables ({@link
 * aitta.server.support.config.EnvironmentVariable}), the file given with {@code --config}, and the
 * packed {@code aitta.conf}, which documents every setting. Defaults stand only in that file, never
 * in Java.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A {@link aitta.server.support.config.Settings} that exists is valid: each of its records
 *       checks itself.
 *   <li>An invalid value ends the start with an {@link
 *       aitta.server.support.config.InvalidSettingException} that names the setting, the value's
 *       origin, and what is allowed.
 *   <li>Unknown settings are refused, unknown environment variables are warned of.
 * </ul>
 */
package aitta.server.support.config;
