package aitta.server.eventual.replica;

import aitta.server.persistence.journal.JournalMonitor;
import aitta.server.persistence.state.StateSettings;
import aitta.server.persistence.state.StateStore;
import aitta.server.persistence.state.StorageSetup;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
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

/** Actor system with a real store in a directory, and the real journal or a test's own. */
public final class TestSystem implements AutoCloseable {
  private static final StateSettings STATE =
      new StateSettings(1 << 20, 1 << 20, 2, 64, 4096, 0, true);

  private final StateStore store;
  private final ActorTestKit kit;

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

  /** Opens a system with the journal that nodes use. */
  public static TestSystem real(Path dir) {
    return new TestSystem(dir, null, STATE);
  }

  /**
   * As {@link #real}, but some megabytes of rows make no file until a test flushes them. RocksDB
   * compacts from four files on.
   */
  public static TestSystem withLargeMemtables(Path dir) {
    return new TestSystem(dir, null, STATE.withMemtableBytes(64 << 20));
  }

  /** Opens a system with the in-memory journal of Pekko's persistence test kit. */
  public static TestSystem withTestKitJournal(Path dir) {
    return new TestSystem(dir, null, STATE, EventSourcedBehaviorTestKit.config());
  }

  public ActorTestKit kit() {
    return kit;
  }

  /** Opens a system with a journal that a test controls. */
  public static TestSystem with(TestJournal journal, Path dir) {
    return new TestSystem(dir, journal, STATE);
  }

  /**
   * Deletes rows that were not flushed, as a crash does; the journal still has them. To be called
   * while no system is open.
   */
  public static void loseUnflushedRows(Path dir) {
    delete(dir.resolve("state"));
  }

  /** Deletes all data, as if the disk was replaced. To be called while no system is open. */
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

  /** Returns the journal as a node sees it. */
  public JournalMonitor journal() {
    return JournalMonitor.get(kit.system());
  }

  public StateStore store() {
    return store;
  }

  public <T> ActorRef<T> spawn(Behavior<T> behavior) {
    return kit.spawn(behavior, DispatcherSelector.fromConfig("aitta.storage-dispatcher"));
  }

  /** Stops an actor and waits until it has ended. */
  public void stop(ActorRef<?> actor) {
    kit.stop(actor);
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
    store.close();
  }
}
