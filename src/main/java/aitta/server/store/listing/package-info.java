/**
 * Listings, which return pages of keys from all ranges in byte order. They are not part of the
 * Dynamo paper. Keys are hashed to ranges, so each page must be merged from all ranges.
 *
 * <p>The coordinator queries one owner per range, or a quorum if the page must reflect all
 * acknowledged writes. Keys on which the owners disagree are resolved with quorum reads ({@link
 * aitta.server.store.listing.DisputedKeys}). Each node merges the rows of its own ranges ({@link
 * aitta.server.store.listing.RowMerge}), and the coordinator merges the nodes' responses ({@link
 * aitta.server.store.listing.ListingRound}).
 *
 * <p>A strong bucket is listed by the leader of each range that can hold its keys. If a majority of
 * a range's owners has never had a Raft log for it, the range is known to be empty without a
 * leader.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A page is complete up to the start of the next page: it includes a response for every range
 *       from a caught-up owner. Otherwise the listing fails; it never silently omits keys.
 *   <li>The next page is identified by its first row. It may be requested from any node, at any
 *       time, even while ranges move. No key is returned twice.
 *   <li>Memory is bounded by the page size; no snapshot is kept between pages.
 *   <li>A page read from one owner may lag writes by a few seconds, because listings do not read
 *       hints. An owner is asked last while other nodes hold hints for it, or until anti-entropy
 *       has completed after its outage.
 * </ul>
 */
package aitta.server.store.listing;
