package aitta.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.Alert;
import aitta.api.ClusterReport;
import aitta.api.MovePlan;
import aitta.api.RepairReport;
import aitta.api.ReplicationReport;
import aitta.api.text.Json;
import aitta.cli.CommandLineRun;
import aitta.cli.output.Console;
import aitta.client.AittaClient;
import aitta.client.MemoryCluster;
import aitta.client.ScriptedNode.RecordedRequest;
import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.client.Value;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the subcommands import, bucket, status, ring, locate, explain, repair, leave, remove and
 * completion.
 */
class ClusterSubcommandsTest {
  @TempDir Path folder;
  private final MemoryCluster cluster = new MemoryCluster(3);
  private final CommandLineRun aitta = new CommandLineRun(cluster);

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void subcommandsPrintBucketSizesAndKeysWithConflictingVersions() {
    String sizes = "{\"buckets\":[{\"bucket\":\"barn\",\"keys\":3,\"bytes\":2048}]}";
    cluster.intercept(request ->
        request.target().contains("include=size") ? ScriptedResponse.json(200, sizes) : null);
    assertThat(aitta.run("bucket list --long --prefix ba")).isZero();
    assertThat(aitta.out().lines().map(line -> line.split("  +")))
        .containsExactly(
            new String[] {"BUCKET", "KEYS", "SIZE"}, new String[] {"barn", "3", "2.0 KiB"});
    assertThat(aitta.run("bucket list -l -o raw")).isZero();
    assertThat(aitta.out()).isEqualTo("barn\t3\t2048\n");
    String found = "{\"conflicts\":[{\"bucket\":\"barn\",\"key\":\"r%%20e\",\"siblings\":2}]%s}";
    cluster.intercept(request ->
        ScriptedResponse.json(
            200, found.formatted(request.target().contains("cursor") ? "" : ",\"next\":\"x\"")));
    assertThat(aitta.run("conflicts -o raw")).isZero();
    assertThat(aitta.out()).isEqualTo("barn\tr e\t2\n".repeat(2));
    assertThat(aitta.run("conflicts barn -o json")).isZero();
    assertThat(aitta.out().lines().toList().get(0))
        .isEqualTo("{\"bucket\":\"barn\",\"key\":\"r%20e\",\"siblings\":2}");
    assertThat(cluster.requests("GET /v1/conflicts?bucket=barn")).hasSize(2);
    assertThat(aitta.run("conflicts .barn")).isEqualTo(2);
  }

  @Test
  void bucketSubcommandsCanListConfigureAndEmptyBuckets() {
    try (AittaClient client = TestClients.of(cluster.urls())) {
      client.put(Key.of("barn", "rye"), Value.text("x"));
      client.put(Key.of("bird", "owl"), Value.text("x"));
    }
    assertThat(aitta.run("bucket list --prefix ba")).isZero();
    assertThat(aitta.out().lines()).containsExactly("barn");
    assertThat(aitta.run("bucket list -o json")).isZero();
    assertThat(aitta.out().lines())
        .containsExactly("{\"bucket\":\"barn\"}", "{\"bucket\":\"bird\"}");
    assertThat(aitta.run("bucket set barn conflicts=latest w=2 strict=true ttl=7d r=one")).isZero();
    assertThat(cluster.requests("PUT /v1/buckets/barn").get(1).text())
        .isEqualTo(
            "{\"conflicts\":\"latest\",\"w\":2,\"strict\":true,\"ttl\":\"7d\",\"r\":\"one\"}");
    assertThat(aitta.run("bucket set barn ttl=none")).isZero();
    assertThat(aitta.err().lines()).containsExactly("ttl: 7d -> none");
    assertThat(aitta.run("bucket get barn -o raw")).isZero();
    assertThat(aitta.out()).contains("conflicts\tlatest", "ttl\tnone");
    assertThat(aitta.run("bucket reset barn")).isZero();
    assertThat(aitta.err().lines()).contains("conflicts: latest -> siblings", "w: 2 -> quorum");
    assertThat(aitta.run("bucket get barn -o json")).isZero();
    assertThat(aitta.out()).contains("\"conflicts\" : \"siblings\"");
    assertThat(aitta.run("bucket delete-keys barn --prefix r --wait 999999d")).isZero();
    assertThat(aitta.err()).contains("delete: 7 keys").contains("done");
    assertThat(aitta.run("bucket delete-keys bird --all --no-wait")).isZero();
    assertThat(aitta.err()).contains("/v1/buckets/bird/deletions/1");
    aitta.run("list barn -o raw");
    assertThat(aitta.out()).isEmpty();
  }

  @Test
  void deleteKeysSubcommandExitsWithAnErrorIfTheDeletionFailsOrTimesOut() {
    String report =
        "{\"id\":\"1\",\"bucket\":\"b\",\"prefix\":\"\",\"state\":\"%s\",\"deleted\":3,"
            + "\"detail\":\"a reason\"}";
    cluster.intercept(request ->
        request.path().contains("/deletions/")
            ? ScriptedResponse.json(200, report.formatted("failed"))
            : null);
    assertThat(aitta.run("bucket delete-keys b --all")).isEqualTo(1);
    assertThat(aitta.err()).contains("the deletion failed: a reason");
    cluster.intercept(request ->
        request.path().contains("/deletions/")
            ? ScriptedResponse.json(200, report.formatted("running"))
            : null);
    assertThat(aitta.run("bucket delete-keys b --all --wait 1ms")).isEqualTo(6);
    assertThat(aitta.err()).contains("it continues").contains("a reason");
  }

  @Test
  void statusCommandPrintsTheNodesInTableRawOrJsonFormat() throws IOException {
    assertThat(aitta.run("status")).isZero();
    assertThat(aitta.out())
        .contains("ring version 1", "NODE  STATUS", "n3    up", "2.0 KiB")
        .containsPattern("n2 .* 1.1.0 +abc1")
        .containsPattern("n3 .* 1.2.0 +abc2");
    assertThat(aitta.run("status -o raw")).isZero();
    assertThat(aitta.out().lines()).hasSize(3).allMatch(line -> line.split("\t").length == 19);
    assertThat(aitta.run("status -o json")).isZero();
    assertThat(Json.MAPPER.readValue(aitta.out(), ClusterReport.class).nodes()).hasSize(3);
  }

  @Test
  void statusCommandShowsTheProgressOfKeyRangeTransfersBetweenNodes() {
    cluster.intercept(request ->
        ScriptedResponse.json(
            200,
            "{\"node\":\"n1\",\"replicas\":3,\"ranges\":16,\"ringVersion\":2,\"nodes\":[],"
                + "\"transfers\":[{\"range\":4,\"from\":null,\"to\":\"n2\",\"bytesDone\":1024,"
                + "\"bytesTotal\":4096,\"bytesPerSecond\":512,\"etaSeconds\":95}],\"heldUpBy\":[]}"));
    aitta.run("status");
    assertThat(aitta.out()).contains("RANGE  FROM  TO", "1.0 KiB  4.0 KiB  512 B/s  1m35s");
  }

  @Test
  void statusCommandSaysWhenAnUpgradeCanBeFinalized() {
    assertThat(statusAtLevel(2, "n2", "n3"))
        .contains("upgrade n2, n3")
        .doesNotContain("aitta finalize");
    assertThat(statusAtLevel(2)).contains("run 'aitta finalize'");
    assertThat(statusAtLevel(3)).doesNotContain("upgrade");
  }

  private String statusAtLevel(int level, String... behind) {
    ClusterReport.Upgrade upgrade = new ClusterReport.Upgrade(level, 3, List.of(behind));
    ClusterReport report =
        new ClusterReport(
            "n1", 3, 16, 2, List.of(), List.of(), List.of(), List.of(), "3", List.of(), upgrade);
    cluster.intercept(request -> ScriptedResponse.json(200, Json.text(report)));
    assertThat(aitta.run("status")).isZero();
    return aitta.out();
  }

  @Test
  void statusCommandShowsDiskUsageAndTheHintedHandoffBacklogPerNode() {
    cluster.intercept(request ->
        ScriptedResponse.json(
            200,
            "{\"node\":\"n1\",\"replicas\":3,\"ranges\":16,\"ringVersion\":2,\"nodes\":[{\"id\":"
                + "\"n1\",\"zone\":\"z\",\"weight\":1,\"status\":\"up\",\"hintsHeld\":9,"
                + "\"hintsFor\":{\"n2\":7,\"n3\":2},\"diskFull\":true,\"http\":\"here\","
                + "\"usedBytes\":2048,\"freeBytes\":512}],\"transfers\":[],\"heldUpBy\":[]}"));
    aitta.run("status");
    assertThat(aitta.out())
        .containsPattern("USED +FREE\nn1 .* 2.0 KiB +512 B")
        .contains("n1: holds hints (7 for n2, 2 for n3)");
    aitta.run("status -o raw");
    assertThat(aitta.out()).contains("\t9\t0\tfull\there\t");
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 20, 48, 49, 64})
  void statusFitsInto100ColumnsAndOmitsNothing(int nameLength) {
    String id = "n".repeat(nameLength);
    String zone = "z".repeat(nameLength);
    String http = "[2001:0db8:85a3:1111:2222:8a2e:0370:7334]:18080";
    long large = 999_999_999_999L;
    String ranges = IntStream.range(0, 200).boxed().toList().toString();
    ClusterReport.State state = new ClusterReport.State("draining", 75, "is draining " + ranges);
    ClusterReport.Node node =
        new ClusterReport.Node(
            id,
            http,
            http,
            zone,
            0.125,
            ClusterReport.Status.UNREACHABLE,
            "2.2.0-SNAPSHOT",
            "0123456789ab-dirty",
            4096,
            large,
            large,
            large,
            Map.of(id, large),
            4096,
            true,
            0,
            null,
            large,
            large,
            zone,
            "2027-01-05T12:00:00Z",
            "warming-up",
            List.of(state));
    ClusterReport report =
        new ClusterReport(
            id,
            3,
            4096,
            large,
            List.of(node, node),
            List.of(new ClusterReport.Transfer(4095, id, id, large, large, large, large)),
            List.of(),
            List.of(),
            zone + "=3",
            List.of(Alert.critical("any", id, ranges + " " + "/path".repeat(50))),
            new ClusterReport.Upgrade(4, 5, List.of(id, id, id)));
    cluster.intercept(request -> ScriptedResponse.json(200, Json.text(report)));

    assertThat(aitta.run("status")).isZero();
    assertThat(aitta.out().lines()).allSatisfy(line -> assertThat(line).hasSizeLessThan(101));
    assertThat(aitta.out()).contains(id, zone, http, "warming-up", "0123456789ab-dirty", "1m15s");
    assertThat(aitta.out().replaceAll("\\s", ""))
        .contains(ranges.replace(" ", "") + "/path".repeat(50));
  }

  @Test
  void ringLocateAndExplainSubcommandsShowWhichNodesHoldTheReplicas() {
    assertThat(aitta.run("ring")).isZero();
    assertThat(aitta.out().lines()).hasSize(17);
    Key key = Key.of("b", "a/b");
    assertThat(aitta.run("locate b a/b -o raw")).isZero();
    assertThat(aitta.out()).startsWith(key.token() + "\t" + key.range(16) + "\tn");
    assertThat(aitta.run("explain b a%2Fb --encoded")).isZero();
    assertThat(aitta.out()).contains("n1    owner  ok         v1", "n2    owner  no answer  -");
    assertThat(aitta.run("explain b k -o json")).isZero();
    assertThat(aitta.out()).contains("\"dot\" : \"a:1\"");
  }

  @Test
  void repairCommandWaitsUntilTheClusterReportsCompletion() throws IOException {
    AtomicInteger reports = new AtomicInteger();
    cluster.intercept(request -> {
      if (!request.line().equals("GET /v1/cluster/repair")) {
        return null;
      }
      boolean run = reports.incrementAndGet() > 2;
      return ScriptedResponse.json(
          200,
          ("{\"ranges\":[{\"range\":0,\"lastRun\":%s,\"keysCompared\":2,\"keysRepaired\":1,"
                  + "\"inSync\":true,\"waitingFor\":[]}],\"heldUpBy\":[]}")
              .formatted(run ? "\"2026-11-22T00:00:00Z\"" : "null"));
    });
    assertThat(aitta.run("repair --range 0 -o json")).isZero();
    assertThat(reports).hasValue(3);
    assertThat(Json.MAPPER.readValue(aitta.out(), RepairReport.class).ranges()).hasSize(1);
    assertThat(aitta.err()).contains("repair: 1 ranges").contains("done");
    assertThat(cluster.requests("POST"))
        .extracting(RecordedRequest::target)
        .containsExactly("/v1/cluster/repair?range=0");
  }

  @Test
  void repairTimeoutExitsWithCodeSix() {
    assertThat(aitta.run("repair --wait 1ms --progress none")).isEqualTo(6);
    assertThat(aitta.err()).isEmpty();
    assertThat(aitta.run("repair --no-wait --range 3 --accept-loss")).isEqualTo(6);
    assertThat(cluster.requests("POST").get(1).target()).contains("range=3", "accept-loss=true");
    assertThat(aitta.err()).contains("accepted: 2", "no answer from n2, n3");
    assertThat(aitta.run("repair --status --range 99")).isEqualTo(2);
    assertThat(aitta.run("repair --status")).isZero();
    assertThat(aitta.out()).contains("LAST-RUN").contains("2026-11-22T00:00:00Z");
    assertThat(cluster.requests("POST")).hasSize(2);
  }

  @Test
  void acceptingNothingFailsOnlyWhileReplicasAreCatchingUp() {
    assertThat(aitta.run("status -o json")).isZero();
    String status = aitta.out();
    for (int behind : List.of(0, 1)) {
      String report = status.replaceAll("(\"catchingUp\" ?: ?)[0-9]+", "$1 " + behind);
      cluster.intercept(request ->
          request.target().contains("accept-loss")
              ? ScriptedResponse.json(202, "{\"accepted\":0,\"silent\":[]}")
              : request.target().equals("/v1/cluster") ? ScriptedResponse.json(200, report) : null);
      assertThat(aitta.run("repair --accept-loss --no-wait")).isEqualTo(behind == 0 ? 0 : 6);
    }
    assertThat(aitta.err()).contains("accepted: 0", "start or remove");
  }

  @Test
  void dryRunOfRepairWithAcceptLossFlagOnlyListsTheAffectedKeyRanges() {
    assertThat(aitta.run("repair --accept-loss --dry-run")).isZero();
    assertThat(aitta.out().lines()).hasSize(3).first().asString().startsWith("RANGE");
    assertThat(cluster.requests(""))
        .extracting(RecordedRequest::line)
        .containsExactly("POST /v1/cluster/repair?accept-loss=true&dry-run=true");
    assertThat(aitta.run("repair --dry-run")).isEqualTo(2);
  }

  @Test
  void leaveAndRemoveSubcommandsWaitUntilTheNodeHasLeftTheCluster() {
    AtomicInteger reports = new AtomicInteger();
    cluster.intercept(request ->
        request.line().equals("GET /v1/cluster") && reports.incrementAndGet() > 3
            ? ScriptedResponse.json(
                200,
                "{\"node\":\"n1\",\"replicas\":3,\"ranges\":16,\"ringVersion\":2,"
                    + "\"nodes\":[],\"transfers\":[],\"heldUpBy\":[]}")
            : null);
    assertThat(aitta.run("leave n2 --progress plain")).isZero();
    assertThat(aitta.err()).contains("leave n2: 16 ranges").contains("done");
    assertThat(aitta.run("remove n3 --force")).isZero();
    assertThat(aitta.run("leave n1 --no-wait --force")).isZero();
    assertThat(cluster.requests("POST"))
        .extracting(RecordedRequest::target)
        .filteredOn(target -> !target.contains("dry-run"))
        .containsExactlyInAnyOrder(
            "/v1/cluster/nodes/n2/leave",
            "/v1/cluster/nodes/n3/remove?force=true",
            "/v1/cluster/nodes/n1/leave?force=true");
    cluster.intercept(request -> null);
    assertThat(aitta.run("remove n3 --wait 1ms")).isEqualTo(6);
    assertThat(aitta.run("leave n1 --dry-run")).isZero();
    assertThat(aitta.out()).contains("3      n1    n2");
    assertThat(aitta.run("remove n1 --dry-run -o json")).isZero();
    assertThat(aitta.out()).contains("\"moves\"");
  }

  @Test
  void outputNamesTheNodeThatBlocksARemovalOrRepair() {
    String held = ",\"heldUpBy\":[{\"node\":\"n3\",\"reason\":\"unreachable\",\"ranges\":7}]}";
    String ranges = "{\"ranges\":[{\"range\":0,\"lastRun\":null,\"waitingFor\":[]}]";
    String nodes =
        "{\"nodes\":[{\"id\":\"n2\",\"status\":\"removed\",\"rangesOwned\":7,\"hintsFor\":{}}],"
            + "\"transfers\":[]";
    cluster.intercept(request ->
        request.line().equals("GET /v1/cluster/repair")
            ? ScriptedResponse.json(200, ranges + held)
            : request.line().equals("GET /v1/cluster")
                ? ScriptedResponse.json(200, nodes + held)
                : null);
    assertThat(aitta.run("remove n2 --wait 1ms")).isEqualTo(6);
    assertThat(aitta.err())
        .contains("remove n2: 0%, 0 ranges, 0/s; waiting for n3 (unreachable)")
        .contains("not done yet; it continues; waiting for n3 (unreachable)");
    assertThat(aitta.run("repair --wait 1ms")).isEqualTo(6);
    assertThat(aitta.err()).contains("it continues; waiting for n3 (unreachable)");
    assertThat(aitta.run("status")).isZero();
    assertThat(aitta.out()).contains("n2    removed");
  }

  @Test
  void unreachableNodeIsReportedWithItsRestartCommand() {
    String clusterReport =
        "{\"nodes\":[{\"id\":\"n3\",\"status\":\"unreachable\",\"hintsFor\":{},\"start\":\"start-n3\"}],"
            + "\"transfers\":[],\"heldUpBy\":[],"
            + "\"alerts\":[{\"severity\":\"critical\",\"message\":\"Start n3.\"}]}";
    cluster.intercept(request ->
        request.line().equals("GET /v1/cluster")
            ? ScriptedResponse.json(200, clusterReport)
            : ScriptedResponse.problem(503, "quorum-not-met").with("Retry-After", "60"));
    String notice = "Node n3 can't be reached; restart it with: start-n3";
    assertThat(aitta.run("put b k v --deadline 60s")).isEqualTo(6);
    assertThat(aitta.err()).contains(notice);
    assertThat(aitta.run("status")).isZero();
    assertThat(aitta.out()).contains("critical: Start n3.");
  }

  @Test
  void httpParameterNamesInServerErrorsAreReplacedWithCommandLineFlags() {
    String problem = "{\"type\":\"/problems/%s\",\"title\":\"No\",\"status\":%d,\"detail\":\"%s\"}";
    cluster.intercept(request ->
        ScriptedResponse.json(
                409, problem.formatted("membership-conflict", 409, "repeat this with force=true"))
            .with("Content-Type", "application/problem+json"));
    assertThat(aitta.run("remove n2")).isEqualTo(1);
    assertThat(aitta.err()).contains("repeat this with --force");
    cluster.intercept(request ->
        ScriptedResponse.json(
                400, problem.formatted("invalid-request", 400, "parameter 'w' is 'x', 'q' too"))
            .with("Content-Type", "application/problem+json"));
    assertThat(aitta.run("put b k v --w x")).isEqualTo(2);
    assertThat(aitta.err()).contains("No: --w is 'x', 'q' too");
  }

  @Test
  void completionScriptContainsSubcommandsAndFlags() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(out);
    int code =
        CommandLineRun.commandLine(new Console(System.in, stream, stream, false))
            .execute("completion");
    assertThat(code).isZero();
    assertThat(out.toString())
        .contains("complete -F", "--if-absent", "delete-keys", "--verify-only")
        .doesNotContain("die-with-parent");
  }

  @Test
  void restoreCommandFailsIfTheBackupDirectoryDoesNotExist() {
    assertThat(aitta.run("restore nowhere")).isEqualTo(1);
    assertThat(aitta.err()).isEqualToIgnoringNewLines("aitta: nowhere is not a folder");
  }

  @Test
  void importContinuesAfterAnInvalidLineIfTheSkipBadFlagIsSet() throws IOException {
    String good = "{\"key\":\"%s\",\"value\":\"MQ==\"}\n";
    String bad = good.formatted("b").replace("value", "valuf");
    Path file =
        Files.writeString(folder.resolve("f"), good.formatted("a") + bad + good.formatted("c"));
    assertThat(aitta.run("import b " + file)).isEqualTo(1);
    assertThat(aitta.err()).contains("line 2 can't be read: 'valuf' is unknown");
    assertThat(aitta.run("import b " + file + " -o raw --skip-bad " + folder.resolve("bad")))
        .isZero();
    assertThat(aitta.out()).isEqualTo("b\t2\t0\tno\t0\n");
    assertThat(aitta.err()).contains("skipped 1 entries; those that could be saved are in ");
    assertThat(folder.resolve("bad")).hasContent(bad);
    Path same =
        // Appending rejected lines to the input file itself would make the import run forever.
        folder.resolve(".").resolve("f");
    assertThat(aitta.run("import b " + file + " --skip-bad " + same)).isEqualTo(2);
    assertThat(aitta.run("export b " + folder.resolve("b.tar.gz"))).isEqualTo(2);
  }

  @Test
  void importSelectsCsvByFileExtensionOrFormatOption() throws IOException {
    Path table = Files.writeString(folder.resolve("stock.CSV"), "key;value\nrye;12 sacks\n");
    assertThat(aitta.run("import barn " + table)).as(aitta.err()).isZero();
    assertThat(aitta.run("get barn rye")).isZero();
    assertThat(aitta.out()).isEqualTo("12 sacks");
    aitta.input("key,name,price\n17,Rye,\"2,50\"\n");
    assertThat(aitta.run("import barn --format csv --verify -o raw")).as(aitta.err()).isZero();
    assertThat(aitta.out()).isEqualTo("barn\t1\t0\tyes\t0\n");
    assertThat(aitta.run("get barn 17")).isZero();
    assertThat(aitta.out()).isEqualTo("{\"name\":\"Rye\",\"price\":\"2,50\"}");
    assertThat(aitta.run("bucket create shop --strong")).isZero();
    assertThat(aitta.err()).contains("consistency: eventual -> strong");
    assertThat(aitta.run("import shop --format csv -o raw")).as(aitta.err()).isZero();
    assertThat(aitta.out()).isEqualTo("shop\t2\t0\tno\t0\n");
    assertThat(aitta.run("get shop 17 --map price")).isZero();
    assertThat(aitta.out()).isEqualTo("2,50");
    assertThat(aitta.run("import shop")).isEqualTo(1);
    assertThat(aitta.err()).contains("line 1 can't be read", "--format tar, csv or tsv");
    assertThat(aitta.run("export barn " + folder.resolve("barn.csv"))).isEqualTo(2);
  }

  @Test
  void importSkipsAKeyWithTooManySiblingsIfTheSkipBadFlagIsSet() throws IOException {
    String two = "{\"key\":\"a\",\"siblings\":[{\"value\":\"MQ==\"},{\"value\":\"Mg==\"}]}\n";
    Path file = Files.writeString(folder.resolve("f"), two + two.replace("\"a\"", "\"b\""));
    cluster.intercept(request ->
        request.path().endsWith("/a") ? ScriptedResponse.problem(409, "too-many-siblings") : null);
    assertThat(aitta.run("import b " + file)).isEqualTo(1);
    assertThat(aitta.err()).contains("key a: ");
    Path bad = folder.resolve("bad");
    assertThat(aitta.run("import b " + file + " --verify --skip-bad " + bad)).isZero();
    assertThat(aitta.err()).contains("skipped 1 entries; those that could be saved are in ");
    assertThat(bad).content().contains("\"key\":\"a\"").doesNotContain("\"key\":\"b\"");
  }

  @Test
  void leaveReportsThatItCannotFollowTheProgress() {
    cluster.intercept(request ->
        request.method().equals("GET") ? ScriptedResponse.problem(401, "unauthenticated") : null);
    assertThat(aitta.run("leave n2 --wait 1ms")).isEqualTo(6);
    assertThat(aitta.err()).contains("The progress is unknown");
  }

  @Test
  void departuresAndCancellationsShowTheExpectedResult() {
    ReplicationReport.Node node =
        new ReplicationReport.Node("n1", "z", "*", 8, 4, 0, 12, 0, 0, 0.75, 1024L, 3072L, 2048L);
    String plan = Json.text(new MovePlan(List.of(), List.of(node), 4096, List.of("Too small.")));
    cluster.intercept(request ->
        request.method().equals("POST")
            ? ScriptedResponse.json(request.target().contains("dry-run") ? 200 : 202, plan)
            : null);
    for (String line : List.of("leave n2 --dry-run", "remove n2 --no-wait", "leave n2 --cancel")) {
      assertThat(aitta.run(line)).as(aitta.err()).isZero();
      assertThat(aitta.out()).contains("4.0 KiB").containsPattern("75% +3.0 KiB +2.0 KiB");
      assertThat(aitta.err()).contains("Warning: Too small.");
    }
    assertThat(aitta.run("leave n2 --cancel --dry-run")).isEqualTo(2);
    assertThat(cluster.requests("POST /v1/cluster/nodes/n2/cancel-leave")).hasSize(1);
  }

  @Test
  void leaveStopsWaitingWhenItIsCancelled() {
    AtomicInteger polls = new AtomicInteger();
    String report =
        "{\"node\":\"n1\",\"nodes\":[{\"id\":\"n2\",\"status\":\"%s\",\"hintsFor\":{}}],\"transfers\":[],\"heldUpBy\":[]}";
    cluster.intercept(request ->
        request.line().equals("GET /v1/cluster")
            ? ScriptedResponse.json(
                200, report.formatted(polls.incrementAndGet() < 5 ? "leaving" : "up"))
            : null);
    assertThat(aitta.run("leave n2 --wait 1m")).isEqualTo(1);
    assertThat(aitta.err()).contains("cancelled").doesNotContain("done");
  }

  @Test
  void reservationThroughAnOlderNodeFallsBackToTheCheckWithAWarning() {
    String ok = "{\"node\":\"n2\",\"ok\":true,\"obstacles\":[],\"missing\":[]}";
    cluster.intercept(request ->
        request.method().equals("POST")
            ? ScriptedResponse.problem(405, "method-not-allowed")
            : ScriptedResponse.json(200, ok));
    assertThat(aitta.run("ok-to-stop n2 --reserve")).as(aitta.err()).isZero();
    assertThat(aitta.err()).contains("not reserved");
    assertThat(aitta.run("ok-to-stop n2 --reserve --cancel")).isEqualTo(2);
  }
}
