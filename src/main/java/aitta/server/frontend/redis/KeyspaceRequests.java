package aitta.server.frontend.redis;

import static aitta.server.frontend.redis.DataRequests.ascii;

import aitta.core.model.Spread;
import aitta.core.request.ListEntry;
import aitta.core.request.ListOutcome;
import aitta.core.request.ListRequest;
import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.command.Glob;
import aitta.server.frontend.redis.command.ScanCursors;
import aitta.server.frontend.redis.protocol.EncodedReply;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.support.concurrent.Stages;
import aitta.server.support.security.Role;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The commands that apply to a whole database, such as {@code KEYS}, {@code SCAN} and {@code
 * FLUSHDB}.
 *
 * <p>On the non-cluster port, a database is stored in one key range. On the Redis Cluster port, the
 * database spans many ranges. Each node then processes only the ranges in {@link
 * ClusterNodes#ownRanges}, because cluster clients send the command to every node and combine the
 * replies.
 */
final class KeyspaceRequests {
  private static final int AT_ONCE = 64;
  private static final int MAX_LISTED = 1_000;
  private static final int MAX_LISTED_BYTES = 1 << 20;
  private static final byte[] ALL = ascii("*");
  private static final byte[] EMPTY = ascii("*0\r\n");

  private KeyspaceRequests() {}

  static void addTo(CommandTable table) {
    table.replace("DBSIZE", KeyspaceRequests::size);
    table.replace("KEYS", KeyspaceRequests::keys);
    table.replace("RANDOMKEY", KeyspaceRequests::any);
    table.replace("SCAN", KeyspaceRequests::scan);
    table.replace("FLUSHDB", call -> flush(call, List.of(call.session().bucket())));
    table.add("FLUSHALL", -1, Access.WRITE, KeyspaceRequests::flushAll);
  }

  /** Runs a step for each item, at most 64 at a time, and returns the results in item order. */
  private static <T, R> CompletionStage<List<R>> each(
      List<T> items, Function<T, CompletionStage<R>> step) {
    List<CompletableFuture<R>> started = new ArrayList<>();
    CompletionStage<List<R>> results = Stages.all(List.of());
    for (int i = 0; i < items.size(); i += AT_ONCE) {
      List<T> next = items.subList(i, Math.min(items.size(), i + AT_ONCE));
      results =
          results.thenCompose(earlier -> {
            next.forEach(item -> started.add(step.apply(item).toCompletableFuture()));
            return Stages.all(started);
          });
    }
    return results;
  }

  /** Runs a step with a routing key of each range that this node is responsible for. */
  static <R> CompletionStage<List<R>> inOwnRanges(
      Invocation call, Function<byte[], CompletionStage<R>> step) {
    return each(searched(call, ALL), slot -> step.apply(routingKey(call.session(), slot)));
  }

  /**
   * Returns the key ranges that must be searched for a pattern. Each range is identified by a hash
   * slot within it.
   *
   * <p>If the pattern starts with a hash tag, a client sends the command only to the node that it
   * believes owns the tag's slot. The receiving node therefore searches that slot even if the slot
   * belongs to another node.
   */
  private static List<Integer> searched(Invocation call, byte[] pattern) {
    if (!call.session().isClusterPort()) {
      return List.of(0);
    }
    byte[] prefix = new Glob(pattern).prefix();
    return Spread.hasTag(prefix)
        ? List.of(Spread.slotOf(prefix))
        : call.session().nodes().ownRanges();
  }

  private static byte[] routingKey(Session session, int slot) {
    return session.isClusterPort() ? SlotNames.of(slot) : ascii("0");
  }

  /** Returns the {@code MATCH} pattern of a {@code SCAN}, or an empty array if it has none. */
  private static byte[] patternOf(Invocation call) {
    byte[] pattern = new byte[0];
    for (int i = 2; i + 1 < call.size(); i += 2) {
      pattern = call.word(i).equals("MATCH") ? call.bytes(i + 1) : pattern;
    }
    return pattern;
  }

  /**
   * Counts the keys of a database by sending {@code DBSIZE} to each key range that this node is
   * responsible for, and adding up the replies.
   */
  private static CompletionStage<Reply> size(Invocation call) {
    String bucket = call.session().bucket();
    return inOwnRanges(call, key -> call.ask(bucket, key, true, List.of(ascii("DBSIZE"))))
        .thenApply(all -> Reply.of(all.stream().mapToLong(EncodedReply::number).sum()));
  }

  /** Returns the lines of {@code INFO keyspace}, or none if the node cannot count its keys now. */
  static CompletionStage<List<String>> infoLines(Invocation call) {
    return used(call)
        .thenCompose(used -> each(used, bucket -> infoLine(call, bucket)))
        .thenApply(all -> all.stream().filter(line -> !line.isEmpty()).toList())
        .exceptionally(failure -> List.of());
  }

  private static CompletionStage<String> infoLine(Invocation call, String bucket) {
    if (!call.session().permissions().may(Role.READER, bucket) && !InfoCommand.isMonitor(call)) {
      return CompletableFuture.completedStage("");
    }
    List<byte[]> command = List.of(ascii("DBSIZE"), ascii("WITHEXPIRES"));
    return inOwnRanges(call, key -> call.ask(bucket, key, true, command))
        .thenApply(replies -> {
          long keys = 0;
          long expiring = 0;
          for (EncodedReply reply : replies) {
            reply.number(); // Skip the length of the array.
            keys += reply.number();
            expiring += reply.number();
          }
          int number = databases(call.session()).indexOf(bucket);
          return keys == 0 ? "" : "db" + number + ":keys=" + keys + ",expires=" + expiring;
        });
  }

  private static CompletionStage<Reply> keys(Invocation call) {
    String bucket = call.session().bucket();
    return each(
            searched(call, call.bytes(1)),
            slot -> call.ask(bucket, routingKey(call.session(), slot), true, call.arguments()))
        .thenApply(all -> {
          int count = all.stream().mapToInt(some -> (int) some.number()).sum();
          return out -> {
            out.array(count);
            all.forEach(some -> out.encoded(some.rest()));
          };
        });
  }

  /** Handles {@code RANDOMKEY} by trying the ranges in random order until one returns a key. */
  private static CompletionStage<Reply> any(Invocation call) {
    List<Integer> candidates = new ArrayList<>(searched(call, ALL));
    Collections.shuffle(candidates);
    return any(call, candidates);
  }

  private static CompletionStage<Reply> any(Invocation call, List<Integer> candidates) {
    if (candidates.isEmpty()) {
      return Reply.NIL.now();
    }
    byte[] key = routingKey(call.session(), candidates.get(0));
    return call.ask(call.session().bucket(), key, true, call.arguments())
        .thenCompose(reply -> {
          byte[] name = reply.bulk();
          return name == null
              ? any(call, candidates.subList(1, candidates.size()))
              : Reply.of(name).now();
        });
  }

  /**
   * Handles {@code SCAN}. For Redis Cluster clients, the high bits of the cursor identify the key
   * range being scanned by its first hash slot. The low bits identify the next key within that
   * range.
   */
  private static CompletionStage<Reply> scan(Invocation call) {
    Session session = call.session();
    List<Integer> ranges = searched(call, patternOf(call));
    long cursor = call.cursor(1);
    // If the cursor's key range has been reassigned to another node, continue with this node's next
    // range.
    int next = (int) Math.min(Integer.MAX_VALUE, cursor >>> ScanCursors.BITS);
    int range = ranges.stream().filter(one -> one >= next).findFirst().orElse(-1);
    if (range < 0) {
      return step(0, EMPTY);
    }
    List<byte[]> command = new ArrayList<>(call.arguments());
    long within = range == next ? cursor & (1L << ScanCursors.BITS) - 1 : 0;
    command.set(1, ascii(Long.toString(within)));
    int after = ranges.stream().filter(one -> one > range).findFirst().orElse(0);
    return call.ask(session.bucket(), routingKey(session, range), true, command)
        .thenCompose(reply -> {
          reply.number();
          long left = Long.parseLong(new String(reply.bulk(), StandardCharsets.US_ASCII));
          return step((long) (left == 0 ? after : range) << ScanCursors.BITS | left, reply.rest());
        });
  }

  private static CompletionStage<Reply> step(long cursor, byte[] names) {
    return Reply.array(Reply.of(Long.toString(cursor)), out -> out.encoded(names)).now();
  }

  private static CompletionStage<Reply> flushAll(Invocation call) {
    List<String> buckets = databases(call.session());
    if (!buckets.stream().allMatch(one -> call.session().permissions().may(Role.WRITER, one))) {
      throw new RedisError("NOPERM FLUSHALL requires the writer role on all databases");
    }
    return flush(call, buckets);
  }

  /** Returns the bucket names of all databases on the session's port. */
  private static List<String> databases(Session session) {
    int count = session.isClusterPort() ? 1 : ConnectionCommands.DATABASES;
    return IntStream.range(0, count).mapToObj(session::bucketOf).toList();
  }

  /**
   * Returns the bucket names of the databases that contain keys, or did so very recently. Callers
   * use the result to skip empty databases, because a request to an empty database would start a
   * Raft group for that database.
   */
  private static CompletionStage<List<String>> used(Invocation call) {
    List<String> all = databases(call.session());
    if (call.session().isClusterPort()) {
      return CompletableFuture.completedStage(all);
    }
    ListRequest request =
        new ListRequest(
            ListRequest.Show.BUCKETS,
            "redis-",
            ListRequest.prefixEnd("redis-"),
            MAX_LISTED,
            MAX_LISTED_BYTES,
            false,
            call.runner().timeout());
    return call.store()
        .list(request, call.tenant())
        .thenApply(outcome -> {
          if (!(outcome instanceof ListOutcome.Page page)) {
            throw new RedisError("ERR the databases could not be listed: " + outcome);
          }
          List<String> found = page.entries().stream().map(ListEntry::name).toList();
          return all.stream().filter(found::contains).toList();
        });
  }

  private static CompletionStage<Reply> flush(Invocation call, List<String> buckets) {
    List<byte[]> command = new ArrayList<>(call.arguments());
    command.set(0, ascii("FLUSHDB"));
    return each(buckets, bucket -> inOwnRanges(call, key -> flush(call, bucket, key, command)))
        .thenApply(done -> Reply.OK);
  }

  private static CompletionStage<Boolean> flush(
      Invocation call, String bucket, byte[] routingKey, List<byte[]> command) {
    return call.ask(bucket, routingKey, false, command)
        .thenCompose(reply ->
            reply.line().equals("MORE")
                ? flush(call, bucket, routingKey, command)
                : CompletableFuture.completedStage(true));
  }

  /** Provides, for each Redis Cluster hash slot, a key that hashes to that slot. */
  static final class SlotNames {
    private static final byte[][] NAMES = new byte[Spread.SLOTS][];

    static {
      int left = Spread.SLOTS;
      for (int i = 0; left > 0; i++) {
        byte[] name = Integer.toString(i).getBytes(StandardCharsets.US_ASCII);
        int slot = Spread.slotOf(name);
        left -= NAMES[slot] == null ? 1 : 0;
        NAMES[slot] = NAMES[slot] == null ? name : NAMES[slot];
      }
    }

    private SlotNames() {}

    static byte[] of(int slot) {
      return NAMES[slot];
    }
  }
}
