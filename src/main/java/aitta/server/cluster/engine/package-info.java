/**
 * The interfaces that both engines implement, so that listings and continuous backups can read
 * either one without knowing its tables. They are not part of the Dynamo paper.
 *
 * <p>Listings use {@link aitta.server.cluster.engine.ListingSource}, and continuous backups use
 * {@link aitta.server.cluster.engine.LiveReplica}. Change feeds need no interface here, because
 * both engines respond to the peer message {@code FetchChanges}.
 *
 * <p>Invariant: implementations read only a {@link aitta.server.cluster.engine.ReplicaView}, and
 * never block the actor that owns the data.
 */
package aitta.server.cluster.engine;
