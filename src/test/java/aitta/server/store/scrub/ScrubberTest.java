package aitta.server.store.scrub;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.Alert;
import aitta.core.model.NodeId;
import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.store.scrub.Scrubber.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubberTest implements Scrubber.Target {
  private static final Duration WEEK = Duration.ofDays(7);

  @TempDir Path home;
  private final Map<String, Outcome> files =
      new TreeMap<>(Map.of("a", Outcome.INTACT, "b", Outcome.INTACT, "c", Outcome.INTACT));
  private final List<String> incomplete = new ArrayList<>();
  private String verified = "";
  private long now = 100 * WEEK.toMillis();
  private DataDirectory directory;
  private Scrubber scrubber;

  @BeforeEach
  void open() throws IOException {
    directory = DataDirectory.open(home, new NodeId("n1"), "test");
    restart();
  }

  @AfterEach
  void close() throws IOException {
    directory.close();
  }

  @Test
  void passKeepsToItsRateResumesAfterARestartAndRepeatsWeekly() {
    assertThat(steps(2)).isEqualTo("a");
    assertThat(steps(2)).isEqualTo("b");
    restart();
    assertThat(scrubber.report().lastPass()).isNull();
    assertThat(steps(50)).isEqualTo("c");
    restart();
    assertThat(scrubber.completedMillis()).isEqualTo(now);
    now += WEEK.toMillis() - 1;
    assertThat(steps(50)).isEmpty();
    now++;
    assertThat(steps(2)).as("idle time earns no credit").isEqualTo("a");
  }

  @Test
  void requestsDuringAPassAddOneWholePass() {
    for (int i = 0; i < 3; i++) {
      scrubber.request();
      assertThat(scrubber.report().running()).isTrue();
      steps(1);
    }
    assertThat(steps(50)).isEqualTo("cabc");
    assertThat(scrubber.report().running()).isFalse();
  }

  @Test
  void findingsLastUntilTheNextPassAndDamageUntilItIsRepaired() {
    files.putAll(Map.of("a", Outcome.REPAIRED, "b", Outcome.ISOLATED, "c", Outcome.DAMAGED));
    incomplete.add("table");
    steps(50);
    restart();
    assertThat(scrubber.report().found()).containsExactly("a", "b", "c");
    assertThat(scrubber.report().unreadable()).containsExactly("c", "table");
    assertThat(alerts()).containsExactly("unreadable", "scrub-findings");
    files.remove("c");
    files.put("a", Outcome.INTACT);
    incomplete.clear();
    steps(1);
    assertThat(alerts()).containsExactly("scrub-findings");
    scrubber.request();
    assertThat(steps(50)).isEqualTo("ab");
    assertThat(alerts()).isEmpty();
  }

  @Test
  void fileThatCannotBeVerifiedRaisesAWarningAndBlocksNoOther() {
    files.put("b", null);
    assertThat(steps(50)).isEqualTo("ac");
    assertThat(scrubber.report().found()).containsExactly("b");
    assertThat(alerts()).containsExactly("scrub-findings");

    now += 2 * WEEK.toMillis() + 1;
    assertThat(alerts()).contains("scrub-overdue");
    files.put("b", Outcome.INTACT);
    assertThat(steps(50)).isEqualTo("abc");
    assertThat(alerts()).isEmpty();
  }

  private void restart() {
    scrubber = new Scrubber(directory, this, WEEK, 100, () -> now);
  }

  private Stream<String> alerts() {
    return scrubber.alerts().stream().map(Alert::kind);
  }

  private String steps(int count) {
    verified = "";
    for (int i = 0; i < count; i++) {
      scrubber.step();
    }
    return verified;
  }

  @Override
  public NavigableSet<String> files() {
    return new TreeSet<>(files.keySet());
  }

  @Override
  public long bytes(String file) {
    return 200;
  }

  @Override
  public Outcome scrub(String file) throws IOException {
    if (files.get(file) == null) {
      throw new IOException("too many open files");
    }
    verified += file;
    return files.get(file);
  }

  @Override
  public List<String> incompleteTables() {
    return incomplete;
  }
}
