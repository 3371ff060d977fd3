package aitta.multijvm;

import aitta.cluster.Reply;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Mocks API responses in the browser. The tests use them to display cluster states in the console
 * that are too large or too short-lived to set up with real nodes.
 */
final class ConsoleMockResponses {
  private static final List<String> POSTED = new CopyOnWriteArrayList<>();

  private ConsoleMockResponses() {}

  /**
   * Returns the URL suffixes of the requests sent to {@code /v1/cluster/nodes/n2} since the last
   * call of {@link #transfers}.
   */
  static List<String> posted() {
    return POSTED;
  }

  /**
   * Mocks a cluster that node n4 is joining in a new zone. Eight ranges are waiting to move to n4,
   * and one transfer is in progress.
   */
  static void transfers(Page page) {
    POSTED.clear();
    page.route(
        "**/v1/cluster",
        route -> {
          ObjectNode cluster = fetched(route);
          ObjectNode joining = cluster.path("nodes").get(1).deepCopy();
          joining
              .put("id", "n4")
              .put("zone", "attic")
              .put("status", "joining")
              .put("bytes", 1 << 20);
          ((ArrayNode) cluster.path("nodes")).add(joining);
          ((ArrayNode) cluster.path("transfers"))
              .addObject()
              .put("range", 3)
              .put("from", "n1")
              .put("to", "n4")
              .put("bytesDone", 3 << 20)
              .put("bytesTotal", 9 << 20)
              .put("bytesPerSecond", 1 << 20)
              .put("etaSeconds", 6);
          respond(route, 200, cluster);
        });
    page.route(
        "**/v1/cluster/ring",
        route -> {
          ObjectNode ring = fetched(route);
          for (int i = 0; i < 8; i++) {
            ((ArrayNode) ring.path("ranges").get(i).path("pending")).add("n4");
          }
          respond(route, 200, ring);
        });
    page.route(
        "**/v1/openapi.json",
        route -> {
          ObjectNode api = fetched(route);
          ((ObjectNode) api.path("paths"))
              .putObject("/v1/cluster/nodes/{id}/leave")
              .putObject("post");
          respond(route, 200, api);
        });
    page.route(
        "**/v1/cluster/nodes/n2/**",
        route -> {
          POSTED.add(route.request().url().replaceFirst(".*/n2", ""));
          ObjectNode plan = Reply.JSON.createObjectNode();
          plan.putArray("nodes")
              .addObject()
              .put("id", "n4")
              .put("sharePlanned", 0.75)
              .put("usedBytes", 1 << 20)
              .put("usedBytesPlanned", 2 << 20)
              .put("capacityBytes", 4 << 20);
          ArrayNode moves = plan.putArray("moves");
          for (int i = 0; i < 2; i++) {
            moves.addObject().put("range", i).put("from", "n2").put("to", "n4");
          }
          boolean isDryRun = route.request().url().endsWith("dry-run=true");
          respond(route, isDryRun ? 200 : 202, plan);
        });
  }

  /** Mocks a new plan that adds the region us, whose only node n3 is catching up. */
  static void newRegion(Page page) {
    page.route(
        "**/v1/cluster/replicas",
        route -> {
          ObjectNode report =
              fetched(route).put("plan", "*=2,us=1").put("ranges", 16).put("rangesChanging", 6);
          ArrayNode regions = report.put("bytesToCopy", 6 << 20).putArray("regions");
          regions.addObject().put("name", "*").put("replicas", 2);
          regions.addObject().put("name", "us").put("replicas", 1);
          ((ObjectNode) report.path("nodes").get(2)).put("region", "us").put("rangesToReceive", 6);
          report.putArray("heldUpBy").addObject().put("node", "n3").put("reason", "catching-up");
          respond(route, 200, report);
        });
  }

  /** Mocks a cluster of 24 nodes with long names and 4096 ranges. */
  static void large(Page page) {
    int ranges = 4096;
    int size = 24;
    page.route(
        "**/v1/cluster",
        route -> {
          ObjectNode cluster = fetched(route);
          ObjectNode model = cluster.path("nodes").get(0).deepCopy();
          ArrayNode nodes = cluster.put("ranges", ranges).put("ringVersion", 999).putArray("nodes");
          for (int i = 0; i < size; i++) {
            nodes.add(
                model
                    .deepCopy()
                    .put("id", name(i))
                    .put("zone", "zone-" + i % 5)
                    .put("bytes", 7L << 40));
          }
          respond(route, 200, cluster.put("node", name(0)));
        });
    ObjectNode ring = Reply.JSON.createObjectNode().put("version", 999).put("replicas", 3);
    ArrayNode all = ring.putArray("ranges");
    for (int i = 0; i < ranges; i++) {
      ObjectNode one = all.addObject().put("range", i).put("from", "%032x".formatted(i));
      one.put("to", "%032x".formatted(i)).put("version", 1).putArray("pending");
      ArrayNode owners = one.putArray("owners");
      for (int place = 0; place < 3; place++) {
        owners.add(name((i / 40 + place * 7) % size));
      }
    }
    page.route("**/v1/cluster/ring", route -> respond(route, 200, ring));
  }

  /** Mocks 20 warnings and then a critical alert, and 4096 ranges of which n1 leads every other. */
  static void troubled(Page page) {
    page.route(
        "**/v1/cluster",
        route -> {
          ObjectNode cluster = fetched(route);
          ArrayNode alerts = cluster.putArray("alerts");
          for (int i = 0; i <= 20; i++) {
            alerts
                .addObject()
                .put("kind", "catching-up")
                .put("severity", i == 20 ? "critical" : "warning")
                .put("message", "Alert " + i + " has a message that is as long as a real one.");
          }
          respond(route, 200, cluster);
        });
    ObjectNode report = Reply.JSON.createObjectNode();
    report.putArray("databases");
    ArrayNode ranges = report.putArray("ranges");
    for (int i = 0; i < 4096; i++) {
      ObjectNode range = ranges.addObject().put("range", i);
      range.put("leader", i % 2 == 0 ? "n1" : null).putArray("followers");
    }
    page.route("**/v1/cluster/leaders", route -> respond(route, 200, report));
  }

  /**
   * Mocks a continuous backup with an interval of one minute, on nodes whose clocks are years
   * behind the browser's. The last backup is two minutes old on n1 and four minutes old on n2.
   * Requests for the list of backups fail.
   */
  static void overdueBackup(Page page) {
    page.route(
        "**/v1/cluster",
        route -> {
          ObjectNode cluster = fetched(route);
          cluster
              .putArray("alerts")
              .addObject()
              .put("kind", "backup-overdue")
              .put("severity", "critical")
              .put("node", "n2")
              .put("message", "The continuous backup is overdue on n2.");
          respond(route, 200, cluster);
        });
    ObjectNode settings =
        Reply.JSON.createObjectNode().put("backup.schedule", "shop every 1m keep 7d");
    page.route("**/v1/cluster/settings", route -> respond(route, 200, settings));
    page.route("**/v1/cluster/backup", route -> refuse(route, 429, "the node is busy"));
    String report =
        """
        {"name": "shop", "state": "running", "bytes": 0, "nodes": [
          {"node": "n1", "state": "running", "bytes": 0, "saved": "2020-01-01T09:58:00Z"},
          {"node": "n2", "state": "running", "bytes": 0, "saved": "2020-01-01T09:56:00Z"},
          {"node": "n3", "state": "unreachable", "bytes": 0}]}
        """;
    Map<String, String> headers = Map.of("Date", "Wed, 01 Jan 2020 10:00:00 GMT");
    page.route(
        "**/v1/cluster/backup/shop",
        route -> route.fulfill(new Route.FulfillOptions().setHeaders(headers).setBody(report)));
  }

  private static String name(int i) {
    return "storehouse-%02d.rack-%d.example".formatted(i, i % 5);
  }

  /**
   * Mocks authentication: requests without {@code token} get 401, and requests for the key
   * "forbidden" get 403.
   */
  static void requireToken(Page page, String token) {
    page.route(
        url -> url.contains("/v1/") || url.endsWith("/metrics"),
        route -> {
          String sent = route.request().headers().get("authorization");
          if (!("Bearer " + token).equals(sent)) {
            refuse(route, 401, "a token is missing or is not valid here");
          } else if (route.request().url().endsWith("/forbidden")) {
            refuse(route, 403, "token 'secret' lacks the role reader");
          } else {
            route.resume();
          }
        });
  }

  private static void refuse(Route route, int status, String detail) {
    respond(
        route, status, Reply.JSON.createObjectNode().put("status", status).put("detail", detail));
  }

  private static ObjectNode fetched(Route route) {
    try {
      return (ObjectNode) Reply.JSON.readTree(route.fetch().body());
    } catch (java.io.IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private static void respond(Route route, int status, JsonNode document) {
    route.fulfill(
        new Route.FulfillOptions()
            .setStatus(status)
            .setHeaders(Map.of("Content-Type", "application/json"))
            .setBody(document.toString()));
  }
}
