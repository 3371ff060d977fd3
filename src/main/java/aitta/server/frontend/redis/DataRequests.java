package aitta.server.frontend.redis;

import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.command.BlockTimeout;
import aitta.server.frontend.redis.command.CommandOptions;
import aitta.server.frontend.redis.command.DataCommand;
import aitta.server.frontend.redis.datatype.DataCommands;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.support.security.Role;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** Forwards commands that read or write data to the leader of their keys' range. */
final class DataRequests {
  private static final String OTHER =
      "ERR Copying to another database is not allowed in cluster mode";

  private DataRequests() {}

  static void addTo(CommandTable table) {
    for (DataCommand data : DataCommands.all()) {
      table.add(
          new Command(
              data.name(),
              data.arity(),
              data.isRead() ? Access.READ : Access.WRITE,
              data.keys(),
              data.family(),
              data.blockTimeout() == BlockTimeout.NONE
                  ? (Command.Forwarding) call -> run(call, data)
                  : call -> run(call, data)));
    }
    table.replace("COPY", DataRequests::copy);
  }

  static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static CompletionStage<Reply> run(Invocation call, DataCommand data) {
    byte[] routingKey = call.routingKeyOf(data.keysOf(call.arguments()));
    if (!data.name().startsWith("RESTORE")) {
      call.arguments().forEach(call::checkSize);
    }

    long blockMillis = data.blockTimeout().millis(call);
    if (blockMillis > 0) {
      return call.await(
          routingKey, data.isRead(), call.request(List.of(call.arguments())), blockMillis);
    }
    return call.forward(routingKey, data.isRead(), call.arguments()).thenApply(Reply::encoded);
  }

  /**
   * Handles {@code COPY}. A copy to another database is a {@code DUMP} followed by a {@code
   * RESTORE}, because the two databases may have different leaders.
   */
  private static CompletionStage<Reply> copy(Invocation call) {
    CommandOptions options = CommandOptions.of(call, 3, "DB:1 REPLACE");
    if (!options.has("DB")) {
      return run(call, Objects.requireNonNull(DataCommands.find("COPY")));
    }
    Session session = call.session();
    String bucket =
        session.bucketOf(ConnectionCommands.database(session, call, options.at("DB"), OTHER));
    if (!session.permissions().may(Role.WRITER, bucket)) {
      throw new RedisError("NOPERM COPY requires the writer role on both databases");
    }
    List<byte[]> copy = new ArrayList<>(List.of(ascii("COPY"), call.bytes(1), call.bytes(2)));
    if (options.has("REPLACE")) {
      copy.add(ascii("REPLACE"));
    }
    if (bucket.equals(session.bucket())) {
      byte[] routingKey = call.routingKeyOf(call.arguments().subList(1, 3));
      return call.ask(bucket, routingKey, false, call.request(List.of(copy)))
          .thenApply(Reply::encoded);
    }
    byte[] from = call.bytes(1);
    return call.ask(session.bucket(), from, true, List.of(ascii("DUMP"), from))
        .thenCompose(dump -> {
          byte[] object = dump.bulk();
          return object == null
              ? Reply.of(0).now()
              : call.ask(session.bucket(), from, true, List.of(ascii("PEXPIRETIME"), from))
                  .thenCompose(ends -> restore(call, bucket, object, ends.number(), options));
        });
  }

  private static CompletionStage<Reply> restore(
      Invocation call, String bucket, byte[] object, long expires, CommandOptions options) {
    if (expires < -1) { // The key has expired or was deleted since the DUMP.
      return Reply.of(0).now();
    }
    byte[] to = call.bytes(2);
    byte[] end = ascii(Long.toString(Math.max(0, expires)));
    List<byte[]> restore =
        new ArrayList<>(List.of(ascii("RESTORE"), to, end, object, ascii("ABSTTL")));
    if (options.has("REPLACE")) {
      restore.add(ascii("REPLACE"));
    }
    return call.ask(bucket, to, false, call.request(List.of(restore)))
        .thenApply(reply -> {
          boolean isThere = new String(reply, StandardCharsets.UTF_8).startsWith("-BUSYKEY");
          return isThere ? Reply.of(0) : reply[0] == '-' ? Reply.encoded(reply) : Reply.of(1);
        });
  }
}
