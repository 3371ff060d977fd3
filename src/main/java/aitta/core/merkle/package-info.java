/**
 * Merkle trees, with which anti-entropy cheaply finds the keys in which two replicas of a range
 * differ. Dynamo, SOSP 2007, section 4.7.
 *
 * <p>A leaf covers the keys of a range whose tokens share a prefix, and its hash is the sum of the
 * hashes of their states. A sum does not depend on order, so a write updates its leaf without
 * reading other keys, and no tree is ever rebuilt by a scan.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Replicas with the same keys and versions have equal trees, regardless of their histories.
 *   <li>Values and wall clocks are not hashed, so the expiry of a value does not change the tree.
 *   <li>The tree of an empty replica hashes to 0.
 * </ul>
 *
 * <p>In the paper, trees are rebuilt when ranges move. Here each range keeps a tree of fixed shape.
 * An attacker who controlled the summands could make 64-bit sums collide, but clients cannot,
 * because the nodes choose the writer ids in dots at random.
 */
package aitta.core.merkle;
