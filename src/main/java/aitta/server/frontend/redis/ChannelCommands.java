package aitta.server.frontend.redis;

import static aitta.server.frontend.redis.DataRequests.ascii;

import aitta.core.model.Key;
import aitta.core.strong.row.Notice;
import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.Command.Handler;
import aitta.server.frontend.redis.channel.Channels;
import aitta.server.frontend.redis.channel.PubSubTopic;
import aitta.server.frontend.redis.channel.PubSubTopic.Kind;
import aitta.server.frontend.redis.command.CommandFamily;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.protocol.RespWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The Pub/Sub commands: {@code PUBLISH}, {@code SUBSCRIBE}, {@code PUBSUB} and their variants. */
final class ChannelCommands {
  private static final List<String> HELP =
      List.of(
          "PUBSUB <subcommand> [<arg> [value] [opt] ...]. Subcommands are:",
          "CHANNELS [<pattern>]",
          "    Return the channels with subscribers that match a pattern (default: '*').",
          "NUMPAT",
          "    Return number of patterns with subscribers.",
          "NUMSUB [<channel> ...]",
          "    Return the number of subscribers of these channels, without those of patterns.",
          "SHARDCHANNELS [<pattern>]",
          "    Return the sharded channels with subscribers that match a pattern.",
          "SHARDNUMSUB [<shardchannel> ...]",
          "    Return the number of subscribers of these sharded channels.",
          "HELP",
          "    Print this help.");

  private ChannelCommands() {}

  static void addTo(CommandTable table) {
    for (Kind kind : Kind.values()) {
      String letter = kind == Kind.PATTERN ? "P" : kind == Kind.SHARDED ? "S" : "";
      KeySpec keys = kind == Kind.SHARDED ? KeySpec.ALL : KeySpec.NONE;
      add(table, letter + "SUBSCRIBE", -2, Access.LISTEN, keys, call -> subscribe(call, kind));
      add(
          table,
          letter + "UNSUBSCRIBE",
          -1,
          Access.ANY_TOKEN,
          keys,
          call -> unsubscribe(call, kind));
    }
    add(table, "PUBSUB", -2, Access.READ, KeySpec.NONE, ChannelCommands::describe);
    table.replace("PUBLISH", call -> publish(call, false));
    table.replace("SPUBLISH", call -> publish(call, true));
  }

  private static void add(
      CommandTable table, String name, int arity, Access access, KeySpec keys, Handler handler) {
    table.add(new Command(name, arity, access, keys, CommandFamily.CHANNEL, handler));
  }

  /** Returns whether a RESP2 client that has subscriptions may send this command. */
  static boolean isForListeners(Command command) {
    return command.name().endsWith("SUBSCRIBE")
        || List.of("PING", "QUIT", "RESET").contains(command.name());
  }

  private static CompletionStage<Reply> publish(Invocation call, boolean isSharded) {
    call.arguments().forEach(call::checkSize);
    PubSubTopic.checkPublishable(call.bytes(1));
    Notice.Published message =
        new Notice.Published(call.session().bucket(), isSharded, call.bytes(1), call.bytes(2));
    return call.channels().publish(message).thenApply(Reply::of);
  }

  /** Subscribes the client. Each subscription takes effect when its confirmation is written. */
  private static CompletionStage<Reply> subscribe(Invocation call, Kind kind) {
    Session session = call.session();
    Channels channels = call.channels();
    List<byte[]> names = call.from(1);
    if (kind == Kind.SHARDED) {
      call.routingKeyOf(names);
    }
    if (kind == Kind.PATTERN && names.stream().anyMatch(one -> one.length > Key.MAX_NAME_BYTES)) {
      throw new RedisError(
          "ERR pattern is too long; the limit is " + Key.MAX_NAME_BYTES + " bytes");
    }
    List<PubSubTopic> topics =
        names.stream().map(name -> channels.topic(session.bucket(), kind, name)).toList();
    Subscriptions subscriptions = session.subscriptions();
    subscriptions.reserve(topics);
    return channels
        .expect(topics)
        .thenApply(done ->
            out -> {
              for (PubSubTopic topic : topics) {
                subscriptions.add(channels, topic);
                confirm(call, subscriptions, kind, topic.bytes(), out);
              }
            });
  }

  private static CompletionStage<Reply> unsubscribe(Invocation call, Kind kind) {
    Subscriptions subscriptions = call.session().subscriptions();
    List<byte[]> names =
        call.size() > 1
            ? call.from(1)
            : subscriptions.of(kind).stream().map(PubSubTopic::bytes).toList();
    Reply confirmations =
        out -> {
          for (byte[] name : names) {
            subscriptions.remove(kind, name);
            confirm(call, subscriptions, kind, name, out);
          }
          if (names.isEmpty()) {
            confirm(call, subscriptions, kind, null, out);
          }
        };
    return confirmations.now();
  }

  /**
   * Writes the confirmation of a subscribe or unsubscribe, which includes the client's number of
   * subscriptions. Sharded channels are counted separately from channels and patterns.
   */
  private static void confirm(
      Invocation call,
      Subscriptions subscriptions,
      Kind kind,
      byte @Nullable [] name,
      RespWriter out) {
    out.push(3);
    out.bulk(call.word(0).toLowerCase(Locale.ROOT));
    out.bulk(name);
    out.integer(subscriptions.count(kind == Kind.SHARDED));
  }

  /**
   * Handles {@code PUBSUB}. A Redis Cluster client gets only the subscriptions on this node,
   * because such clients query every node and add up the replies. Other clients get the
   * subscriptions on all nodes.
   */
  private static CompletionStage<Reply> describe(Invocation call) {
    String what =
        call.subcommand("CHANNELS:-2 NUMPAT:2 NUMSUB:-2 SHARDCHANNELS:-2 SHARDNUMSUB:-2 HELP:2");
    Kind kind =
        what.equals("NUMPAT")
            ? Kind.PATTERN
            : what.startsWith("SHARD") ? Kind.SHARDED : Kind.CHANNEL;
    if (what.equals("HELP")) {
      return Reply.all(HELP.stream().map(Reply::simple).toList()).now();
    }
    boolean isOfNames = what.endsWith("NUMSUB");
    if (isOfNames && call.size() == 2) {
      return Reply.array().now();
    }
    if (!isOfNames && call.size() > 3) {
      throw call.wrongArity();
    }
    List<String> names =
        isOfNames ? call.from(2).stream().map(ChannelCommands::text).toList() : List.of();
    byte[] pattern = !isOfNames && call.size() == 3 ? call.bytes(2) : ascii("*");
    boolean isEverywhere = !call.session().isClusterPort();
    return call.channels()
        .find(call.session().bucket(), kind, names, pattern, isEverywhere)
        .thenApply(found ->
            kind == Kind.PATTERN
                ? Reply.of(found.size())
                : Reply.all(isOfNames ? counts(names, found) : names(found)));
  }

  private static String text(byte[] name) {
    return new String(name, StandardCharsets.ISO_8859_1);
  }

  private static Reply name(String text) {
    return Reply.of(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static List<Reply> names(Map<String, Long> found) {
    return found.keySet().stream().map(ChannelCommands::name).toList();
  }

  private static List<Reply> counts(List<String> names, Map<String, Long> found) {
    return names.stream()
        .flatMap(name -> Stream.of(name(name), Reply.of(Objects.requireNonNull(found.get(name)))))
        .toList();
  }
}
