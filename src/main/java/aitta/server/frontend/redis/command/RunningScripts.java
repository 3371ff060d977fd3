package aitta.server.frontend.redis.command;

import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.request.TakesLongException;
import aitta.server.frontend.redis.command.ScriptRunner.Host;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.protocol.RespWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Scripts of one request, with the time that they have together. Others may stop them. Safe for use
 * by many threads.
 */
public final class RunningScripts implements RequestExecutor.Aside {
  public static final String NOT_BUSY = "NOTBUSY No scripts in execution right now.";

  /** Size of an encoded {@code SCRIPT KILL}, at most. */
  private static final int MAX_KILL_BYTES = 256;

  private enum State {
    WAITING,
    READING,
    WRITING,
    KILLED,
    UNWANTED
  }

  private final ScriptRunner runner;
  private final Duration longest;
  private final boolean isLast;
  private final AtomicReference<State> state = new AtomicReference<>(State.WAITING);
  private long begunNanos; // of the thread that runs them

  /**
   * @param longest time for all of them
   * @param isLast whether it is an error if they take longer; else the request runs again
   */
  public RunningScripts(ScriptRunner runner, Duration longest, boolean isLast) {
    this.runner = runner;
    this.longest = longest;
    this.isLast = isLast;
  }

  /** Begins to count the time. */
  public RunningScripts begin() {
    begunNanos = System.nanoTime();
    state.compareAndSet(State.WAITING, State.READING);
    return this;
  }

  public Reply run(byte[] text, List<byte[]> keys, List<byte[]> arguments, Host host) {
    check();
    return runner.run(text, keys, arguments, host, this::check);
  }

  /** Notes that something is about to change: from now on a client can't stop them. */
  public void write() {
    if (!state.compareAndSet(State.READING, State.WRITING)) {
      check();
    }
  }

  private void check() {
    State now = state.get();
    boolean isLate = System.nanoTime() - begunNanos > longest.toNanos();
    if (now == State.UNWANTED || isLate && !isLast) {
      throw new TakesLongException();
    }
    if (now == State.KILLED) {
      throw new RedisError("ERR Script killed by user with SCRIPT KILL; nothing was done");
    }
    if (isLate) {
      throw new RedisError(
          "ERR the script has run for more than " + longest.toMillis() + " ms; nothing was done");
    }
  }

  public boolean isUnwanted() {
    return state.get() == State.UNWANTED;
  }

  @Override
  public boolean hasBegun() {
    return state.get() != State.WAITING;
  }

  @Override
  public void stop() {
    state.set(State.UNWANTED);
  }

  /** Answers {@code SCRIPT KILL}. */
  @Override
  public Outcome answer(Request other) {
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
          "UNKILLABLE Sorry the script already executed write commands against the dataset. It ends"
              + " by itself, after "
              + longest.toSeconds()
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
