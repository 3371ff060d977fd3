/**
 * Building blocks for Aitta's Pekko serializers and CBOR formats.
 *
 * <p>Invariants: names that are stored or sent never depend on class names. New components may be
 * appended to a record, because decoders skip components that they do not know.
 */
package aitta.server.support.serialization;
