package aitta.server.frontend.redis;

import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.frontend.redis.sentinel.Sentinel;
import aitta.server.frontend.redis.sentinel.Sentinel.Endpoint;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The subcommands of {@code SENTINEL} that clients use to discover the master. */
final class SentinelCommands {
  private static final String SUBCOMMANDS =
      "GET-MASTER-ADDR-BY-NAME:3 MASTERS:2 MASTER:3 REPLICAS:3 SLAVES:3 SENTINELS:3 MYID:2 HELP:2";

  private static final List<String> HELP =
      List.of(
          "SENTINEL <subcommand> [<arg> ...]. Subcommands are:",
          "GET-MASTER-ADDR-BY-NAME <master-name>",
          "    Return the host and port of the node that clients should connect to.",
          "MASTER <master-name>",
          "    Describe that node.",
          "MASTERS",
          "    List that node, or nothing if this node does not reach a majority.",
          "SENTINELS <master-name>",
          "    List the other reachable nodes that have a Redis port.",
          "REPLICAS <master-name>, SLAVES <master-name>",
          "    Return an empty list, because every node serves reads and writes.",
          "MYID",
          "    Return the id of this node.",
          "HELP",
          "    Print this help.");

  private SentinelCommands() {}

  static Reply run(Invocation call) {
    if (call.session().isClusterPort()) {
      throw new RedisError(
          "ERR this port is for cluster clients; send SENTINEL to the plain Redis port");
    }
    String subcommand = call.subcommand(SUBCOMMANDS);
    if (subcommand.equals("HELP")) {
      return Reply.all(HELP.stream().map(Reply::simple).toList());
    }
    call.requireReady();
    String name = call.runner().sentinel().masterName();
    if (call.size() == 3 && !call.text(2).equals(name)) {
      if (subcommand.equals("GET-MASTER-ADDR-BY-NAME")) {
        return Reply.NO_ARRAY;
      }
      throw new RedisError("ERR No such master with that name");
    }
    Sentinel.View view = call.runner().sentinel().refresh();
    return switch (subcommand) {
      case "GET-MASTER-ADDR-BY-NAME" ->
          view.master().map(SentinelCommands::address).orElse(Reply.NO_ARRAY);
      case "MASTERS" ->
          Reply.all(view.master().map(master -> master(name, master, view)).stream().toList());
      case "MASTER" -> master(name, view.master().orElseThrow(() -> noQuorum(view)), view);
      case "SENTINELS" ->
          Reply.all(
              view.otherSentinels().stream()
                  .map(other -> Reply.map(fields(other.node().value(), other, "sentinel")))
                  .toList());
      case "MYID" -> Reply.of(view.self().value());
      // REPLICAS and SLAVES list no replicas, so clients send their reads to the master.
      default -> Reply.array();
    };
  }

  private static RedisError noQuorum(Sentinel.View view) {
    return new RedisError(
        "NOQUORUM this node reaches %s of %s nodes, which is not a majority; ask another node"
            .formatted(view.reachable(), view.size()));
  }

  private static Reply address(Endpoint endpoint) {
    return Reply.array(Reply.of(endpoint.address().host()), decimal(endpoint.address().port()));
  }

  private static Reply master(String name, Endpoint master, Sentinel.View view) {
    Map<String, Reply> fields = fields(name, master, "master");
    fields.put("role-reported", Reply.of("master"));
    fields.put("num-slaves", decimal(0));
    fields.put("num-other-sentinels", decimal(view.otherSentinels().size()));
    fields.put("quorum", decimal(view.quorum()));
    return Reply.map(fields);
  }

  private static Map<String, Reply> fields(String name, Endpoint endpoint, String flags) {
    Map<String, Reply> fields = new LinkedHashMap<>();
    fields.put("name", Reply.of(name));
    fields.put("ip", Reply.of(endpoint.address().host()));
    fields.put("port", decimal(endpoint.address().port()));
    fields.put("runid", Reply.of(endpoint.node().value()));
    fields.put("flags", Reply.of(flags));
    return fields;
  }

  private static Reply decimal(int number) {
    return Reply.of(Integer.toString(number));
  }
}
