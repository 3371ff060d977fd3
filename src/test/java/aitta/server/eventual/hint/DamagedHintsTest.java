package aitta.server.eventual.hint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.eventual.replica.TestSystem;
import aitta.server.eventual.replica.Writes;
import aitta.server.persistence.state.StateRescue;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StoreDamage;
import aitta.server.persistence.state.table.Holes;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests hint delivery from a table with a corrupt RocksDB block. */
@Tag("extended")
class DamagedHintsTest {
  private static final NodeId A = new NodeId("a");
  private static final NodeId B = new NodeId("b");
  private static final int HINTS = 400;
  // The polling interval while hints are being delivered.
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  private static final List<Siblings> SETS =
      IntStream.range(0, HINTS).mapToObj(DamagedHintsTest::madeOf).toList();
  @TempDir Path dir;
  private final FakeTargets targets = new FakeTargets();

  @Test
  void hintsOutsideTheDamagedBlockAreDelivered() throws IOException {
    try (TestSystem system = TestSystem.withLargeMemtables(dir)) {
      HintsUnderTest hints = HintsUnderTest.ready(system, targets);
      // Use small batches, because this journal accepts only small events.
      for (int i = 0; i < HINTS; i += 20) {
        List<CompletableFuture<PeerMessage.PeerResponse>> kept = new ArrayList<>();
        for (int j = i; j < i + 20; j++) {
          kept.add(hints.store(key(j), set(j), A, B));
        }
        assertThat(kept.stream().map(HintsUnderTest::get))
            .allMatch(EventualMessage.HintStored.class::isInstance);
        if (i == 0) {
          // RocksDB rewrites its oldest file, so make sure that the file to be corrupted is a later
          // one.
          system.store().flush();
        }
      }
      system.store().flush();
    }
    corruptLargestFile();
    StateRescue.open(
            dir.resolve("state"), StateSettings.defaults(), Optional.of(Set.of()), () -> {})
        .close();
    try (TestSystem system = TestSystem.withLargeMemtables(dir)) {
      HintsUnderTest hints = HintsUnderTest.ready(system, targets);
      targets.reach(A);
      targets.reach(B);
      await()
          .pollInterval(POLL_INTERVAL)
          .until(() -> delivered() > HINTS && hints.statistics.damagedPlaces() > 0);
      await()
          .pollInterval(POLL_INTERVAL)
          .until(() -> {
            int sent = targets.sent();
            return delivered() > 3 * HINTS / 2 && sent == targets.sent();
          });
      assertThat(delivered()).isLessThan(2 * HINTS);
      Key fresh = Key.of("z-bucket", "fresh");
      assertThat(HintsUnderTest.get(hints.store(fresh, set(0), A)))
          .isInstanceOf(EventualMessage.HintStored.class);
      await().until(() -> targets.siblings(A, fresh).equals(set(0)));
    }
  }

  @Test
  void runningStoreGivesUpOnlyTheHintsInAHole() {
    try (TestSystem system = TestSystem.withLargeMemtables(dir)) {
      HintsUnderTest hints = HintsUnderTest.ready(system, targets);
      HintsUnderTest.get(hints.store(key(0), set(0), A, B));
      StoreDamage.destroy(
          system.store(), HintStore.TABLE, Holes.Span.of(new HintId(A, key(0)).row()));
      await().until(() -> hints.statistics.counts().getOrDefault(A, 0L) == 0);
      assertThat(system.store().holes()).isEmpty();
      targets.reach(B);
      await().until(() -> targets.siblings(B, key(0)).equals(set(0)));
    }
  }

  private int delivered() {
    int count = 0;
    for (int i = 0; i < HINTS; i++) {
      count += targets.siblings(A, key(i)).equals(set(i)) ? 1 : 0;
      count += targets.siblings(B, key(i)).equals(set(i)) ? 1 : 0;
    }
    return count;
  }

  private void corruptLargestFile() throws IOException {
    try (Stream<Path> files = Files.walk(dir.resolve("state"))) {
      Path largest =
          files
              .filter(file -> file.toString().endsWith(".sst"))
              .max(Comparator.comparingLong(file -> file.toFile().length()))
              .orElseThrow();
      try (RandomAccessFile file = new RandomAccessFile(largest.toFile(), "rw")) {
        long at = file.length() / 3;
        file.seek(at);
        int was = file.read();
        file.seek(at);
        file.write(was ^ 0x55);
      }
    }
  }

  private static Key key(int index) {
    return Key.of("bucket", "key-%03d".formatted(index));
  }

  private static Siblings set(int index) {
    return SETS.get(index);
  }

  private static Siblings madeOf(int index) {
    byte[] random = new byte[200];
    new Random(index).nextBytes(random);
    return Writes.set(1L << 20, index + 1, HexFormat.of().formatHex(random));
  }
}
