package aitta.server.eventual.replica;

import static org.awaitility.Awaitility.await;

import aitta.VirtualTime;
import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.StorageSetup;
import aitta.server.persistence.state.TestStateSettings;
import aitta.server.support.clock.NodeClock;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.testkit.javadsl.EventSourcedBehaviorTestKit;
import org.jspecify.annotations.Nullable;

/**
 * An actor system for tests, with RocksDB in a directory and either the production journal or a
 * test journal.
 */
public final class TestSystem implements AutoCloseable {
  private static final StateSettings STATE =
      new StateSettings(1 << 20, 1 << 20, 2, 64, 4096, 0, true);

  private final StateStore store;
  private final ActorTestKit kit;
  private NodeClock clock = NodeClock.system(Duration.ofMinutes(1));
  private @Nullable VirtualTime time;
  private final AtomicLong readings = new AtomicLong();
  private final NodeClock countingClock =
      new NodeClock(
          System::currentTimeMillis,
          () -> 10_000 * readings.incrementAndGet(),
          Duration.ofMinutes(1));

  private TestSystem(Path dir, TestJournal journal, StateSettings state) {
    this(dir, journal, state, ConfigFactory.empty());
  }

  private TestSystem(Path dir, TestJournal journal, StateSettings state, Config overrides) {
    store = StateStore.open(dir.resolve("state"), state);
    StorageSetup storage = new StorageSetup(store);
    String plugin = journal == null ? JournalMonitor.PLUGIN_ID : TestJournal.PLUGIN;
    Config config =
        ConfigFactory.parseString(
                """
                pekko.loglevel = WARNING
                pekko.loggers = ["org.apache.pekko.event.slf4j.Slf4jLogger"]
                pekko.persistence.journal.plugin = "%s"
                aitta.journal.dir = "%s"
                aitta.journal.segment-size = 256KiB
                """
                    .formatted(plugin, dir.resolve("journal")))
            .withFallback(ConfigFactory.parseString(TestJournal.CONFIG))
            .withFallback(ConfigFactory.load());
    ActorSystemSetup setup =
        ActorSystemSetup.create(BootstrapSetup.create(overrides.withFallback(config)), storage);
    if (journal != null) {
      setup = setup.withSetup(journal);
    }
    kit = ActorTestKit.create(ActorSystem.create(Behaviors.empty(), "test", setup));
  }

  /** Opens an actor system with the production event journal. */
  public static TestSystem real(Path dir) {
    return new TestSystem(dir, null, STATE);
  }

  /**
   * Like {@link #real}, but with memtables so large that RocksDB writes files only when the test
   * flushes. This avoids compaction, which starts at four files.
   */
  public static TestSystem withLargeMemtables(Path dir) {
    return new TestSystem(dir, null, TestStateSettings.withMemtableBytes(STATE, 64 << 20));
  }

  /** Like {@link #real}, but the journal accepts events of several megabytes. */
  public static TestSystem withLargeSegments(Path dir) {
    return new TestSystem(
        dir, null, STATE, ConfigFactory.parseString("aitta.journal.segment-size = 4MiB"));
  }

  /** Like {@link #real}, but the journal's next periodic fsync is an hour away. */
  static TestSystem withPeriodicDurability(Path dir) {
    Config periodic =
        ConfigFactory.parseString(
            "aitta.journal { durability = periodic, periodic-interval = 1h }");
    return new TestSystem(dir, null, STATE, periodic);
  }

  /** Opens a system with the in-memory journal of Pekko's persistence test kit. */
  public static TestSystem withTestKitJournal(Path dir) {
    return new TestSystem(dir, null, STATE, EventSourcedBehaviorTestKit.config());
  }

  /**
   * Like {@link #with}, but timers and {@link #clock} advance only while the test waits in {@link
   * #awaitUntil} or {@link #get}.
   */
  public static TestSystem onVirtualTime(TestJournal journal, Path dir) {
    TestSystem system = new TestSystem(dir, journal, STATE, VirtualTime.config());
    system.time = VirtualTime.of(system.kit.system());
    system.clock = system.time.clock();
    return system;
  }

  public NodeClock clock() {
    return clock;
  }

  /**
   * Returns a clock on which no deadline expires and no flush stalls because the machine is slow.
   * Unless the system uses virtual time, the monotonic time advances by 10 microseconds per
   * reading, which is enough for a rate limiter to make progress.
   */
  public NodeClock pauseFreeClock() {
    return time == null ? countingClock : clock;
  }

  /** Waits for a condition, in virtual time if this system uses it. */
  public void awaitUntil(BooleanSupplier condition) {
    if (time == null) {
      await().until(condition::getAsBoolean);
    } else {
      time.advanceUntil(condition);
    }
  }

  /** Waits for a result, in virtual time if this system uses it. */
  public <T> T get(CompletableFuture<T> future) {
    return time == null ? future.join() : time.get(future);
  }

  public ActorTestKit kit() {
    return kit;
  }

  /** Opens a system with a journal that a test controls. */
  public static TestSystem with(TestJournal journal, Path dir) {
    return new TestSystem(dir, journal, STATE);
  }

  /**
   * Deletes the RocksDB state but keeps the journal, to simulate a crash before any flush. Call
   * this only while no actor system is running.
   */
  public static void loseUnflushedRows(Path dir) {
    delete(dir.resolve("state"));
  }

  /**
   * Deletes all data, as if the disk had been replaced. Call this only while no actor system is
   * running.
   */
  public static void loseAll(Path dir) {
    delete(dir.resolve("state"));
    delete(dir.resolve("journal"));
  }

  private static void delete(Path top) {
    try (Stream<Path> files = Files.walk(top)) {
      List<Path> inner = files.sorted(Comparator.reverseOrder()).toList();
      for (Path file : inner) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the monitor of this actor system's event journal. */
  public JournalMonitor journal() {
    return JournalMonitor.get(kit.system());
  }

  public StateStore store() {
    return store;
  }

  public <T> ActorRef<T> spawn(Behavior<T> behavior) {
    return kit.spawn(behavior, DispatcherSelector.fromConfig("aitta.storage-dispatcher"));
  }

  /** Stops an actor and waits until it has terminated. */
  public void stop(ActorRef<?> actor) {
    kit.stop(actor);
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
    store.close();
  }
}
