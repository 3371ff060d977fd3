/**
 * The interface through which the front ends read and write data, and the choice of the engine.
 *
 * <p>{@code Store} is what HTTP and Redis call. Its implementation passes each request on a key to
 * the eventual or the strong engine, as the bucket's properties say. The subpackages hold what
 * spans both engines: listings, feeds, backups and operators' requests.
 *
 * <p>Invariants: no call blocks, and each completes by its timeout; expected failures are outcome
 * types; no subpackage depends on this package.
 */
package aitta.server.store;
