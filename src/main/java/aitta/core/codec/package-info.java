/**
 * Binary encoding of all formats on disk and between nodes.
 *
 * <p>Small numbers are varints of seven bits a byte, least significant group first. Each format
 * begins with a version byte of its own.
 *
 * <p>Nodes of several versions work side by side, so a format grows without a new version byte:
 *
 * <ul>
 *   <li><em>A record ends where its bytes end.</em> What a reader does not know at the end it
 *       passes over. What is missing at the end is 0 or empty: {@link
 *       aitta.core.codec.Input#optional}. So a component is added at the end, and 0 or empty means
 *       "as before".
 *   <li><em>A record that others follow</em>, and that may grow, ends with {@link
 *       aitta.core.codec.Output#endRecord}: one byte, until something is added. These are a value
 *       in a strong bucket, the member of a ring, and its replica set.
 *   <li><em>Dots, contexts, digests, siblings, keys and changed rows never grow</em>, and have no
 *       end of their own. Replicas compare hashes of them, or write several with each event. What
 *       is to be said of them is a component of the record around them, if need be a list beside
 *       theirs.
 *   <li><em>Data that nodes merge or store for each other</em> gets a new component, kind or
 *       meaning only at a higher {@link aitta.core.codec.FeatureLevel}, which all nodes know. An
 *       older node would otherwise drop what it does not understand.
 *   <li><em>A component has one meaning.</em> A marker gets a component of its own, never a special
 *       value of another one.
 * </ul>
 *
 * <p>Only what no reader of the old version could make sense of gets a new version byte, and a
 * higher feature level.
 */
package aitta.core.codec;
