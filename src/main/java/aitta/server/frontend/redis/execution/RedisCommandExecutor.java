package aitta.server.frontend.redis.execution;

import aitta.core.model.Key;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.StoredObject;
import aitta.core.strong.WrongKindException;
import aitta.core.strong.row.EntryFullException;
import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.Call;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.command.Cursors;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.command.NothingYetException;
import aitta.server.frontend.redis.command.RunningScripts;
import aitta.server.frontend.redis.command.ScriptRunner;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.protocol.RespWriter;
import aitta.server.persistence.state.table.CorruptionException;
import aitta.server.strong.execution.RequestExecutor;
import aitta.server.strong.execution.TakesLongException;
import aitta.server.support.concurrent.Daemons;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

  /** Runs commands and replies as the client understands it. */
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
    for (List<byte[]> arguments : commands.commands()) {
      Call call =
          new Call(arguments, commands, bucket, objects, random, cursors, running, hasWaited);
      run(call).writeTo(out);
      if (commands.isTransaction()) {
        call.checkReply(out.size());
      }
    }
    return new Outcome.CommandsDone(out.takeAll());
  }

  private static boolean hasChanged(
      List<CommandRequest.Watched> watched, String bucket, ObjectStore objects) {
    for (CommandRequest.Watched one : watched) {
      if (objects.lastChange(new Key(bucket, one.key())) != one.change()) {
        return true;
      }
    }
    return false;
  }

  /** Runs a command; if it fails, the reply says why. */
  public static Reply run(Call call) {
    DataCommand command = DataCommands.find(call.word(0));
    if (RunningScripts.isKill(call.arguments())) { // else the running one would have answered it
      return Reply.error(RunningScripts.NOT_BUSY);
    }
    if (command == null) { // of a newer node
      return Reply.error("ERR unknown command '" + call.word(0) + "' at the leader of its keys");
    }
    try {
      return call.objects()
          .atomically(
              () ->
                  call.hasSeldomEvents()
                      ? SeldomEvents.run(command, call)
                      : command.work().run(call));
    } catch (NothingYetException e) {
      if (call.isOfTransaction()) {
        return e.nothing();
      }
      throw e;
    } catch (WrongKindException e) {
      return Reply.error(RedisError.WRONG_TYPE);
    } catch (RedisError e) {
      return Reply.error(e.getMessage());
    }
  }

  /**
   * Events that take a look at the keys before and after a command, and are made only where
   * somebody wants them: {@code keymiss} for a key that is read and is not there, and {@code new}.
   */
  public static final class SeldomEvents {
    /** Commands that change something and read their first key. */
    private static final Set<String> READ_FIRST =
        Set.of("GETEX", "GETDEL", "GETSET", "SORT", "COPY");

    /** Commands that make their second key anew, whatever had that name. */
    private static final Set<String> REPLACING = Set.of("RENAME", "RENAMENX", "COPY");

    private SeldomEvents() {}

    /** Runs a command with these events. */
    static Reply run(DataCommand command, Call call) {
      if (command.name().startsWith("EVAL")) {
        return command.work().run(call); // each of its commands has its own
      }
      Map<Key, Long> before = new LinkedHashMap<>();
      for (byte[] name : command.keysOf(call.arguments())) {
        Key key = call.key(name);
        before.put(key, changeOf(call, key));
      }
      List<Key> keys = List.copyOf(before.keySet());
      for (int i = 0; i < keys.size(); i++) {
        if (before.get(keys.get(i)) == 0 && reads(command, call, i)) {
          call.tell(keys.get(i), 'm', "keymiss");
        }
      }
      int place = call.objects().noted();
      Reply reply = command.work().run(call);
      for (Key key : keys) {
        boolean isReplaced = REPLACING.contains(command.name()) && keys.indexOf(key) == 1;
        long change = changeOf(call, key);
        if (change != 0 && change != before.get(key) && (before.get(key) == 0 || isReplaced)) {
          call.objects().note(place++, new Notice.Changed(key, 'n', "new"));
        }
      }
      return reply;
    }

    private static long changeOf(Call call, Key key) {
      StoredObject found = call.objects().find(key);
      return found == null ? 0 : found.change();
    }

    private static boolean hasWord(Call call, int from, String word) {
      return call.from(from).stream().map(Arguments::word).anyMatch(word::equals);
    }

    private static boolean reads(DataCommand command, Call call, int place) {
      String name = command.name();
      return switch (name) {
        case "OBJECT" -> false;
        case "SET" -> hasWord(call, 3, "GET");
        case "BITFIELD" -> !hasWord(call, 2, "SET") && !hasWord(call, 2, "INCRBY");
        case "BITOP" -> place > 0;
        default ->
            command.isRead()
                || name.endsWith("STORE") && place > 0
                || READ_FIRST.contains(name) && place == 0;
      };
    }
  }
}
