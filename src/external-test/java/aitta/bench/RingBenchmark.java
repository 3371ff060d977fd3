package aitta.bench;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.ring.Ring;
import aitta.core.ring.RingMember;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/** Measures ring lookups. Every request hashes its key and looks up the owners. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class RingBenchmark {
  private final Ring ring =
      Ring.create(
          "ring",
          IntStream.rangeClosed(1, 9)
              .mapToObj(i -> new RingMember(new NodeId("n" + i), "zone-" + i % 3, 1.0))
              .toList(),
          128,
          3);
  private final Set<NodeId> down = Set.of(new NodeId("n4"));
  private final byte[] name = "some-key-of-usual-length".getBytes();
  private int range;

  /** Creates a new key for each lookup, because a key caches its hash. */
  @Benchmark
  public ReplicaSet ownersOfKey() {
    return ring.replicaSetOf(new Key("bucket", name).range(ring.ranges()));
  }

  /**
   * Computes the fallback nodes of a range, which a node does once per range after each change of
   * its cluster view.
   */
  @Benchmark
  public List<NodeId> fallbacks() {
    range = (range + 1) % ring.ranges();
    return ring.fallbacks(ring.replicaSetOf(range), down);
  }
}
