/**
 * Access control, encryption and auditing.
 *
 * <p>A {@link aitta.server.support.security.TokenTable} finds the owner of a token, each route
 * declares its {@link aitta.server.support.security.RequiredAccess}, and {@link
 * aitta.server.support.security.RequiredAccess#isHeldBy} compares the two. {@link
 * aitta.server.support.security.Credentials} reads tokens and certificates from files and reloads
 * them without a restart.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A resource without an access rule is open only to admins of all buckets, so a forgotten
 *       rule exposes nothing.
 *   <li>Tokens are stored only as SHA-256 hashes, and compared in constant time. A slow hash is
 *       unnecessary, because 256 random bits cannot be guessed.
 *   <li>A denial does not reveal whether the requested resource exists.
 *   <li>An invalid file aborts startup with a message that names the file. If a file becomes
 *       invalid later, the node keeps its old credentials and reports the problem in a metric and
 *       in the log.
 *   <li>A changed file is used only after two reads have returned the same contents, so a partly
 *       written file is ignored.
 *   <li>A dedicated thread reads the files, and requests use the result of the latest read.
 * </ul>
 *
 * <p>Dynamo has no access control, because it assumes a trusted environment (SOSP 2007, section
 * 2.1).
 */
package aitta.server.support.security;
