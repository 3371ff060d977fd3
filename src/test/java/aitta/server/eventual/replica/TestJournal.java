package aitta.server.eventual.replica;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.dispatch.Futures;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.japi.AsyncWriteJournal;
import scala.concurrent.Future;
import scala.concurrent.Promise;
import scala.jdk.javaapi.CollectionConverters;

/**
 * An in-memory event journal that a test can stall or make fail. Its events survive a restart of
 * the actor system. To use it, add it to the system's setup and select {@link #PLUGIN} as the
 * journal plugin.
 */
public final class TestJournal extends Setup {
  /** The id of the journal plugin that {@link #CONFIG} defines. */
  public static final String PLUGIN = "test-journal";

  public static final String CONFIG =
      PLUGIN
          + " { class = \""
          + Plugin.class.getName()
          + "\", plugin-dispatcher = \"pekko.actor.default-dispatcher\","
          + " replay-filter.mode = off }";

  /** Determines whether an event is stored although its write is reported as failed. */
  public enum FailureMode {
    /** The event is lost. */
    BEFORE_WRITING,
    /** The event is in the journal. */
    AFTER_WRITING
  }

  private final Map<String, List<PersistentRepr>> events = new HashMap<>();
  private final Queue<Runnable> held = new ArrayDeque<>();
  private boolean holding;
  private long pauseAfter = Long.MAX_VALUE;
  private Runnable rest = () -> {}; // Delivers the remaining events of a paused replay.
  private FailureMode next;

  /** Blocks all journal writes and replays until {@link #release} is called. */
  public synchronized void hold() {
    holding = true;
  }

  public synchronized void release() {
    holding = false;
    while (!held.isEmpty()) {
      held.remove().run();
    }
  }

  /** Returns the number of journal writes and replays that are blocked. */
  public synchronized int held() {
    return held.size();
  }

  /** Makes the next write fail. */
  public synchronized void failNext(FailureMode how) {
    next = how;
  }

  /** Makes the next replay pause after this event, until another recovery begins. */
  public synchronized void pauseReplayAfter(long seqNr) {
    pauseAfter = seqNr;
  }

  private synchronized Future<Void> replay(
      List<PersistentRepr> wanted, Consumer<PersistentRepr> replay) {
    Promise<Void> promise = Futures.promise();
    long pause = pauseAfter;
    pauseAfter = Long.MAX_VALUE;
    wanted.stream().filter(event -> event.sequenceNr() <= pause).forEach(replay);
    Runnable end =
        () -> {
          wanted.stream().filter(event -> event.sequenceNr() > pause).forEach(replay);
          promise.success(null);
        };
    if (pause == Long.MAX_VALUE) {
      end.run();
    } else {
      rest = end;
    }
    return promise.future();
  }

  /** Returns all events of a type that have been written so far, for all persistence ids. */
  public synchronized <E> List<E> events(Class<E> type) {
    return events.values().stream()
        .flatMap(List::stream)
        .map(PersistentRepr::payload)
        .filter(type::isInstance)
        .map(type::cast)
        .toList();
  }

  /**
   * Deletes an event, as if its journal segment had been lost. Call this only while no actor system
   * is running.
   */
  public synchronized void lose(String id, long seqNr) {
    events.get(id).removeIf(event -> event.sequenceNr() == seqNr);
  }

  private synchronized Future<Iterable<Optional<Exception>>> write(Iterable<AtomicWrite> messages) {
    Promise<Iterable<Optional<Exception>>> promise = Futures.promise();
    runOrHold(() -> write(messages, promise));
    return promise.future();
  }

  private synchronized Future<Long> highestSequenceNr(String id) {
    rest.run();
    rest = () -> {};
    Promise<Long> promise = Futures.promise();
    runOrHold(() -> promise.success(highest(id)));
    return promise.future();
  }

  private void runOrHold(Runnable work) {
    if (holding) {
      held.add(work);
    } else {
      work.run();
    }
  }

  private void write(
      Iterable<AtomicWrite> messages, Promise<Iterable<Optional<Exception>>> promise) {
    FailureMode how = next;
    next = null;
    if (how != FailureMode.BEFORE_WRITING) {
      messages.forEach(message ->
          CollectionConverters.asJava(message.payload())
              .forEach(event ->
                  events
                      .computeIfAbsent(event.persistenceId(), id -> new ArrayList<>())
                      .add(event)));
    }
    if (how == null) {
      List<Optional<Exception>> written =
          StreamSupport.stream(messages.spliterator(), false)
              .map(message -> Optional.<Exception>empty())
              .toList();
      promise.success(written);
    } else {
      promise.failure(new IllegalStateException("simulated failure of a journal write"));
    }
  }

  private synchronized long highest(String id) {
    return read(id).stream().mapToLong(PersistentRepr::sequenceNr).max().orElse(0);
  }

  private synchronized List<PersistentRepr> read(String id) {
    return List.copyOf(events.getOrDefault(id, List.of()));
  }

  /**
   * The journal plugin that Pekko instantiates. It delegates to the {@link TestJournal} in the
   * system's setup.
   */
  public static final class Plugin extends AsyncWriteJournal {
    private final TestJournal journal =
        context().system().settings().setup().get(TestJournal.class).orElseThrow();

    @Override
    public Future<Iterable<Optional<Exception>>> doAsyncWriteMessages(
        Iterable<AtomicWrite> messages) {
      return journal.write(messages);
    }

    @Override
    public Future<Void> doAsyncDeleteMessagesTo(String id, long toSequenceNr) {
      return Futures.successful(null);
    }

    @Override
    public Future<Void> doAsyncReplayMessages(
        String id, long from, long to, long max, Consumer<PersistentRepr> replay) {
      return journal.replay(
          journal.read(id).stream()
              .filter(event -> event.sequenceNr() >= from && event.sequenceNr() <= to)
              .limit(max)
              .toList(),
          replay);
    }

    @Override
    public Future<Long> doAsyncReadHighestSequenceNr(String id, long from) {
      return journal.highestSequenceNr(id);
    }
  }
}
