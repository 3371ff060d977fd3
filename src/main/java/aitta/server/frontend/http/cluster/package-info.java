/**
 * Routes for operators and their tools: health, metrics, cluster reports, membership, runtime
 * settings, backups, the console and the API description.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Health, metrics and console files are served even under overload and while the node is not
 *       ready.
 *   <li>The console's pages run only scripts from this node, and never a stored value.
 *   <li>Changes of membership and settings are durable before they are acknowledged.
 * </ul>
 */
package aitta.server.frontend.http.cluster;
