/**
 * Benchmarks of single parts with JMH. Not run with the tests. To run all, or those whose names
 * match:
 *
 * <pre>{@code
 * mvn -q -B -Pexternal test-compile dependency:build-classpath -Dmdep.outputFile=target/classpath
 * java -cp target/test-classes:target/classes:$(cat target/classpath) org.openjdk.jmh.Main Context
 * }</pre>
 *
 * <p>The journal has its own in {@code aitta.server.persistence.journal.JournalAppendBenchmark}.
 * {@code aitta load} measures whole requests.
 *
 * <p>Experiments with whole requests, three nodes on 2 busy cores, µs of CPU per operation before
 * and after:
 *
 * <ul>
 *   <li>Batching messages per node, and one thread pool for all non-blocking work: reads 344 to
 *       314, writes 821 to 667. Kept.
 *   <li>Reading cached rows without the replica's thread: reads 223 to 176. Kept.
 *   <li>Keeping written rows in the cache: writes 990 to 857; minor collections take 78 instead of
 *       64 ms. Kept.
 *   <li>Serializing into a buffer that the thread reuses: writes 1079 to 941. Kept.
 *   <li>Serial collector instead of G1, 32 or 64 messages per turn of an actor, accepting 100
 *       connections at a time: no difference. Dropped.
 * </ul>
 *
 * <p>Ten million keys of 100 bytes instead of ten thousand: a uniform read takes 115 instead of 68,
 * as rows come from RocksDB instead of the cache.
 *
 * <p>CPU of a read on one node, without the compiler: Pekko HTTP 36 %, coordinator 16 %, RocksDB 12
 * %, Aitta's HTTP code 8 %, thread switches about 10 %. On three nodes, Artery takes a fifth. Of a
 * write, RocksDB takes 21 %, journal and Pekko Persistence 16 %. Measure only after some minutes,
 * when the code is compiled.
 */
package aitta.bench;
