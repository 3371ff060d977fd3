package aitta.server.frontend.redis.execution;

import aitta.core.model.Key;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.request.TakesLongException;
import aitta.core.strong.row.EntryFullException;
import aitta.server.frontend.redis.command.Call;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.command.Cursors;
import aitta.server.frontend.redis.command.NothingYetException;
import aitta.server.frontend.redis.command.RunningScripts;
import aitta.server.frontend.redis.command.ScriptRunner;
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
 * Runs commands where their keys are led. One that fails changes nothing; in a transaction the
 * others stay, as in Redis. Safe for use by many threads.
 */
public final class RedisCommandExecutor {
  private static final String DEFECT =
      "ERR internal error; the log of the node that leads the key says more";
  private static final Logger LOG = LoggerFactory.getLogger(RedisCommandExecutor.class);

  /** Time for scripts on the thread of a log: most need far less. */
  private static final Duration BRIEF = Duration.ofMillis(20);

  /** Threads for the others. Each may need 64 MiB. */
  private static final int MAX_THREADS = 2;

  private final RandomGenerator random;
  private final ScriptRunner scripts;
  private final Duration longest;
  private final Cursors cursors = new Cursors();
  private final Executor threads = threads();

  /**
   * @param random safe for use by many threads
   * @param longest time for the scripts of a request
   */
  public RedisCommandExecutor(RandomGenerator random, ScriptRunner scripts, Duration longest) {
    this.random = random;
    this.scripts = scripts;
    this.longest = longest;
  }

  private static Executor threads() {
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            MAX_THREADS,
            MAX_THREADS,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), // each log has one request in it at most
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
    return run(request, objects, new RunningScripts(scripts, longest, true).begin());
  }

  /**
   * Runs commands, as above, unless their scripts take long.
   *
   * @throws TakesLongException if they do; nothing was done
   */
  public Outcome runBriefly(Request.RunCommands request, ObjectStore objects) {
    return run(request, objects, new RunningScripts(scripts, BRIEF, false).begin());
  }

  /** Runs commands in a thread of their own, see {@link RequestExecutor#runAside}. */
  public RequestExecutor.Aside runAside(
      Request.RunCommands request,
      ObjectStore objects,
      Function<Supplier<Outcome>, Outcome> around,
      Consumer<Outcome> done) {
    RunningScripts running = new RunningScripts(scripts, longest, true);
    threads.execute(
        () -> {
          Outcome outcome = failed(DEFECT);
          try {
            outcome = around.apply(() -> run(request, objects, running.begin()));
          } catch (TakesLongException e) {
            outcome = null;
          } finally {
            done.accept(outcome);
          }
        });
    return running;
  }

  private Outcome run(Request.RunCommands request, ObjectStore objects, RunningScripts running) {
    boolean isAlone = objects.isUnchanged();
    try {
      return objects.atomically(() -> runAll(request, objects, running));
    } catch (NothingYetException e) {
      return request.waiter() != null && request.waiter().mayWait()
          ? new Outcome.NothingYet(
              e.keys(), CommandRequest.decode(request.commands()).with(e.again()).encode())
          : done(request, e.nothing());
    } catch (EntryFullException e) {
      if (isAlone) {
        return failed("ERR it would change more than fits into one step; nothing was done");
      }
      throw e;
    } catch (RedisError e) {
      return failed(e.getMessage() + "; nothing was done");
    } catch (TakesLongException | CorruptionException e) {
      throw e;
    } catch (RuntimeException e) { // which would else end the leader
      if (running.isUnwanted()) { // what it reads may have changed meanwhile
        throw new TakesLongException();
      }
      LOG.error("a command failed by a defect", e);
      return failed(DEFECT);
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
      Call call =
          new Call(arguments, commands, bucket, objects, random, cursors, running, hasWaited);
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
