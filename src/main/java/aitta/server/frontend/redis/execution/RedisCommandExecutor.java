package aitta.server.frontend.redis.execution;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.request.RequestExecutor;
import aitta.core.strong.row.EntryFullException;
import aitta.core.strong.row.Meter;
import aitta.core.strong.row.RefusedError;
import aitta.core.strong.row.RerunError;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.command.OverQuota;
import aitta.server.frontend.redis.command.ScanCursors;
import aitta.server.frontend.redis.command.ScriptRunner;
import aitta.server.frontend.redis.command.WouldBlockException;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.protocol.RespWriter;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.support.process.Redaction;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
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

  /** An upper bound on the size of an encoded {@code SCRIPT KILL} request. */
  private static final int MAX_KILL_BYTES = 256;

  private final RandomGenerator random;
  private final ScriptRunner scripts;

  private final ScanCursors cursors = new ScanCursors();

  /**
   * Creates an executor.
   *
   * @param random must be thread-safe
   */
  public RedisCommandExecutor(RandomGenerator random, ScriptRunner scripts) {
    this.random = random;
    this.scripts = scripts;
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

  /** Handles {@code SCRIPT KILL}; see {@link RequestExecutor#respondDuring}. */
  public static @Nullable Outcome respondDuring(Request running, Meter meter, Request other) {
    if (!(other instanceof Request.RunCommands run)
        || run.waiter() != null
        || run.commands().length > MAX_KILL_BYTES
        || !contains(run, DataCommands::isScriptKill)) {
      return null;
    }
    if (!(running instanceof Request.RunCommands script)
        || !contains(script, command -> Arguments.word(command.get(0)).startsWith("EVAL"))) {
      return failed(DataCommands.NOT_BUSY);
    }
    String killer = CommandRequest.decode(run.commands()).tenant();
    if (!killer.isEmpty() && !killer.equals(CommandRequest.decode(script.commands()).tenant())) {
      return failed(
          "NOPERM the running script was started with another token; only that token or a cluster"
              + " administrator can kill it");
    }
    return meter.interrupt("Script killed by user with SCRIPT KILL")
        ? done(run, Reply.OK)
        : failed(
            "UNKILLABLE Sorry the script already executed write commands against the dataset. It will"
                + " finish or time out after "
                + meter.maxScriptTime().toSeconds()
                + " s at the latest.");
  }

  /** Tests the commands that the request runs first: all of a transaction, or one of a pipeline. */
  private static boolean contains(Request.RunCommands request, Predicate<List<byte[]>> test) {
    return contains(CommandRequest.decode(request.commands()), test);
  }

  private static boolean contains(CommandRequest all, Predicate<List<byte[]>> test) {
    return all.commands().stream().limit(all.isTransaction() ? Long.MAX_VALUE : 1).anyMatch(test);
  }

  /**
   * Runs one command or transaction, and encodes the reply for the client.
   *
   * @throws RerunError if the meter has stopped this attempt; the request then had no effect
   */
  public Outcome run(Request.RunCommands request, ObjectStore objects) {
    boolean isFirstInEntry = objects.isUnchanged();
    try {
      return objects.atomically(() -> runAll(request, objects));
    } catch (WouldBlockException e) {
      return request.waiter() != null && request.waiter().mayWait()
          ? new Outcome.Blocked(
              e.keys(), CommandRequest.decode(request.commands()).with(e.retryCommand()).encode())
          : done(request, e.timeoutReply());
    } catch (NoRoomException e) {
      return new Outcome.TooLarge(e.replyBytes);
    } catch (EntryFullException e) {
      if (isFirstInEntry) {
        return failed(RedisError.TOO_LARGE);
      }
      throw e;
    } catch (RedisError e) {
      return failed(e.getMessage() + "; nothing was done");
    } catch (RefusedError e) {
      return failed("ERR " + e.getMessage() + "; nothing was done");
    } catch (CorruptionException e) {
      throw e;
    } catch (RuntimeException e) {
      // Catch everything, because an uncaught exception would crash the range leader. After a
      // cancellation, an exception is not a bug: the data may have changed during the run.
      if (objects.meter().isCancelled()) {
        throw new RerunError(0);
      }
      LOG.error(
          "A Redis command failed with an unexpected exception; please report this bug",
          Redaction.of(e));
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

  private Outcome runAll(Request.RunCommands request, ObjectStore objects) {
    CommandRequest commands = CommandRequest.decode(request.commands());
    objects.meter().poll(request.commands().length);
    if (commands.overQuota() != null && addsData(commands)) {
      String start = commands.isTransaction() ? OverQuota.ABORTED : OverQuota.ERROR;
      return failed(start + commands.overQuota().detail());
    }
    RespWriter out = new RespWriter(objects.meter(), commands.maxBytes());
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
      out.writeResultOf(() ->
          DataCommands.run(
              new CommandCall(
                  arguments, commands, bucket, objects, random, cursors, scripts, hasWaited)));
    }
    // The sender of a repeated write could not tell a rollback from the loss of its first attempt.
    boolean isRepeated = request.dedupId() != null && request.dedupId().isRepeated();
    if (commands.reservedBytes() > 0 && out.size() > commands.reservedBytes() && !isRepeated) {
      throw new NoRoomException(out.size());
    }
    return new Outcome.CommandsDone(out.takeAll());
  }

  private static boolean addsData(CommandRequest request) {
    return contains(
        request,
        arguments -> {
          DataCommand command = DataCommands.find(Arguments.word(arguments.get(0)));
          return command != null && OverQuota.refuses(command, arguments);
        });
  }

  /** Rolls back a request whose reply exceeds the room that its sender has reserved. */
  private static final class NoRoomException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long replyBytes;

    NoRoomException(long replyBytes) {
      super(null, null, false, false);
      this.replyBytes = replyBytes;
    }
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
