package aitta.server.frontend.redis;

import static aitta.server.frontend.redis.DataRequests.ascii;

import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.command.CommandRequest.Watched;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.protocol.EncodedReply;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Redis transactions: {@code MULTI}, {@code EXEC}, {@code DISCARD} and {@code WATCH}. Commands are
 * queued in the session until {@code EXEC} sends them to the range leader as one atomic request.
 */
final class Transactions {
  static final Reply QUEUED = Reply.simple("QUEUED");

  /**
   * The commands that are allowed in a transaction although they access no stored data. They run on
   * this node after the transaction's data commands have committed.
   */
  private static final Set<String> OF_CONNECTION =
      Set.of(
          ("PING ECHO SELECT TIME CLIENT CONFIG COMMAND INFO ROLE WAIT WAITAOF CLUSTER ASKING"
                  + " READONLY READWRITE UNWATCH")
              .split(" "));

  private Transactions() {}

  static void addTo(CommandTable table) {
    table.add("MULTI", 1, Access.ANY_TOKEN, KeySpec.NONE, Transactions::begin);
    table.add("EXEC", 1, Access.ANY_TOKEN, KeySpec.NONE, Transactions::end);
    table.add("DISCARD", 1, Access.ANY_TOKEN, KeySpec.NONE, Transactions::discard);
    table.add("UNWATCH", 1, Access.ANY_TOKEN, KeySpec.NONE, Transactions::unwatch);
    table.add(table.get("WATCH").with(Transactions::watch));
  }

  /** The commands queued since {@code MULTI}, and the memory reserved for them. */
  static final class QueuedCommands {
    private final ConnectionMemory.Loan loan;
    private final int databaseBefore;
    private final List<List<byte[]>> commands = new ArrayList<>();
    private @Nullable String
        bucket; // the bucket of all keys, including watched ones; null until known
    private boolean isBroken;
    private List<Watched> watched = List.of(); // set by EXEC
    private int databaseAfter; // set by EXEC

    /**
     * Creates an empty queue.
     *
     * @param database the database to select again if the transaction does not run
     */
    QueuedCommands(ConnectionMemory.Loan loan, int database, @Nullable String bucket) {
      this.loan = loan;
      this.databaseBefore = database;
      this.bucket = bucket;
    }

    int databaseBefore() {
      return databaseBefore;
    }

    /** Records that a command was rejected, so that {@code EXEC} will abort the transaction. */
    void fail() {
      isBroken = true;
    }

    /** Releases the memory reserved for the queued commands. */
    void giveBack() {
      loan.release();
    }

    List<List<byte[]>> commands() {
      return commands;
    }

    @Nullable String bucket() {
      return bucket;
    }

    int size() {
      return commands.size();
    }
  }

  /** Returns whether a command runs immediately inside a transaction instead of being queued. */
  static boolean isOfTransaction(Command command) {
    return List.of("MULTI", "EXEC", "DISCARD", "WATCH", "QUIT", "RESET").contains(command.name());
  }

  /** Queues a command in the open transaction, and returns {@code QUEUED} or an error. */
  static Reply queue(Invocation call) {
    Session session = call.session();
    QueuedCommands waiting = Objects.requireNonNull(session.queuedCommands());
    try {
      List<byte[]> command = ScriptRequests.prepared(call);
      String name = Arguments.word(command.get(0));
      if (isOnData(command)) {
        String bucket = session.bucket();
        if (waiting.bucket != null && !waiting.bucket.equals(bucket)) {
          throw new RedisError(
              "ERR a transaction can use only one database, including its watched keys");
        }
        waiting.bucket = bucket;
      } else if (!OF_CONNECTION.contains(name)) {
        throw new RedisError("ERR " + name + " is not possible in a transaction");
      } else if (name.equals("SELECT")) {
        // Switch the database now, because SELECT applies to the commands that are queued after it.
        ConnectionCommands.select(session, new Arguments(command));
      }
      waiting.loan.takeCommand(command);
      waiting.commands.add(command);
    } catch (RedisError e) {
      waiting.fail();
      return Reply.error(String.valueOf(e.getMessage()));
    }
    return QUEUED;
  }

  private static boolean isOnData(List<byte[]> command) {
    return DataCommands.find(Arguments.word(command.get(0))) != null;
  }

  private static CompletionStage<Reply> begin(Invocation call) {
    if (call.session().queuedCommands() != null) {
      throw new RedisError("ERR MULTI calls can not be nested");
    }
    call.session().beginTransaction();
    return Reply.OK.now();
  }

  private static CompletionStage<Reply> discard(Invocation call) {
    if (call.session().queuedCommands() == null) {
      throw new RedisError("ERR DISCARD without MULTI");
    }
    call.session().discardTransaction();
    return Reply.OK.now();
  }

  private static CompletionStage<Reply> unwatch(Invocation call) {
    call.session().unwatch();
    return Reply.OK.now();
  }

  private static CompletionStage<Reply> watch(Invocation call) {
    if (call.session().queuedCommands() != null) {
      throw new RedisError("ERR WATCH inside MULTI is not allowed");
    }
    List<byte[]> keys = call.from(1);
    String bucket = call.session().bucket();
    String before = call.session().watchedBucket();
    if (before != null && !before.equals(bucket)) {
      throw new RedisError("ERR keys of another database are watched; send UNWATCH first");
    }
    return call.ask(bucket, call.routingKeyOf(keys), true, call.arguments())
        .thenApply(
            changes -> {
              changes.number();
              List<Watched> watched = new ArrayList<>();
              keys.forEach(key -> watched.add(new Watched(key, changes.number())));
              call.session().watch(bucket, watched);
              return Reply.OK;
            });
  }

  private static CompletionStage<Reply> end(Invocation call) {
    Session session = call.session();
    if (call.transaction() != null) {
      // This is a retry after an attempt that had no effect.
      session.select(call.transaction().databaseAfter);
      return run(call, call.transaction());
    }
    QueuedCommands waiting = session.queuedCommands();
    if (waiting == null) {
      throw new RedisError("ERR EXEC without MULTI");
    }
    if (waiting.isBroken) {
      session.discardTransaction();
      throw new RedisError("EXECABORT Transaction discarded because of previous errors.");
    }
    waiting.watched = session.watched();
    waiting.databaseAfter = session.database();
    session.endTransaction();
    call.transaction(waiting);
    return run(call, waiting);
  }

  private static CompletionStage<Reply> run(Invocation call, QueuedCommands waiting) {
    String bucket = waiting.bucket == null ? call.session().bucket() : waiting.bucket;
    List<List<byte[]>> onData = waiting.commands.stream().filter(Transactions::isOnData).toList();
    // Call run inside thenCompose, so that the memory is released even if run throws.
    return CompletableFuture.completedStage(onData)
        .thenCompose(commands -> run(call, bucket, commands, waiting.watched))
        .thenCompose(
            reply -> {
              boolean isDone = reply[0] == '*' && reply[1] != '-';
              if (!isDone) {
                call.session().select(waiting.databaseBefore);
              }
              return isDone && onData.size() < waiting.commands.size()
                  ? withOthers(call, waiting.commands, new EncodedReply(reply))
                  : Reply.encoded(reply).now();
            })
        .whenComplete(
            (reply, failure) -> {
              waiting.giveBack();
              if (failure != null && !call.hasWritten()) {
                call.session().select(waiting.databaseBefore);
              }
            });
  }

  private static CompletionStage<byte[]> run(
      Invocation call, String bucket, List<List<byte[]>> commands, List<Watched> watched) {
    if (commands.isEmpty() && watched.isEmpty()) {
      return CompletableFuture.completedStage(ascii("*0\r\n"));
    }
    List<byte[]> keys = new ArrayList<>(watched.stream().map(Watched::key).toList());
    boolean isRead = true;
    for (List<byte[]> command : commands) {
      DataCommand data = Objects.requireNonNull(DataCommands.find(Arguments.word(command.get(0))));
      keys.addAll(data.keysOf(command));
      isRead &= data.isRead();
    }
    CommandRequest request = call.request(commands).asTransaction(watched);
    byte[] routingKey = call.routingKeyOf(keys);
    boolean isOnlyReading = isRead;
    // EXEC is admitted only here, because it must end the transaction even if it is refused.
    return call.admitted(isRead, () -> call.ask(bucket, routingKey, isOnlyReading, request));
  }

  /**
   * Completes a transaction whose data commands have committed. Runs the remaining commands, such
   * as {@code PING}, serially, and returns all replies in the order in which the commands were
   * queued.
   */
  private static CompletionStage<Reply> withOthers(
      Invocation call, List<List<byte[]>> commands, EncodedReply onData) {
    onData.number();
    List<Reply> replies = new ArrayList<>();
    CompletionStage<?> last = Reply.OK.now();
    for (List<byte[]> command : commands) {
      last =
          last.thenCompose(
                  before ->
                      isOnData(command)
                          ? Reply.encoded(onData.next()).now()
                          : call.runOther(command))
              .thenAccept(replies::add);
    }
    return last.thenApply(done -> Reply.all(replies));
  }
}
