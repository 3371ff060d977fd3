package aitta.simulation.runtime;

import aitta.server.persistence.state.StorageSetup;
import aitta.server.persistence.state.table.RowStore;
import aitta.simulation.disk.JournalWrites;
import aitta.simulation.disk.OpenDisk;
import aitta.simulation.disk.SimulatedJournal;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.lang.reflect.Field;
import java.util.function.Consumer;
import org.apache.pekko.actor.Actor;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.setup.Setup;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.Persistence;

/**
 * An actor system with simulated threads, timers and journal, which hosts one node in each run.
 * Machines are reused between runs, since creating an actor system takes longer than a whole run.
 */
public final class Machine {
  static final String TIMELINE = "aitta.simulation.timeline";
  static final String NAME = "aitta.simulation.node";

  /** Makes the machine available to plugins that Pekko instantiates, such as the journal. */
  public static final class MachineSetup extends Setup {
    private final Machine machine;

    private MachineSetup(Machine machine) {
      this.machine = machine;
    }

    public Machine machine() {
      return machine;
    }
  }

  /** A task that the guardian actor runs with its own context. */
  public record GuardianTask(Consumer<ActorContext<GuardianTask>> what) {}

  private final String name;
  private final Timeline timeline;
  private final NodeExecutor lane;
  private final ActorSystem<GuardianTask> system;
  private OpenDisk open;
  private JournalWrites writes;

  Machine(String name, Timeline timeline) {
    this.name = name;
    this.timeline = timeline;
    this.lane = timeline.lane(name);
    ActorSystemSetup setup =
        ActorSystemSetup.create(
            BootstrapSetup.create(config()), new StorageSetup(this::store), new MachineSetup(this));
    system = timeline.whileDraining(() -> ActorSystem.create(guardian(), name, setup));
  }

  private Config config() {
    return ConfigFactory.parseString(
            """
            %s = %d
            %s = "%s"
            pekko {
              loglevel = OFF
              stdout-loglevel = OFF
              loggers = []
              log-dead-letters = off
              jvm-shutdown-hooks = off
              coordinated-shutdown.run-by-jvm-shutdown-hook = off
              # These limits use real time. All others use simulated time and keep their production values.
              logger-startup-timeout = 10m
              actor.creation-timeout = 10m
              stream.materializer.creation-timeout = 10m
              scheduler.implementation = "%s"
              actor {
                provider = local
                default-dispatcher { executor = "%s", throughput = 5 }
                default-blocking-io-dispatcher.executor = "%s"
                internal-dispatcher = "pekko.actor.default-dispatcher"
              }
              persistence.journal.plugin = "simulated-journal"
            }
            # Pekko measures this deadline in real time, so a pause would change the order of messages.
            aitta.storage-dispatcher { executor = "%s", throughput-deadline-time = 0 }
            simulated-journal {
              class = "%s"
              plugin-dispatcher = "pekko.actor.default-dispatcher"
              circuit-breaker { max-failures = 2147483647, call-timeout = 1000s, reset-timeout = 1s }
              replay-filter.mode = off
              write-response-global-order = off
            }
            """
                .formatted(
                    TIMELINE,
                    timeline.id(),
                    NAME,
                    name,
                    TimelineScheduler.class.getName(),
                    TimelineDispatching.class.getName(),
                    TimelineDispatching.class.getName(),
                    TimelineDispatching.class.getName(),
                    SimulatedJournal.class.getName()))
        .withFallback(ConfigFactory.defaultReference());
  }

  private static Behavior<GuardianTask> guardian() {
    return Behaviors.setup(context ->
        Behaviors.receive(GuardianTask.class)
            .onMessage(
                GuardianTask.class,
                order -> {
                  order.what().accept(context);
                  return Behaviors.same();
                })
            .build());
  }

  String name() {
    return name;
  }

  public NodeExecutor lane() {
    return lane;
  }

  /** Runs a task in the guardian actor, and returns after the task has run. */
  public void runInGuardian(Consumer<ActorContext<GuardianTask>> what) {
    system.tell(new GuardianTask(what));
    timeline.drain();
  }

  /** Sets the disk and journal of a process that is starting on this machine. */
  public void open(OpenDisk disk, JournalWrites journal) {
    open = disk;
    writes = journal;
  }

  private RowStore store() {
    return open;
  }

  /** Returns the journal of the running process, or null if the node is down. */
  public JournalWrites writes() {
    return writes;
  }

  /**
   * Releases all recovery permits, with which Pekko Persistence limits concurrent journal replays,
   * as a real process restart would.
   *
   * @return the number of permits that were in use
   */
  public int resetPermits() {
    var permitter = (ActorRefWithCell) Persistence.get(system).recoveryPermitter();
    Actor actor = permitter.underlying() instanceof ActorCell cell ? cell.actor() : null;
    if (actor == null) {
      return 0; // no actor has recovered yet
    }
    try {
      Field field =
          actor
              .getClass()
              .getDeclaredField(actor.getClass().getName().replace('.', '$') + "$$usedPermits");
      field.setAccessible(true);
      int used = field.getInt(actor);
      field.setInt(actor, 0);
      return used;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "Pekko's RecoveryPermitter no longer has the field usedPermits; update resetPermits()",
          e);
    }
  }

  void terminate() {
    system.terminate();
    timeline.drain();
  }
}
