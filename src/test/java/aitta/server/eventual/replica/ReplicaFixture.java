package aitta.server.eventual.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.cluster.peer.message.PeerMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/**
 * A base class that starts one replica actor on RocksDB for each test, and offers methods to
 * restart it.
 */
public abstract class ReplicaFixture {
  @TempDir public Path dir;
  public TestSystem system;
  public ReplicaUnderTest replica;

  /** Opens the actor system. A test class overrides this to use a journal that it controls. */
  TestSystem openSystem() {
    return TestSystem.real(dir);
  }

  /** Starts the replica with which each test begins, by default a caught-up one. */
  ReplicaUnderTest firstReplica() {
    return ReplicaUnderTest.ready(system);
  }

  @BeforeEach
  final void startReplica() {
    system = openSystem();
    replica = firstReplica();
  }

  @AfterEach
  final void closeSystem() {
    system.close();
  }

  /** Restarts the actor system on the same data. The caller starts the next replica. */
  public final void reopen() {
    system.close();
    system = openSystem();
  }

  /** Restarts the actor system on an empty disk. The caller starts the next replica. */
  final void reopenEmpty() {
    system.close();
    TestSystem.loseAll(dir);
    system = openSystem();
  }

  /** Restarts the replica and confirms that it has lost no writes, as the other owners would. */
  public final void restart() {
    reopen();
    replica = ReplicaUnderTest.ready(system);
  }

  /**
   * Restarts the replica without confirming that it has lost no writes, so that it does not count
   * as caught up.
   */
  public final void restartUnverified() {
    reopen();
    replica = ReplicaUnderTest.starting(system);
    replica.awaitReady();
  }

  /** Restarts the replica on an empty disk, so that it has to catch up. */
  public final void loseDisk() {
    reopenEmpty();
    replica = ReplicaUnderTest.lost(system);
  }

  /** Corrupts the events of the closed journal that contain a lower-case text. */
  public final void corruptEventsWith(String text) throws IOException {
    try (Stream<Path> files = Files.list(dir.resolve("journal"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
        Files.writeString(
            file, bytes.replace(text, text.toUpperCase(Locale.ROOT)), StandardCharsets.ISO_8859_1);
      }
    }
  }

  public static void requireRefused(PeerMessage.PeerResponse reply, PeerMessage.Reason reason) {
    assertThat(reply)
        .isInstanceOfSatisfying(
            PeerMessage.Refused.class, refused -> assertThat(refused.reason()).isEqualTo(reason));
  }
}
