package aitta.server.frontend.redis;

import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.support.config.HostPort;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The commands that Redis Cluster clients use to discover nodes and their hash slots. */
final class ClusterCommands {
  private ClusterCommands() {}

  static void addTo(CommandTable table) {
    table.addLocal("CLUSTER", -2, ClusterCommands::run);
    for (String name : List.of("READONLY", "READWRITE", "ASKING")) {
      table.addLocal(name, 1, ClusterCommands::run);
    }
  }

  private static Reply run(Invocation call) {
    if (!call.session().isClusterPort()) {
      throw new RedisError("ERR This instance has cluster support disabled");
    }
    call.requireReady(); // A node that is not ready may not know the other nodes yet.
    if (!call.word(0).equals("CLUSTER")) {
      return Reply.OK; // Every node serves reads and writes of every slot.
    }
    ClusterNodes nodes = call.session().nodes();
    Stream<NodeId> open = nodes.open().keySet().stream();
    return switch (call.subcommand("SLOTS:2 SHARDS:2 NODES:2 MYID:2 INFO:2 KEYSLOT:3")) {
      case "SLOTS" -> Reply.all(nodes.slots().stream().map(some -> slots(some, nodes)).toList());
      case "SHARDS" -> Reply.all(open.map(node -> shard(call, node, nodes)).toList());
      case "NODES" -> Reply.of(open.map(node -> line(node, nodes)).collect(Collectors.joining()));
      case "MYID" -> Reply.of(nodes.self().value());
      case "INFO" -> Reply.of(info(nodes));
      default -> Reply.of(Spread.slotOf(call.bytes(2)));
    };
  }

  private static Reply slots(ClusterNodes.Slots some, ClusterNodes nodes) {
    HostPort at = Objects.requireNonNull(nodes.open().get(some.node()));
    Reply id = Reply.of(some.node().value());
    Reply otherAddresses = Reply.array();
    Reply node = Reply.array(Reply.of(at.host()), Reply.of(at.port()), id, otherAddresses);
    return Reply.array(Reply.of(some.first()), Reply.of(some.last()), node);
  }

  private static List<ClusterNodes.Slots> of(NodeId node, ClusterNodes nodes) {
    return nodes.slots().stream().filter(some -> some.node().equals(node)).toList();
  }

  private static Reply shard(Invocation call, NodeId node, ClusterNodes nodes) {
    HostPort at = Objects.requireNonNull(nodes.open().get(node));
    Map<String, Reply> fields = new LinkedHashMap<>();
    fields.put("id", Reply.of(node.value()));
    fields.put(call.runner().protection().tls() == null ? "port" : "tls-port", Reply.of(at.port()));
    fields.put("ip", Reply.of(at.host()));
    fields.put("endpoint", Reply.of(at.host()));
    fields.put("role", Reply.of("master"));
    fields.put("replication-offset", Reply.of(0));
    fields.put("health", Reply.of("online"));
    Stream<Integer> ends = of(node, nodes).stream().flatMap(s -> Stream.of(s.first(), s.last()));
    Map<String, Reply> shard = new LinkedHashMap<>();
    shard.put("slots", Reply.all(ends.map(Reply::of).toList()));
    shard.put("nodes", Reply.array(Reply.map(fields)));
    return Reply.map(shard);
  }

  private static String line(NodeId node, ClusterNodes nodes) {
    HostPort at = Objects.requireNonNull(nodes.open().get(node));
    return String.format(
        "%s %s:%d@0 %smaster - 0 0 1 connected%s\n",
        node,
        at.host(),
        at.port(),
        node.equals(nodes.self()) ? "myself," : "",
        of(node, nodes).stream().map(ClusterCommands::text).collect(Collectors.joining()));
  }

  private static String text(ClusterNodes.Slots slots) {
    return " " + slots.first() + (slots.first() == slots.last() ? "" : "-" + slots.last());
  }

  private static String info(ClusterNodes nodes) {
    return String.join(
        "\r\n",
        "cluster_state:ok",
        "cluster_slots_assigned:" + ClusterNodes.SLOTS,
        "cluster_slots_ok:" + ClusterNodes.SLOTS,
        "cluster_slots_pfail:0",
        "cluster_slots_fail:0",
        "cluster_known_nodes:" + nodes.open().size(),
        "cluster_size:" + nodes.open().size(),
        "cluster_current_epoch:1",
        "cluster_my_epoch:1",
        "");
  }
}
