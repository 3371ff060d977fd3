/**
 * The configuration of a node, which is read once at startup.
 *
 * <p>There are three layers, in order of precedence: environment variables ({@link
 * aitta.server.support.config.EnvironmentVariable}), the file given with {@code --config}, and the
 * built-in {@code aitta.conf}, which documents every setting. Defaults are defined only in that
 * file, never in Java code. {@link aitta.server.support.config.MemoryBudget} derives the memory
 * limits whose default is {@code auto}.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Every {@link aitta.server.support.config.Settings} instance is valid, because each
 *       component validates itself.
 *   <li>An invalid value aborts startup with an {@link
 *       aitta.server.support.config.InvalidSettingException} that gives the setting, the origin of
 *       the value, and the allowed values.
 *   <li>An unknown setting is an error. An unknown environment variable causes a warning.
 * </ul>
 */
package aitta.server.support.config;
