package aitta.server.frontend.redis.datatype;

import aitta.core.strong.Bucket;
import aitta.core.strong.BucketSize;
import aitta.core.strong.StoredObject;
import aitta.server.frontend.redis.command.CommandCall;
import aitta.server.frontend.redis.command.DataCommandTable;
import aitta.server.frontend.redis.command.Glob;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.command.ScanOptions;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Commands that work on all keys of a database or, in cluster mode, of one key range. WATCH is here
 * too.
 */
final class KeyspaceCommands {
  /** The maximum number of keys that FLUSHDB deletes in one batch. */
  private static final int MAX_DELETED = 10_000;

  private KeyspaceCommands() {}

  static void addTo(DataCommandTable table) {
    table.read("DBSIZE", 1, KeySpec.NONE, KeyspaceCommands::size);
    table.read("KEYS", 2, KeySpec.NONE, KeyspaceCommands::keys);
    table.read("SCAN", -2, KeySpec.NONE, KeyspaceCommands::scan);
    table.read("RANDOMKEY", 1, KeySpec.NONE, KeyspaceCommands::any);
    table.read("WATCH", -2, KeySpec.ALL, KeyspaceCommands::changes);
    table.write("FLUSHDB", -1, KeySpec.NONE, KeyspaceCommands::flush);
  }

  private static Bucket bucket(CommandCall call) {
    return call.objects().bucket(call.bucket());
  }

  /**
   * Executes DBSIZE. If the command has an extra argument, the reply also includes the number of
   * keys that have a TTL. Only the implementation of {@code INFO} sends that argument; clients
   * cannot.
   */
  private static Reply size(CommandCall call) {
    BucketSize size = bucket(call).size();
    return call.size() == 1
        ? Reply.of(size.keys())
        : Reply.array(Reply.of(size.keys()), Reply.of(size.expiring()));
  }

  private static Reply any(CommandCall call) {
    StoredObject drawn = bucket(call).randomObject(call.random());
    return Reply.of(drawn == null ? null : drawn.key().name());
  }

  private static Reply keys(CommandCall call) {
    ScanOptions all = new ScanOptions(new Glob(call.bytes(1)), Integer.MAX_VALUE, null, false);
    List<byte[]> names = new ArrayList<>();
    collect(call, all, CommandCall.EMPTY, names);
    return Reply.values(names);
  }

  private static boolean startsWith(byte[] name, byte[] prefix) {
    int same = Arrays.mismatch(name, prefix);
    return same < 0 || same >= prefix.length;
  }

  private static Reply scan(CommandCall call) {
    ScanOptions options = ScanOptions.of(call, 2, "TYPE");
    byte[] from =
        call.cursors()
            .find(
                call.cursor(1),
                call.bucket(),
                null,
                call.meter().discardingEach(bucket(call).objects()),
                found -> found.key().name());
    List<byte[]> names = new ArrayList<>();
    long next = collect(call, options, from, names);
    return ScanOptions.page(next, names.stream().map(Reply::of).toList());
  }

  /** Adds the matching keys of one page to {@code names}, and returns the next cursor or 0. */
  private static long collect(
      CommandCall call, ScanOptions options, byte[] from, List<byte[]> names) {
    int looked = 0;
    byte[] prefix = options.pattern().prefix();
    byte[] first = Arrays.compareUnsigned(from, prefix) > 0 ? from : prefix;
    for (StoredObject found : call.meter().discardingEach(bucket(call).objects(first, null))) {
      byte[] name = found.key().name();
      if (!startsWith(name, prefix)) {
        break;
      }
      if (looked++ == options.count()) {
        return call.cursors().at(call.bucket(), null, name);
      }
      boolean isOfType =
          options.type() == null || options.type().equalsIgnoreCase(call.typeOf(found));
      if (isOfType && options.pattern().matches(name)) {
        names.add(call.meter().keep(name));
      }
    }
    return 0;
  }

  /**
   * Executes WATCH: returns the sequence number of each key's last change. EXEC later compares
   * these numbers to detect concurrent writes.
   */
  private static Reply changes(CommandCall call) {
    return Reply.all(
        call.keysFrom(1).stream().map(key -> Reply.of(call.objects().lastChange(key))).toList());
  }

  /**
   * Deletes one batch of keys for FLUSHDB, and replies {@code MORE} if keys may remain. In a
   * transaction, deletes all keys at once.
   */
  private static Reply flush(CommandCall call) {
    RedisError.syntaxErrorIf(
        call.size() > 2 || call.size() == 2 && !List.of("SYNC", "ASYNC").contains(call.word(1)));
    int most = call.isInTransaction() ? Integer.MAX_VALUE : MAX_DELETED;
    boolean hasMore = bucket(call).delete(CommandCall.EMPTY, most);
    return hasMore ? Reply.simple("MORE") : Reply.OK;
  }
}
