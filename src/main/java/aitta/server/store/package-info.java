/**
 * The interface through which the front ends read and write data, and the routing of requests to an
 * engine.
 *
 * <p>The HTTP and Redis front ends call {@code Store}. Its implementation routes each single-key
 * request to the eventual or the strong engine, according to the bucket's properties. The
 * subpackages hold features that span both engines: listings, change feeds and administration.
 *
 * <p>Invariants: no call blocks, and each call completes within its timeout; expected failures are
 * outcome types; no subpackage depends on this package.
 */
package aitta.server.store;
