/**
 * The binary encoding used by all formats on disk and between nodes.
 *
 * <p>Small numbers are varints with seven bits per byte, least significant group first. Each format
 * begins with its own version byte.
 *
 * <p>Nodes of different versions run in one cluster during an upgrade, so formats are extended
 * without changing the version byte:
 *
 * <ul>
 *   <li><em>New fields are appended.</em> A reader skips unknown trailing bytes, and reads missing
 *       trailing fields as 0 or empty ({@link aitta.core.codec.Input#optional}). For a new field, 0
 *       or empty must therefore mean the old behaviour.
 *   <li><em>An extensible record that is followed by other data</em> ends with {@link
 *       aitta.core.codec.Output#endRecord}, which takes one byte until a field is added. This
 *       applies to the values of strong buckets, ring members and replica sets.
 *   <li><em>Dots, contexts, digests, siblings, keys and changed rows are never extended</em> and
 *       have no terminator, because replicas compare their hashes or write several of them per
 *       event. New information about them goes into the enclosing record, if necessary as a
 *       parallel list.
 *   <li><em>Data that nodes merge or store for each other</em> gets a new field, kind or meaning
 *       only at a higher {@link aitta.core.codec.FeatureLevel} that all nodes support. Otherwise an
 *       older node would drop what it does not understand.
 *   <li><em>A field has one meaning.</em> A marker gets its own field and is never a special value
 *       of another field.
 * </ul>
 *
 * <p>Only a change that old readers cannot interpret at all gets a new version byte, together with
 * a higher feature level.
 */
package aitta.core.codec;
