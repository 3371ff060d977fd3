package aitta.server.persistence.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.server.persistence.journal.index.JournalExpectation;
import aitta.server.persistence.journal.segment.JournalFiles;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the journal with event-sourced actors, through Pekko Persistence. */
class JournalPluginTest {
  @TempDir Path dir;
  private ActorSystem system;

  /** An actor that remembers the last text and the total length of all texts. */
  static final class Tape extends EventSourcedBehavior<Tape.Command, String, Tape.State> {
    sealed interface Command {}

    record Append(String text, ActorRef<State> replyTo) implements Command {}

    record Ask(ActorRef<State> replyTo) implements Command {}

    record State(long length, String last) {}

    private final Runnable onEvent;

    private Tape(String id, Runnable onEvent) {
      super(PersistenceId.ofUniqueId(id));
      this.onEvent = onEvent;
    }

    static Behavior<Command> create(String id) {
      return Behaviors.setup(context -> new Tape(id, () -> {}));
    }

    @Override
    public State emptyState() {
      return new State(0, "");
    }

    @Override
    public CommandHandler<Command, String, State> commandHandler() {
      return newCommandHandlerBuilder()
          .forAnyState()
          .onCommand(
              Append.class,
              append -> Effect().persist(append.text()).thenReply(append.replyTo(), s -> s))
          .onCommand(Ask.class, (state, ask) -> Effect().reply(ask.replyTo(), state))
          .build();
    }

    @Override
    public EventHandler<State, String> eventHandler() {
      return newEventHandlerBuilder()
          .forAnyState()
          .onAnyEvent((state, text) -> {
            onEvent.run();
            return new State(state.length() + text.length(), text);
          });
    }
  }

  @AfterEach
  void stop() {
    if (system != null) {
      TestKit.shutdownActorSystem(system);
    }
  }

  @Test
  void anActorRecoversInANewActorSystemOnTheSameDirectory() {
    start(ConfigFactory.empty());
    ActorRef<Tape.Command> tape = spawn("tape");
    append(tape, "one ");
    append(tape, "two");
    stop();
    start(ConfigFactory.empty());
    assertThat(ask(spawn("tape"))).isEqualTo(new Tape.State(7, "two"));
    assertThat(JournalMonitor.get(system).statistics()).isPresent();
  }

  @Test
  void concurrentWritesFromManyActorsAreBatchedIntoGroupCommits() {
    start(ConfigFactory.empty());
    TestProbe<Tape.State> probe = probe();
    for (int i = 0; i < 50; i++) {
      ActorRef<Tape.Command> tape = spawn("tape-" + i);
      for (int k = 0; k < 20; k++) {
        tape.tell(new Tape.Append("x", probe.getRef()));
      }
    }
    for (int i = 0; i < 1000; i++) {
      probe.receiveMessage();
    }
    JournalStatistics statistics = JournalMonitor.get(system).statistics().orElseThrow();
    assertThat(statistics.records()).isEqualTo(1000);
    assertThat(statistics.groups()).isLessThan(1000);
    assertThat(statistics.fsyncs().count()).isGreaterThanOrEqualTo(statistics.groups());
    assertThat(JournalMonitor.get(system).bytesInUse()).isPositive();
  }

  @Test
  void replayDeliversAllEventsEvenIfTheyExceedTheFlowControlWindow() {
    start(ConfigFactory.parseString("aitta.journal.segment-size = 2MiB"));
    ActorRef<Tape.Command> tape = spawn("tape");
    String text = "x".repeat(20_000);
    for (int i = 0; i < 200; i++) {
      append(tape, text);
    }
    stop();
    start(
        ConfigFactory.parseString("aitta.journal { segment-size = 2MiB, replay-window = 50KiB }"));
    assertThat(ask(spawn("tape"))).isEqualTo(new Tape.State(4_000_000, text));
  }

  /**
   * This also checks that the journal identifies the recovering actor correctly, from the sender of
   * the recovery request.
   */
  @Test
  void aReplayPausesWhileTheRecoveringActorIsBusy() {
    start(ConfigFactory.empty());
    ActorRef<Tape.Command> tape = spawn("tape");
    for (int i = 0; i < 3; i++) {
      append(tape, "x".repeat(1000));
    }
    stop();
    start(
        ConfigFactory.parseString(
            """
            aitta.journal { replay-window = 1KiB, replay-filter.mode = off }
            """));
    CompletableFuture<Void> resume = new CompletableFuture<>();
    try {
      tape =
          Adapter.spawnAnonymous(
              system, Behaviors.setup(context -> new Tape("tape", resume::join)));
      await().during(Duration.ofMillis(200)).until(JournalPluginTest::isReplayPaused);
    } finally {
      resume.complete(null);
    }
    assertThat(ask(tape).length()).isEqualTo(3000);
  }

  private static boolean isReplayPaused() {
    return Thread.getAllStackTraces().values().stream()
        .flatMap(Arrays::stream)
        .anyMatch(frame -> frame.getClassName().equals(ReplayThrottle.class.getName()));
  }

  @Test
  void secondActorSystemFailsBecauseDirectoryIsInUse() {
    start(ConfigFactory.empty());
    append(spawn("tape"), "one");
    ActorSystem first = system;
    try {
      start(ConfigFactory.empty());
      ActorRef<Tape.Command> refused = spawn("tape");
      probe().expectTerminated(refused);
      assertThat(JournalMonitor.get(system).failure())
          .get()
          .extracting(Throwable::getMessage)
          .asString()
          .contains(dir + " is in use");
      assertThat(JournalMonitor.get(system).statistics()).isEmpty();
    } finally {
      TestKit.shutdownActorSystem(first);
    }
  }

  @Test
  void actorCanStartOnlyAfterItsCorruptEventsAreDiscarded() throws IOException {
    start(ConfigFactory.empty());
    append(spawn("good"), "fine");
    append(spawn("bad"), "the damaged one");
    stop();
    JournalDamageTest.flip(new JournalFiles(dir).segment(1), "the damaged one");
    start(ConfigFactory.empty());
    assertThat(ask(spawn("good")).last()).isEqualTo("fine");
    probe().expectTerminated(spawn("bad"));
    assertThat(JournalMonitor.get(system).isTailLost()).isFalse();
    CompletionStage<?> discarded = JournalMonitor.get(system).discard("bad");
    await().until(() -> discarded.toCompletableFuture().isDone());
    ActorRef<Tape.Command> rebuilt = spawn("bad");
    assertThat(ask(rebuilt)).isEqualTo(new Tape.State(0, ""));
    append(rebuilt, "fresh");
  }

  /**
   * If the journal served actors after losing events, a Raft replica could forget its last vote and
   * vote twice in one term.
   */
  @Test
  void journalThatLostItsNewestEventsIgnoresRequestsUntilReopened() {
    start(ConfigFactory.empty());
    append(spawn("tape"), "kept");
    stop();
    system =
        Journals.system(dir, ConfigFactory.empty(), new JournalExpectation(Map.of("x", 1L), false));
    TestProbe<Tape.State> probe = probe();
    spawn("tape").tell(new Tape.Append("too early", probe.getRef()));
    await().until(JournalMonitor.get(system)::isTailLost);
    probe.expectNoMessage(Duration.ofSeconds(1));
    stop();
    start(ConfigFactory.empty());
    assertThat(ask(spawn("tape")).last()).isEqualTo("kept");
  }

  private void start(Config more) {
    system = Journals.system(dir, more);
  }

  private TestProbe<Tape.State> probe() {
    return TestProbe.create(Adapter.toTyped(system));
  }

  private ActorRef<Tape.Command> spawn(String id) {
    return Adapter.spawnAnonymous(system, Tape.create(id));
  }

  private Tape.State append(ActorRef<Tape.Command> tape, String text) {
    TestProbe<Tape.State> probe = probe();
    tape.tell(new Tape.Append(text, probe.getRef()));
    return probe.receiveMessage();
  }

  private Tape.State ask(ActorRef<Tape.Command> tape) {
    TestProbe<Tape.State> probe = probe();
    tape.tell(new Tape.Ask(probe.getRef()));
    return probe.receiveMessage();
  }
}
