package aitta.server.frontend.redis;

import static aitta.server.frontend.redis.DataRequests.ascii;

import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.command.Arguments;
import aitta.server.frontend.redis.command.CommandRequest;
import aitta.server.frontend.redis.command.CommandRequest.Watched;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.protocol.EncodedReply;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.support.concurrent.Stages;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of one connection: {@code MULTI}, {@code EXEC}, {@code DISCARD} and {@code
 * WATCH}. Commands are queued here until {@code EXEC} sends them to the range leader as one atomic
 * request.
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

  private final Session session;
  private final Map<ByteBuffer, Watched> watched = new LinkedHashMap<>(); // indexed by Redis key
  private ConnectionMemory.@Nullable Loan watchedLoan; // null while no key is watched
  private @Nullable String watchedBucket; // the bucket of all watched keys
  private volatile @Nullable QueuedCommands queued; // null outside of a transaction

  Transactions(Session session) {
    this.session = session;
  }

  static void addTo(CommandTable table) {
    table.addLocal("MULTI", 1, call -> call.session().transactions().begin());
    table.add("EXEC", 1, Access.ANY_TOKEN, call -> call.session().transactions().execute(call));
    table.addLocal("DISCARD", 1, call -> call.session().transactions().discard());
    table.addLocal("UNWATCH", 1, call -> call.session().transactions().unwatch());
    table.replace("WATCH", call -> call.session().transactions().watch(call));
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

    List<List<byte[]>> commands() {
      return commands;
    }

    @Nullable String bucket() {
      return bucket;
    }
  }

  boolean isOpen() {
    return queued != null;
  }

  /** Returns whether there is neither an open transaction nor a watched key. */
  boolean isEmpty() {
    return queued == null && watched.isEmpty();
  }

  /** Returns the number of queued commands, or -1 outside of a transaction, on any thread. */
  int size() {
    QueuedCommands open = queued;
    return open == null ? -1 : open.commands.size();
  }

  /** Marks the open transaction, if any, as failed, so that {@code EXEC} will abort it. */
  void fail() {
    if (queued != null) {
      queued.isBroken = true;
    }
  }

  /** Forgets the open transaction and the watched keys. */
  void clear() {
    if (queued != null) {
      queued.loan.release();
      queued = null;
    }
    unwatch();
  }

  /** Returns whether a command runs immediately inside a transaction instead of being queued. */
  static boolean isOfTransaction(Command command) {
    return List.of("MULTI", "EXEC", "DISCARD", "WATCH", "QUIT", "RESET").contains(command.name());
  }

  /** Queues a command in the open transaction, and returns {@code QUEUED} or an error. */
  Reply queue(Invocation call) {
    QueuedCommands waiting = Objects.requireNonNull(queued);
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
      fail();
      return Reply.error(String.valueOf(e.getMessage()));
    }
    return QUEUED;
  }

  private static boolean isOnData(List<byte[]> command) {
    return DataCommands.find(Arguments.word(command.get(0))) != null;
  }

  private Reply begin() {
    if (isOpen()) {
      throw new RedisError("ERR MULTI calls can not be nested");
    }
    queued = new QueuedCommands(session.memory().new Loan(), session.database(), watchedBucket);
    return Reply.OK;
  }

  private Reply discard() {
    if (queued == null) {
      throw new RedisError("ERR DISCARD without MULTI");
    }
    session.select(queued.databaseBefore);
    clear();
    return Reply.OK;
  }

  private Reply unwatch() {
    watched.clear();
    watchedBucket = null;
    if (watchedLoan != null) {
      watchedLoan.release();
      watchedLoan = null;
    }
    return Reply.OK;
  }

  private CompletionStage<Reply> watch(Invocation call) {
    if (isOpen()) {
      throw new RedisError("ERR WATCH inside MULTI is not allowed");
    }
    List<byte[]> keys = call.from(1);
    String bucket = call.session().bucket();
    if (watchedBucket != null && !watchedBucket.equals(bucket)) {
      throw new RedisError("ERR keys of another database are watched; send UNWATCH first");
    }
    return call.ask(bucket, call.routingKeyOf(keys), true, call.arguments())
        .thenApply(changes -> watch(bucket, keys, changes));
  }

  /** Adds watched keys. Fails without adding any if they would exceed the memory limit. */
  private Reply watch(String bucket, List<byte[]> keys, EncodedReply changes) {
    List<byte[]> added =
        keys.stream().filter(key -> !watched.containsKey(ByteBuffer.wrap(key))).toList();
    watchedLoan = watchedLoan == null ? session.memory().new Loan() : watchedLoan;
    if (!added.isEmpty()) {
      watchedLoan.takeCommand(added);
    }
    watchedBucket = bucket;
    changes.number(); // Skip the length of the array.
    keys.forEach(
        key -> watched.putIfAbsent(ByteBuffer.wrap(key), new Watched(key, changes.number())));
    return Reply.OK;
  }

  private CompletionStage<Reply> execute(Invocation call) {
    if (call.transaction() != null) {
      // This is a retry after an attempt that had no effect.
      session.select(call.transaction().databaseAfter);
      return run(call, call.transaction());
    }
    QueuedCommands waiting = queued;
    if (waiting == null) {
      throw new RedisError("ERR EXEC without MULTI");
    }
    if (waiting.isBroken) {
      discard();
      throw new RedisError("EXECABORT Transaction discarded because of previous errors.");
    }
    waiting.watched = List.copyOf(watched.values());
    waiting.databaseAfter = session.database();
    queued = null;
    unwatch();
    call.transaction(waiting);
    return run(call, waiting);
  }

  private static CompletionStage<Reply> run(Invocation call, QueuedCommands waiting) {
    String bucket = waiting.bucket == null ? call.session().bucket() : waiting.bucket;
    List<List<byte[]>> onData = waiting.commands.stream().filter(Transactions::isOnData).toList();
    return Stages.start(() -> run(call, bucket, onData, waiting.watched))
        .thenCompose(reply -> {
          boolean isDone = reply[0] == '*' && reply[1] != '-';
          if (!isDone) {
            call.session().select(waiting.databaseBefore);
          }
          return isDone && onData.size() < waiting.commands.size()
              ? withOthers(call, waiting.commands, new EncodedReply(reply))
              : Reply.encoded(reply).now();
        })
        .whenComplete((reply, failure) -> {
          waiting.loan.release();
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
    CommandRequest request = call.request(bucket, commands).asTransaction(watched);
    byte[] routingKey = call.routingKeyOf(keys);
    boolean isOnlyReading = isRead;
    long bytes = commands.stream().mapToLong(ConnectionMemory::sizeOf).sum();
    // EXEC is admitted only here, because it must end the transaction even if it is refused.
    return call.runner()
        .admitOnce(call, isRead, bytes, () -> call.ask(bucket, routingKey, isOnlyReading, request));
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
          last.thenCompose(before ->
                  isOnData(command) ? Reply.encoded(onData.next()).now() : call.runOther(command))
              .thenAccept(replies::add);
    }
    return last.thenApply(done -> Reply.all(replies));
  }
}
