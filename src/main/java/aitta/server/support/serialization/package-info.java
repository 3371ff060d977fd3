/**
 * The building blocks of Aitta's Pekko serializers and CBOR formats.
 *
 * <p>Invariants: stored and sent names never depend on class names. A record may grow at its end,
 * and readers skip components that they do not know.
 */
package aitta.server.support.serialization;
