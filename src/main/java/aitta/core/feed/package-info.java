/**
 * Following the changes of a range: where a reader is, and where it goes on at another owner.
 *
 * <p>Each owner numbers the changes that it takes in, in an order of its own, and keeps the newest
 * one of each key. A {@link aitta.core.feed.Place} so means something only together with the owner
 * that gave it. Owners compare their data anyway; each comparison tells both a {@link
 * aitta.core.feed.Match}, and {@link aitta.core.feed.KnownPlaces} goes by these.
 *
 * <p>An example with owners A and B. They compare when A is at 90 and B at 40: all that A had up to
 * 90, B has up to 40, and the other way round. A reader follows A to 100; A dies. B has noted that
 * A at 90 had all that B had at 40. So the reader goes on at B from 40, is told again what B took
 * in since, and misses nothing: what B has from before 40, A had before 90.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>Whatever is acknowledged reaches each owner in some event. If its number is at the reader's
 *       place or behind it, the reader will be told; if not, it was told by the owner before.
 *   <li>A number means something only with the id of the log's start. After a crash the last events
 *       may be gone, and others get their numbers.
 *   <li>A key that changes moves to the end, and that change may be lost. So under another start a
 *       reader goes on from where it was last at the end.
 *   <li>A reader that may have missed a delete is refused once that is forgotten. In a first read
 *       only deletes count that came after its beginning: it was told of nothing before.
 *   <li>A position that its own log no longer contains was rolled back, and is refused.
 * </ul>
 *
 * <p>{@code ReaderSearchTest} goes through all short stories of two owners, and many long ones.
 *
 * <p>Owners of strong buckets apply the same entries in the same order, so there the number is that
 * of the entry, and matches are not needed.
 */
package aitta.core.feed;
