/**
 * Throttling of transfers between nodes: handoff, repair, catching up and hint delivery. As in
 * Dynamo (SOSP 2007, section 6.5), such background work gets the capacity that requests leave over.
 *
 * <p>A setting limits the rate. Without requests all of it is allowed; when requests wait, the rate
 * falls at once, and it grows slowly when they do not ({@link
 * aitta.server.support.throttle.ThrottledRate}). {@link
 * aitta.server.support.throttle.QueueDelayProbe} measures the waiting with empty tasks for the
 * threads that serve requests, so load from other processes counts too. Both ends of a transfer
 * throttle: the receiver limits its requests, the sender delays its answers ({@link
 * aitta.server.support.throttle.ServedTransfers}).
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The rate never exceeds the setting, which is read each time.
 *   <li>The rate never falls below a floor, so that every transfer ends under any load.
 *   <li>Nothing is measured while there are no transfers.
 * </ul>
 *
 * <p>While throttled, fewer ranges are transferred at once. Measured with 255 MB to a new node
 * beside 500 requests a second: p99 of 18 ms, instead of 26 ms with eight ranges at once.
 */
package aitta.server.support.throttle;
