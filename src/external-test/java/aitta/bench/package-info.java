/**
 * JMH microbenchmarks of individual components. They do not run with the tests. These commands run
 * the benchmarks whose names match a pattern, here {@code Context}:
 *
 * <pre>{@code
 * mvn -q -B -Pexternal test-compile dependency:build-classpath -Dmdep.outputFile=target/classpath
 * java -cp target/test-classes:target/classes:$(cat target/classpath) org.openjdk.jmh.Main Context
 * }</pre>
 *
 * <p>The journal's benchmark is {@code aitta.server.persistence.journal.JournalAppendBenchmark}.
 * {@code aitta load} measures whole requests.
 *
 * <p>The following optimizations were measured with whole requests, on three nodes that shared 2
 * busy cores. The figures are µs of CPU time per operation, before and after the change.
 *
 * <ul>
 *   <li>Batching messages per node, and one thread pool for all non-blocking work: reads 344 to
 *       314, writes 821 to 667. Kept.
 *   <li>Reading cached rows without switching to the replica's thread: reads 223 to 176. Kept.
 *   <li>Keeping written rows in the cache: writes 990 to 857, although minor garbage collections
 *       take 78 instead of 64 ms. Kept.
 *   <li>Serializing into a thread-local buffer: writes 1079 to 941. Kept.
 *   <li>The serial collector instead of G1, an actor throughput of 32 or 64 messages, and accepting
 *       100 connections at a time: no difference. Dropped.
 * </ul>
 *
 * <p>With ten million keys of 100 bytes instead of ten thousand, a uniformly distributed read takes
 * 115 instead of 68 µs, because rows come from RocksDB instead of the cache.
 *
 * <p>Excluding the JIT compiler, a read on one node spends 36 % of its CPU time in Pekko HTTP, 16 %
 * in the coordinator, 12 % in RocksDB, 8 % in Aitta's HTTP code and about 10 % in thread switches.
 * On three nodes, Artery takes a fifth. A write spends 21 % in RocksDB and 16 % in the journal and
 * Pekko Persistence. Warm up for a few minutes before measuring, so that the JIT compiler has
 * finished.
 */
package aitta.bench;
