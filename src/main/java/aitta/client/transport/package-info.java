/**
 * Delivers calls to the cluster: decides which node is tried first, which requests are retried, and
 * when the client gives up. This package is internal to the client; programs use {@link
 * aitta.client}.
 *
 * <p>Invariants: every call completes by its deadline; a non-idempotent request that may have been
 * applied is never resent; the number of requests in flight and the size of a response are bounded.
 */
package aitta.client.transport;
