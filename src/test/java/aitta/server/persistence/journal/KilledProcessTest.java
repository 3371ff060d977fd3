package aitta.server.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.testing.TestLimits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kills a child process during its writes, several times, and checks what the journal replays. */
@Tag("extended")
class KilledProcessTest {
  private static final int ROUNDS = 3;
  private static final int ACKNOWLEDGED_BEFORE_KILL = 1000;

  @TempDir Path dir;
  private final Map<String, Long> written = new HashMap<>();
  private final Map<String, Long> deleted = new HashMap<>();

  @Test
  void eventsAcknowledgedByAKilledProcessAreReplayed() throws IOException, InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      runAndKill();
      try (OpenJournal journal = OpenJournal.in(dir)) {
        assertThat(journal.store.damages()).isEmpty();
        written.forEach((id, seqNr) -> check(journal, id, seqNr));
      }
    }
    assertThat(written).hasSize(KilledWriter.IDS);
  }

  private void check(OpenJournal journal, String id, long acknowledged) {
    long highest = journal.store.highest(id);
    assertThat(highest).as(id).isGreaterThanOrEqualTo(acknowledged);
    List<String> events = journal.replay(id);
    long next = highest - events.size() + 1;
    // A deletion may have been committed without being acknowledged.
    assertThat(next - 1).as(id).isGreaterThanOrEqualTo(deleted.getOrDefault(id, 0L));
    for (String event : events) {
      assertThat(event).isEqualTo(next + "=" + KilledWriter.text(id, next));
      next++;
    }
  }

  private void runAndKill() throws IOException, InterruptedException {
    Process child =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                KilledWriter.class.getName(),
                dir.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(child.getInputStream(), StandardCharsets.US_ASCII))) {
      for (int i = 0; i < ACKNOWLEDGED_BEFORE_KILL; i++) {
        note(lines.readLine());
      }
      // Kill the child through its handle, which unlike Process.destroyForcibly leaves the output
      // pipe open. Then record the remaining output, except for a truncated last line.
      child.toHandle().destroyForcibly();
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (line.endsWith(".")) {
          note(line);
        }
      }
    } finally {
      child.destroyForcibly();
      assertThat(child.waitFor(TestLimits.WAIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
    }
  }

  /**
   * Records a line of the child's output: {@code w <id> <number> .} for a write, or {@code d <id>
   * <number> .} for a deletion.
   */
  private void note(String line) {
    String[] words = line.split(" ");
    (words[0].equals("w") ? written : deleted).merge(words[1], Long.valueOf(words[2]), Math::max);
  }
}
