/**
 * Versions and causality: dotted version vector sets, hybrid logical time, and the context tokens
 * that clients carry.
 *
 * <p>The state of a key on a replica is {@link aitta.core.version.Siblings}: a causal {@link
 * aitta.core.version.Context} and the versions that nothing has superseded, each identified by a
 * {@link aitta.core.version.Dot}. Invariants:
 *
 * <ul>
 *   <li>Merging is a join: commutative, associative, idempotent. It depends on no clock, bucket
 *       property or limit.
 *   <li>A vector entry {@code i:n} covers every earlier dot of writer {@code i} on that key. So
 *       siblings are always sent as a whole, and a writer assigns a version only if it has all
 *       versions that it assigned before for the key.
 *   <li>The vector covers the dots of all present versions. Single dots come only from clients,
 *       which may have seen one sibling but not an earlier one of the same writer, and from writes
 *       that a second owner got, which replace what the first may have made. Client contexts keep
 *       only the latest of them: this may show a superseded version again for a moment, but never
 *       loses one.
 *   <li>A stored context is never truncated. Only the token of a client is bounded, see {@link
 *       aitta.core.version.ClientContext}.
 *   <li>A version has a higher timestamp than all that it supersedes. Otherwise a {@code latest}
 *       version could lose to one that it replaced, and both would be gone.
 *   <li>A version is dropped only if a context covers it, or if both it and a newer one belong to
 *       the conflict policy {@code latest}.
 * </ul>
 *
 * <p>Sources: Preguiça et al., <em>Dotted Version Vectors</em>, 2012; Dynamo, SOSP 2007, section
 * 4.4; Kulkarni et al., <em>Logical Physical Clocks</em>, 2014. Departures: Dynamo truncates vector
 * clocks at ten entries, which lets replicas differ for ever; a join here truncates nothing. The
 * newest {@code latest} version is part of the state ({@link aitta.core.version.Siblings#newest}):
 * without it, "the newest wins" would not be associative.
 */
package aitta.core.version;
