/**
 * Interfaces through which the HTTP API uses the rest of the node, and their replies. The node
 * implements them; tests use fakes.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>No call blocks; each completes by its timeout.
 *   <li>Expected outcomes are reply types. A failed stage is a defect, except for the few
 *       exceptions that a method names.
 * </ul>
 */
package aitta.server.frontend.backend;
