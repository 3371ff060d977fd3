/**
 * The load generator of {@code aitta load}. It runs workloads like those of YCSB (Cooper et al.,
 * SoCC 2010) over HTTP/1.1 or the Redis protocol, with or without TLS.
 *
 * <p>One thread drives all connections with one selector, and each connection has one request in
 * flight. The generator therefore needs little CPU time and can share a machine with the servers;
 * with a thread per connection, it could not keep to its schedule on thousands of connections.
 * {@link aitta.cli.load.OperationMix} supplies and verifies the operations, {@link
 * aitta.cli.load.LoadDriver} sends them, and {@link aitta.cli.load.LoadStatistics} records the
 * results.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A run stops after its duration or its number of operations, plus a bounded wait for
 *       requests in flight.
 *   <li>With a fixed rate, latency is measured from when an operation was due, not from when it was
 *       sent. This avoids coordinated omission. Operations that were due but never sent are
 *       recorded with their waiting time.
 *   <li>Every read is verified: a value contains its key, its write number and a checksum. Writes
 *       of one key do not overlap, so the last acknowledged write is known.
 * </ul>
 *
 * <p>The reported bytes written are the kernel's count for the process, in whole page cache folios
 * of up to 2 MiB. That count greatly overstates small fsynced appends; {@code /proc/diskstats}
 * shows what reached the disk.
 */
package aitta.cli.load;
