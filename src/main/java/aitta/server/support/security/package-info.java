/**
 * Access control, encryption and audit of a node.
 *
 * <p>A {@link aitta.server.support.security.TokenTable} finds the owner of a token, each route
 * states its {@link aitta.server.support.security.RequiredAccess}, and {@link
 * aitta.server.support.security.Access} compares the two. {@link
 * aitta.server.support.security.Credentials} reads tokens and certificates from files and adopts
 * changes without a restart.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A resource without a rule is open only to admins of all buckets, so that a forgotten rule
 *       admits nobody.
 *   <li>Tokens are kept as SHA-256 hashes only, and compared in constant time. A slow hash would
 *       add nothing: 256 random bits cannot be guessed.
 *   <li>A refusal does not reveal whether the requested resource exists.
 *   <li>An invalid file ends the start with a message that names it. Later it only changes a metric
 *       and the log; the node keeps its old credentials.
 *   <li>A changed file is adopted once it was read twice with the same content, so that a
 *       half-written one is not used.
 *   <li>Files are read on a thread of their own; requests use what was read last.
 * </ul>
 *
 * <p>Dynamo has no access control: its nodes trust everybody who reaches them (SOSP 2007, section
 * 2.1).
 */
package aitta.server.support.security;
