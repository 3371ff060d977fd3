/**
 * Change feeds, which let clients follow the changes of a bucket. They are not part of the Dynamo
 * paper, and resemble CouchDB's {@code _changes}. Each owner numbers the changes that it stores
 * ({@link aitta.core.feed}); this package fetches those changes for all clients of a node.
 *
 * <p>{@link aitta.server.store.feed.FollowedBucket} decides which owners to fetch from and which
 * readers receive each change, and the {@link aitta.server.store.feed.Feeds} actor executes its
 * decisions. {@link aitta.server.cluster.changes.ChangeSignals} reports each locally persisted
 * change to {@link aitta.server.store.feed.Watchers}, which notifies the nodes that follow the
 * bucket.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Delivered changes always come from an owner's response. A notification only triggers a
 *       fetch, and a lost notification is treated as one about every range.
 *   <li>A cursor points after the changes delivered before it, and before all other changes.
 *   <li>A reader joins the shared fetcher of a range only once it has received everything that the
 *       fetcher has delivered, in the numbering of the same owner. A reader never switches owners
 *       in order to share a fetcher.
 *   <li>Idle clients cost only their keep-alive lines: each node keeps one long poll open to each
 *       other node, regardless of the number of clients.
 *   <li>The buffer of each client is bounded. A slow client gets its own fetchers, and does not
 *       delay other clients.
 * </ul>
 *
 * <p>After a failover, the new owner may report an older state of a key until it has caught up. The
 * client therefore receives a cursor for the new owner before any of its changes. Resuming from the
 * previous owner's cursor would never correct that state. Because a change of owners repeats
 * changes, every node continues a cursor at the owner that issued it for as long as that owner
 * responds.
 *
 * <p>A rollback removes changes without a delete that could be reported, so it must expire the
 * cursors that have seen them. The leader of a strong range, or the owner that issued an eventual
 * position, checks that its history contains the position. The check is skipped in an owner's first
 * run after it lost its replica. A copied data directory continues no earlier position, and a
 * restored cluster signs cursors with a new secret. A cursor also expires after 128 restarts or
 * changes of leader.
 */
package aitta.server.store.feed;
