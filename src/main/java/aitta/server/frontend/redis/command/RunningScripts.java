package aitta.server.frontend.redis.command;

import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.request.SlowRequestException;
import aitta.server.frontend.redis.command.ScriptRunner.Host;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.protocol.RespWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Runs the Lua scripts of one request under a shared time limit. Other threads can abort the
 * scripts, for example for {@code SCRIPT KILL}. This class is thread-safe.
 */
public final class RunningScripts implements RequestExecutor.WorkerExecution {
  public static final String NOT_BUSY = "NOTBUSY No scripts in execution right now.";

  /** An upper bound on the size of an encoded {@code SCRIPT KILL} request. */
  private static final int MAX_KILL_BYTES = 256;

  private enum State {
    WAITING,
    READING,
    WRITING,
    KILLED,
    CANCELLED
  }

  private final ScriptRunner runner;
  private final Duration timeLimit;
  private final boolean isFinalAttempt;
  private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
  private long startNanos; // accessed only by the thread that runs the scripts

  /**
   * Creates the tracker for one attempt to run a request.
   *
   * @param timeLimit the time limit for all scripts of the request together
   * @param isFinalAttempt true if exceeding the limit is an error; false if the request is then
   *     retried with a longer limit
   */
  public RunningScripts(ScriptRunner runner, Duration timeLimit, boolean isFinalAttempt) {
    this.runner = runner;
    this.timeLimit = timeLimit;
    this.isFinalAttempt = isFinalAttempt;
  }

  /** Starts the clock for the time limit. */
  public RunningScripts begin() {
    startNanos = System.nanoTime();
    state.compareAndSet(State.WAITING, State.READING);
    return this;
  }

  public Reply run(byte[] text, List<byte[]> keys, List<byte[]> arguments, Host host) {
    check();
    return runner.run(text, keys, arguments, host, this::check);
  }

  /** Records that a script is about to write. From then on, {@code SCRIPT KILL} is refused. */
  public void write() {
    if (!state.compareAndSet(State.READING, State.WRITING)) {
      check();
    }
  }

  private void check() {
    State now = state.get();
    boolean isLate = System.nanoTime() - startNanos > timeLimit.toNanos();
    if (now == State.CANCELLED || isLate && !isFinalAttempt) {
      throw new SlowRequestException();
    }
    if (now == State.KILLED) {
      throw new RedisError("ERR Script killed by user with SCRIPT KILL; nothing was done");
    }
    if (isLate) {
      throw new RedisError(
          "ERR the script has run for more than " + timeLimit.toMillis() + " ms; nothing was done");
    }
  }

  public boolean isCancelled() {
    return state.get() == State.CANCELLED;
  }

  @Override
  public boolean hasBegun() {
    return state.get() != State.WAITING;
  }

  @Override
  public void stop() {
    state.set(State.CANCELLED);
  }

  /**
   * Handles a {@code SCRIPT KILL} that arrives while the scripts run. Returns null for any other
   * request.
   */
  @Override
  public Outcome respondTo(Request other) {
    if (!(other instanceof Request.RunCommands run)
        || run.waiter() != null
        || run.commands().length > MAX_KILL_BYTES
        || CommandRequest.decode(run.commands()).commands().stream()
            .noneMatch(RunningScripts::isKill)) {
      return null;
    }
    State now = state.updateAndGet(last -> last == State.WRITING ? last : State.KILLED);
    RespWriter out = new RespWriter();
    if (now == State.WRITING) {
      out.error(
          "UNKILLABLE Sorry the script already executed write commands against the dataset. It will"
              + " finish or time out after "
              + timeLimit.toSeconds()
              + " s at the latest.");
    } else {
      out.simple("OK");
    }
    return new Outcome.CommandsDone(out.takeAll());
  }

  public static boolean isKill(List<byte[]> command) {
    return command.size() == 2
        && Arguments.word(command.get(0)).equals("SCRIPT")
        && Arguments.word(command.get(1)).equals("KILL");
  }
}
