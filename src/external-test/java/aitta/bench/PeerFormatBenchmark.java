package aitta.bench;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.server.cluster.peer.Envelope;
import aitta.server.cluster.peer.PeerFormat;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the encoding and decoding of three messages between nodes: {@code Store}, {@code
 * DataReply} and {@code Fetch}.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class PeerFormatBenchmark {
  private final Key key = Key.of("bucket", "some-key-of-usual-length");
  private final Envelope store =
      with(new EventualMessage.Store(7, key, BenchSiblings.one(3, 1_000)));
  private final Envelope dataReply =
      with(new EventualMessage.DataReply(7, BenchSiblings.one(3, 1_000), true));
  private final Envelope fetch = with(new EventualMessage.Fetch(7, key, false));
  private final byte[] storeBytes = PeerFormat.encode(store);
  private final byte[] dataReplyBytes = PeerFormat.encode(dataReply);
  private final byte[] fetchBytes = PeerFormat.encode(fetch);

  private static Envelope with(PeerMessage message) {
    return new Envelope(new NodeId("n1"), 1_790_000_000_000L, 300_000, 2_000, message);
  }

  @Benchmark
  public byte[] encodeStore() {
    return PeerFormat.encode(store);
  }

  @Benchmark
  public Envelope decodeStore() {
    return PeerFormat.decode(storeBytes);
  }

  @Benchmark
  public byte[] encodeDataReply() {
    return PeerFormat.encode(dataReply);
  }

  @Benchmark
  public Envelope decodeDataReply() {
    return PeerFormat.decode(dataReplyBytes);
  }

  @Benchmark
  public byte[] encodeFetch() {
    return PeerFormat.encode(fetch);
  }

  @Benchmark
  public Envelope decodeFetch() {
    return PeerFormat.decode(fetchBytes);
  }
}
