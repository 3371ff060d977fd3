package aitta.cli.load;

import aitta.api.text.DurationText;
import aitta.testing.TestLimits;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Creates plans and values for tests of the load generator. */
@Command
final class TestPlans {
  @Mixin private LoadPlan plan;

  private TestPlans() {}

  /** Parses options that override those of a small test without a warm-up. */
  static LoadPlan of(Object url, String options, String... unsplit) {
    TestPlans command = new TestPlans();
    String usual =
        "--url %s --keys 50 --value-size 64 --connections 4 --warmup 0s --duration %ds --timeout %ds "
            .formatted(url, TestLimits.WAIT.toSeconds(), TestLimits.REQUEST.toSeconds());
    Stream<String> words = Stream.of((usual + options).split(" "));
    new CommandLine(command)
        .registerConverter(Duration.class, DurationText::parse)
        .setOverwrittenOptionsAllowed(true)
        .setCaseInsensitiveEnumValuesAllowed(true)
        .parseArgs(Stream.concat(words, Stream.of(unsplit)).toArray(String[]::new));
    return command.plan;
  }

  static byte[] value(int bytes, int key, int number) {
    ByteBuffer out = ByteBuffer.allocate(bytes);
    new TestValues(bytes).put(out, key, number);
    return out.array();
  }
}
