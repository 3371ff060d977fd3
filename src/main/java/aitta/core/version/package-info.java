/**
 * Versions and causality: dotted version vector sets, hybrid logical time, and the context tokens
 * that clients carry.
 *
 * <p>The state of a key on a replica is a {@link aitta.core.version.Siblings}. It consists of a
 * causal {@link aitta.core.version.Context} and the versions that no write has superseded, each
 * identified by a {@link aitta.core.version.Dot}. Invariants:
 *
 * <ul>
 *   <li>Merging is commutative, associative and idempotent. It depends on no clock, bucket property
 *       or limit.
 *   <li>A vector entry {@code i:n} covers every earlier dot of writer {@code i} for that key.
 *       Siblings are therefore always sent as a whole, and a writer assigns a version only if it
 *       holds all versions that it has assigned for the key before.
 *   <li>The vector covers the dots of all current versions. Single dots have two sources: a client
 *       that has seen one sibling but not an earlier one of the same writer, and a write that is
 *       retried on a second owner and replaces the version that the first owner may have created.
 *       Client contexts keep only the most recent single dots, which may briefly expose a
 *       superseded version again but never loses a version.
 *   <li>A stored context is never truncated. Only a client's token is bounded, see {@link
 *       aitta.core.version.ClientContext}.
 *   <li>A version has a higher timestamp than every version that it supersedes. Otherwise a
 *       last-write-wins version could lose to one that it replaced, and both would be dropped.
 *   <li>Two versions with the same dot are equal, except that one may be the tombstone that remains
 *       of the other after it has expired. A merge keeps the tombstone. A restore removes the
 *       expiry time from such a tombstone.
 *   <li>A version is dropped only if a context covers it, or if both it and a newer version were
 *       written under the conflict policy {@code latest} (last write wins).
 * </ul>
 *
 * <p>Sources: Preguiça et al., <em>Dotted Version Vectors</em>, 2012; Dynamo, SOSP 2007, section
 * 4.4; Kulkarni et al., <em>Logical Physical Clocks</em>, 2014.
 *
 * <p>There are two differences from Dynamo. Dynamo truncates vector clocks at ten entries, which
 * can leave replicas divergent forever, whereas a join here truncates nothing. And the newest
 * last-write-wins version is part of the state ({@link aitta.core.version.Siblings#newest}),
 * because the merge would not be associative without it.
 */
package aitta.core.version;
