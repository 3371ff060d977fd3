/**
 * The requests that front ends submit to either engine, and their outcomes. Reads and writes are
 * the {@code get()} and {@code put()} of Dynamo, SOSP 2007, section 4.1.
 *
 * <p>Invariant: a request carries everything it depends on, including the bucket's properties, so
 * that every node interprets it the same way.
 */
package aitta.core.request;
