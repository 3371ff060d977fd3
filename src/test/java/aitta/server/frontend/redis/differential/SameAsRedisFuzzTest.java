package aitta.server.frontend.redis.differential;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.fuzz.FuzzTest;
import aitta.server.frontend.redis.RealRedis;
import aitta.server.frontend.redis.RespClient;
import aitta.server.frontend.redis.RunningRedis;
import aitta.server.frontend.redis.Transcript;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.differential.Comparison.Finding;
import aitta.server.support.security.Protection;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A differential test: sends random sequences of commands to Aitta and to a real Redis server, and
 * compares the replies and the data.
 *
 * <p>It runs a fixed set of seeds by default. The profile {@code fuzz} searches with new seeds, and
 * {@code -Daitta.seed} sets the first seed.
 */
@Tag("external")
class SameAsRedisFuzzTest {
  @RegisterExtension static final RunningRedis AITTA = new RunningRedis(Protection.NONE);
  @RegisterExtension static final RealRedis REDIS = new RealRedis();

  private static final int FIXED_SEEDS = 100;

  /** The commands that Redis 7.0 does not have. */
  private static final Set<String> NEWER = Set.of("DELEX", "DELIFEQ");

  private final Map<KnownDifference, Integer> known = new EnumMap<>(KnownDifference.class);

  @Test
  void fixedSeedsCoverEveryDataCommand() {
    Set<String> sent = new HashSet<>(NEWER);
    for (int seed = 0; seed < FIXED_SEEDS; seed++) {
      for (Step step : new RandomCommands(seed).sequence()) {
        step.commands().forEach(command -> sent.add(command.get(0)));
      }
    }
    assertThat(sent).containsAll(DataCommands.all().stream().map(DataCommand::name).toList());
  }

  @Test
  void savedFindingsHoldTheRepliesOfRedis() {
    try (RespClient redis = REDIS.connect()) {
      Transcript.check("findings", redis, "k");
    }
  }

  @Test
  void randomCommandsHaveTheSameEffectAsInRedis() throws IOException {
    Duration time = FuzzTest.searchTime();
    long first = Long.getLong("aitta.seed", time.isZero() ? 0 : new Random().nextLong());
    Instant start = Instant.now();
    Instant end = start.plus(time);
    Map<String, String> findings = new TreeMap<>(); // the first one for each command
    long commands = 0;
    for (long seed = first; seed - first < FIXED_SEEDS || Instant.now().isBefore(end); seed++) {
      List<Step> steps = new RandomCommands(seed).sequence();
      Finding finding = compare(steps);
      commands += steps.stream().mapToInt(step -> step.commands().size()).sum();
      if (finding != null && !findings.containsKey(finding.command())) {
        String shrunk = shrink(steps, finding).transcript();
        findings.put(finding.command(), "# -Daitta.seed=" + seed + "\n" + shrunk);
        System.out.println(findings.get(finding.command()));
      }
    }
    System.out.printf(
        "Compared %d commands in %d s, from seed %d. Known differences: %s%n",
        commands, Duration.between(start, Instant.now()).toSeconds(), first, known);
    assertThat(findings).withFailMessage(() -> String.join("\n", findings.values())).isEmpty();
  }

  private Finding compare(List<Step> steps) {
    try (RespClient aitta = AITTA.connect();
        RespClient redis = REDIS.connect()) {
      return new Comparison(aitta, redis, known).run(steps);
    }
  }

  /** Removes ever smaller runs of steps, as long as the same command still differs. */
  private Finding shrink(List<Step> all, Finding first) {
    List<Step> steps = all.subList(0, first.step() + 1);
    Finding smallest = first;
    for (int size = Integer.highestOneBit(steps.size()); size > 0; size /= 2) {
      for (int end = steps.size() - 1; end > 0; end = Math.min(end - size, steps.size() - 1)) {
        List<Step> fewer = new ArrayList<>(steps);
        fewer.subList(Math.max(0, end - size), end).clear();
        Finding finding = compare(fewer);
        if (finding != null && finding.command().equals(first.command())) {
          steps = fewer.subList(0, finding.step() + 1);
          smallest = finding;
        }
      }
    }
    return smallest;
  }
}
