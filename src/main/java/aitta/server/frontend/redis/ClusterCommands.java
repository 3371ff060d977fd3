package aitta.server.frontend.redis;

import aitta.core.model.NodeId;
import aitta.core.model.Spread;
import aitta.server.frontend.redis.Command.Access;
import aitta.server.frontend.redis.command.KeySpec;
import aitta.server.frontend.redis.protocol.RedisError;
import aitta.server.frontend.redis.protocol.Reply;
import aitta.server.support.config.HostPort;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The commands that Redis Cluster clients use to discover nodes and their hash slots. */
final class ClusterCommands {
  private ClusterCommands() {}

  static void addTo(CommandTable table) {
    table.add("CLUSTER", -2, Access.ANY_TOKEN, KeySpec.NONE, ClusterCommands::cluster);
    for (String name : List.of("READONLY", "READWRITE", "ASKING")) {
      table.add(
          name, 1, Access.ANY_TOKEN, KeySpec.NONE, call -> answer(call, nodes -> Reply.OK).now());
    }
  }

  private static Reply answer(Invocation call, Function<ClusterNodes, Reply> answer) {
    if (!call.session().isClusterPort()) {
      throw new RedisError("ERR This instance has cluster support disabled");
    }
    call.requireReady(); // A node that is not ready may not know the other nodes yet.
    return answer.apply(call.session().nodes());
  }

  private static CompletionStage<Reply> cluster(Invocation call) {
    return answer(
            call,
            nodes ->
                switch (call.subcommand("SLOTS:2 SHARDS:2 NODES:2 MYID:2 INFO:2 KEYSLOT:3")) {
                  case "SLOTS" -> slots(nodes);
                  case "SHARDS" -> shards(nodes, call.session().isEncrypted());
                  case "NODES" -> Reply.of(nodes(nodes));
                  case "MYID" -> Reply.of(nodes.self().value());
                  case "INFO" -> Reply.of(info(nodes));
                  default -> Reply.of(Spread.slotOf(call.bytes(2)));
                })
        .now();
  }

  private static Reply slots(ClusterNodes nodes) {
    List<ClusterNodes.Slots> slots = nodes.slots();
    return out -> {
      out.array(slots.size());
      for (ClusterNodes.Slots some : slots) {
        HostPort at = Objects.requireNonNull(nodes.open().get(some.node()));
        out.array(3);
        out.integer(some.first());
        out.integer(some.last());
        out.array(4);
        out.bulk(at.host());
        out.integer(at.port());
        out.bulk(some.node().value());
        out.array(0); // The node has no additional addresses.
      }
    };
  }

  private static List<ClusterNodes.Slots> of(NodeId node, ClusterNodes nodes) {
    return nodes.slots().stream().filter(some -> some.node().equals(node)).toList();
  }

  private static Reply shards(ClusterNodes nodes, boolean isEncrypted) {
    return out -> {
      out.array(nodes.open().size());
      nodes
          .open()
          .forEach(
              (node, at) -> {
                List<ClusterNodes.Slots> slots = of(node, nodes);
                out.map(2);
                out.bulk("slots");
                out.array(2 * slots.size());
                for (ClusterNodes.Slots some : slots) {
                  out.integer(some.first());
                  out.integer(some.last());
                }
                out.bulk("nodes");
                out.array(1);
                out.map(7);
                out.bulk("id");
                out.bulk(node.value());
                out.bulk(isEncrypted ? "tls-port" : "port");
                out.integer(at.port());
                out.bulk("ip");
                out.bulk(at.host());
                out.bulk("endpoint");
                out.bulk(at.host());
                out.bulk("role");
                out.bulk("master");
                out.bulk("replication-offset");
                out.integer(0);
                out.bulk("health");
                out.bulk("online");
              });
    };
  }

  private static String nodes(ClusterNodes nodes) {
    return nodes.open().keySet().stream()
        .map(node -> line(node, nodes))
        .collect(Collectors.joining());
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
