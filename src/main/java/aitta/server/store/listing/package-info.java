/**
 * Listings: pages of names from all ranges, in byte order. Not in the Dynamo paper: keys are hashed
 * to ranges, so a page has to be merged from all of them.
 *
 * <p>One owner is asked for each range, or a quorum where the page must show all that was
 * acknowledged before; what these do not agree on is read key by key ({@link
 * aitta.server.store.listing.DisputedKeys}). A node merges the rows of its ranges ({@link
 * aitta.server.store.listing.RowMerge}), the coordinator merges the answers of the nodes ({@link
 * aitta.server.store.listing.ListingRound}).
 *
 * <p>The keys of a strong bucket are asked of the leader of each range in which they can lie. A
 * range is empty without one if a majority of its owners has never had its log.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A page is complete up to the start of the next one: it has an answer for every range, from
 *       an owner that has caught up. Without one there is an error, never a shorter page.
 *   <li>The next page starts at a row. It may be requested from any node, at any time, and while
 *       ranges move. No key comes twice.
 *   <li>Memory is bounded by the page size; no snapshot is kept between pages.
 *   <li>A page from one owner may lag writes by some seconds, since it reads no hints. An owner for
 *       which others hold hints is asked last, and one that was away until it has compared its
 *       ranges with the others.
 * </ul>
 */
package aitta.server.store.listing;
