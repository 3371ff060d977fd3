package aitta.bench;

import aitta.core.model.Key;
import aitta.core.version.ClientContext;
import aitta.core.version.ContextTokens;
import aitta.core.version.ContextTokens.InvalidContextException;
import aitta.testing.TestLimits;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures the encoding and decoding of causal context tokens. Every response about a key encodes a
 * token, and every write that carries a context decodes a token.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
@Fork(1)
@Warmup(iterations = 3, time = 1)
@Measurement(iterations = 5, time = 1)
public class ContextBenchmark {
  /** Number of writers in the context. */
  @Param({"1", "3", "20"})
  public int writers;

  private final ContextTokens tokens =
      new ContextTokens(List.of(new byte[32]), TestLimits.CONTEXT_CHARACTERS);
  private final Key key = Key.of("bucket", "some-key-of-usual-length");
  private ClientContext seen;
  private String token;

  @Setup
  public void make() {
    seen = BenchSiblings.one(writers, 1_000).seen();
    token = tokens.encode(key, seen);
  }

  @Benchmark
  public String encode() {
    return tokens.encode(key, seen);
  }

  @Benchmark
  public ClientContext decode() throws InvalidContextException {
    return tokens.decode(key, token);
  }
}
