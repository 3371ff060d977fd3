package aitta.server.frontend.redis.execution;

import aitta.core.model.Key;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.request.SlowRequestException;
import aitta.core.strong.row.EntryFullException;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.command.RunningScripts;
import aitta.server.frontend.redis.command.ScanCursors;
import aitta.server.frontend.redis.command.ScriptRunner;
import aitta.server.frontend.redis.command.WouldBlockException;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.protocol.RespWriter;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.support.concurrent.Daemons;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes Redis commands on the leader of their keys' range. A failed command changes nothing. As
 * in Redis, a failure inside a transaction does not roll back its other commands. This class is
 * thread-safe.
 */
public final class RedisCommandExecutor {
  private static final String INTERNAL_ERROR =
      "ERR internal error; see the log of the key's leader node for details";
  private static final Logger LOG = LoggerFactory.getLogger(RedisCommandExecutor.class);

  /**
   * How long a script may run on the Raft replica's own thread before it is restarted on a worker
   * thread. Most scripts need far less time.
   */
  private static final Duration BRIEF = Duration.ofMillis(20);

  /** The number of threads for long-running scripts. Each script may use up to 64 MiB. */
  private static final int MAX_THREADS = 2;

  private final RandomGenerator random;
  private final ScriptRunner scripts;
  private final Duration scriptTimeout;
  private final ScanCursors cursors = new ScanCursors();
  private final Executor threads = threads();

  /**
   * Creates an executor.
   *
   * @param random must be thread-safe
   * @param scriptTimeout the time limit for all scripts of one request
   */
  public RedisCommandExecutor(
      RandomGenerator random, ScriptRunner scripts, Duration scriptTimeout) {
    this.random = random;
    this.scripts = scripts;
    this.scriptTimeout = scriptTimeout;
  }

  private static Executor threads() {
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            MAX_THREADS,
            MAX_THREADS,
            10,
            TimeUnit.SECONDS,
            // This queue needs no bound, because each key range submits at most one request at a
            // time.
            new LinkedBlockingQueue<>(),
            Daemons.named("aitta-script"));
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /** Splits a pipeline into its commands; see {@link RequestExecutor#split}. */
  public static List<Request> split(Request request) {
    if (!(request instanceof Request.RunCommands run)) {
      return List.of(request);
    }
    CommandRequest pipeline = CommandRequest.decode(run.commands());
    if (pipeline.isTransaction() || pipeline.commands().size() <= 1) {
      return List.of(request);
    }
    return pipeline.commands().stream()
        .<Request>map(command -> run.with(pipeline.with(command).encode()))
        .toList();
  }

  /** Runs one command or transaction, and encodes the reply for the client. */
  public Outcome run(Request.RunCommands request, ObjectStore objects) {
    return run(request, objects, new RunningScripts(scripts, scriptTimeout, true).begin());
  }

  /**
   * Like {@link #run}, but allows scripts only a few milliseconds.
   *
   * @throws SlowRequestException if the scripts need longer; the request then had no effect
   */
  public Outcome runBriefly(Request.RunCommands request, ObjectStore objects) {
    return run(request, objects, new RunningScripts(scripts, BRIEF, false).begin());
  }

  /** Runs commands on a script thread; see {@link RequestExecutor#runOnWorker}. */
  public RequestExecutor.WorkerExecution runAside(
      Request.RunCommands request,
      ObjectStore objects,
      Function<Supplier<Outcome>, Outcome> around,
      Consumer<Outcome> done) {
    RunningScripts running = new RunningScripts(scripts, scriptTimeout, true);
    threads.execute(
        () -> {
          Outcome outcome = failed(INTERNAL_ERROR);
          try {
            outcome = around.apply(() -> run(request, objects, running.begin()));
          } catch (SlowRequestException e) {
            outcome = null;
          } finally {
            done.accept(outcome);
          }
        });
    return running;
  }

  private Outcome run(Request.RunCommands request, ObjectStore objects, RunningScripts running) {
    boolean isFirstInEntry = objects.isUnchanged();
    try {
      return objects.atomically(() -> runAll(request, objects, running));
    } catch (WouldBlockException e) {
      return request.waiter() != null && request.waiter().mayWait()
          ? new Outcome.Blocked(
              e.keys(), CommandRequest.decode(request.commands()).with(e.retryCommand()).encode())
          : done(request, e.timeoutReply());
    } catch (EntryFullException e) {
      if (isFirstInEntry) {
        return failed(RedisError.TOO_LARGE);
      }
      throw e;
    } catch (RedisError e) {
      return failed(e.getMessage() + "; nothing was done");
    } catch (SlowRequestException | CorruptionException e) {
      throw e;
    } catch (RuntimeException e) {
      // Catch everything, because an uncaught exception would crash the range leader. After a
      // cancellation, an exception is not a bug: the data may have changed while the script ran.
      if (running.isCancelled()) {
        throw new SlowRequestException();
      }
      LOG.error("A Redis command failed with an unexpected exception; please report this bug", e);
      return failed(INTERNAL_ERROR);
    }
  }

  private static Outcome failed(String error) {
    RespWriter out = new RespWriter();
    out.error(error);
    return new Outcome.CommandsDone(out.takeAll());
  }

  private static Outcome done(Request.RunCommands request, Reply reply) {
    RespWriter out = new RespWriter();
    out.version(CommandRequest.decode(request.commands()).protocol());
    reply.writeTo(out);
    return new Outcome.CommandsDone(out.takeAll());
  }

  private Outcome runAll(Request.RunCommands request, ObjectStore objects, RunningScripts running) {
    CommandRequest commands = CommandRequest.decode(request.commands());
    RespWriter out = new RespWriter();
    out.version(commands.protocol());
    String bucket = request.key().bucket();
    if (hasChanged(commands.watched(), bucket, objects)) {
      out.noArray();
      return new Outcome.CommandsDone(out.takeAll());
    }
    if (commands.isTransaction()) {
      out.array(commands.commands().size());
    }
    boolean hasWaited = request.waiter() != null && request.waiter().waitedMillis() > 0;
    List<List<byte[]>> all = commands.commands();
    for (List<byte[]> arguments : commands.isTransaction() ? all : all.subList(0, 1)) {
      CommandCall call =
          new CommandCall(
              arguments, commands, bucket, objects, random, cursors, running, hasWaited);
      DataCommands.run(call).writeTo(out);
      if (commands.isTransaction()) {
        call.checkReply(out.size());
      }
    }
    return new Outcome.CommandsDone(out.takeAll());
  }

  private static boolean hasChanged(
      List<CommandRequest.Watched> watched, String bucket, ObjectStore objects) {
    for (CommandRequest.Watched one : watched) {
      if (objects.lastChange(Key.ofAnyLength(bucket, one.key())) != one.change()) {
        return true;
      }
    }
    return false;
  }
}
