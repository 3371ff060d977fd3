package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.api.ClusterReport;
import aitta.api.text.Json;
import aitta.cli.CommandLineRun;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tests the command line's subcommands and their flags against real nodes. */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class SubcommandsIT {
  @TempDir Path folder;
  private final CommandLineRun aitta;
  private final String bucket = Paths.fresh("verbs");

  SubcommandsIT(TestCluster cluster) {
    this.aitta =
        new CommandLineRun(cluster.nodes().stream().map(TestNode::url).toArray(String[]::new));
  }

  private int run(String line) {
    return aitta.run(line.replace("BUCKET", bucket).split(" "));
  }

  @Test
  void putGetAndDeleteWorkWithFilesAndStandardInput() throws IOException {
    byte[] bytes = {0, 1, (byte) 0xff, '\n'};
    Path file = Files.write(folder.resolve("value"), bytes);
    assertThat(run("put BUCKET k --file " + file + " --type image/png --w all --strict")).isZero();
    assertThat(run("get BUCKET k --r all --strict --timeout 60s")).isZero();
    assertThat(aitta.bytes()).isEqualTo(bytes);
    assertThat(run("get BUCKET k -o table")).isZero();
    assertThat(aitta.out()).contains("image/png");
    assertThat(aitta.input("from standard input").run("put", bucket, "k")).isZero();
    assertThat(run("get BUCKET k --file " + file)).isZero();
    assertThat(file).hasContent("from standard input");
    assertThat(run("delete BUCKET k")).isZero();
    assertThat(run("get BUCKET k")).isEqualTo(3);
    assertThat(run("put BUCKET a%2Fb%00 x --encoded --content-encoding br")).isZero();
    assertThat(run("get BUCKET a%2Fb%00 --encoded")).isZero();
    assertThat(aitta.out()).isEqualTo("x");
  }

  @Test
  void finalizeReportsTheFeatureLevel() {
    assertThat(run("finalize")).as(aitta.err()).isZero();
    assertThat(aitta.out()).contains("The cluster has feature level");
  }

  @Test
  void contextsReconcileSiblings() throws IOException {
    assertThat(run("put BUCKET k one --beside")).isZero();
    assertThat(run("put BUCKET k two --beside -o json")).isZero();
    String etag = Json.MAPPER.readTree(aitta.out()).path("etag").asText();
    assertThat(run("get BUCKET k")).isEqualTo(4);
    assertThat(run("get BUCKET k --sibling " + etag)).isZero();
    assertThat(aitta.out()).isEqualTo("two");
    assertThat(run("get BUCKET k -o json")).isEqualTo(4);
    String context = Json.MAPPER.readTree(aitta.out()).path("context").asText();
    assertThat(run("put BUCKET k three --context " + context)).isZero();
    assertThat(run("get BUCKET k")).isZero();
    assertThat(aitta.out()).isEqualTo("three");
    assertThat(run("put BUCKET k v --context nonsense")).isEqualTo(2);
  }

  @Test
  void refusalInAnEventualBucketNamesTheCommandThatCreatesAStrongOne() {
    assertThat(run("add BUCKET visits")).isEqualTo(1);
    assertThat(aitta.err()).contains("aitta bucket create " + bucket + " --strong");
    assertThat(run("bucket set BUCKET ttl=7d")).isZero();
    assertThat(run("bucket create BUCKET --strong")).as(aitta.err()).isZero();
    assertThat(run("add BUCKET visits")).isZero();
    assertThat(run("bucket create BUCKET --strong -o raw")).as("repeated, with keys").isZero();
    assertThat(aitta.out()).contains("consistency\tstrong", "ttl\t7d");
    assertThat(run("put BUCKET-used k v")).isZero();
    assertThat(run("bucket create BUCKET-used --strong")).isEqualTo(1);
    assertThat(aitta.err()).contains("has keys");
  }

  @Test
  void conditionalWritesAndTtlChangesWorkInAStrongBucket() {
    assertThat(run("bucket create BUCKET --strong")).as(aitta.err()).isZero();
    assertThat(run("delete BUCKET k --if-absent")).isZero();
    assertThat(run("put BUCKET k three --if-absent")).isZero();
    assertThat(run("delete BUCKET k --if-absent")).isEqualTo(5);
    assertThat(run("put BUCKET k four --if-absent")).isEqualTo(5);
    assertThat(run("put BUCKET k four --if-match *")).isZero();
    assertThat(run("delete BUCKET k --if-match nonsense")).isEqualTo(5);
    assertThat(run("put BUCKET brief x --ttl 1h")).isZero();
    assertThat(run("touch BUCKET brief --ttl 1s")).isZero();
    await().until(() -> run("get BUCKET brief") == 3);
    assertThat(run("touch BUCKET brief --ttl 1h")).isEqualTo(3);
    assertThat(run("put BUCKET a%2Fb x --encoded")).isZero();
    assertThat(run("touch BUCKET a%2Fb --encoded --ttl 1h")).isZero();
  }

  @Test
  void deleteAcceptsEncodedKeysQuorumsAndContexts() throws IOException {
    assertThat(run("put BUCKET a%2Fb x --encoded --timeout 60s")).isZero();
    assertThat(run("explain BUCKET a%2Fb --encoded")).isZero();
    assertThat(aitta.out()).contains("n1", "n2", "n3");
    assertThat(run("locate BUCKET a%2Fb --encoded -o raw")).isZero();
    assertThat(run("delete BUCKET a%2Fb --encoded --strict --w all --timeout 60s")).isZero();
    assertThat(run("get BUCKET a%2Fb --encoded")).isEqualTo(3);

    assertThat(run("put BUCKET k one --beside -o json")).isZero();
    String context = Json.MAPPER.readTree(aitta.out()).path("context").asText();
    assertThat(run("put BUCKET k two --beside")).isZero();
    assertThat(run("delete BUCKET k --context " + context)).isZero();
    // The sibling that the delete's context did not cover survives.
    assertThat(run("get BUCKET k -o json")).isEqualTo(4);
    assertThat(aitta.out()).contains("dHdv").doesNotContain("b25l");
    assertThat(run("delete BUCKET k --beside")).isZero();
    assertThat(run("get BUCKET k")).isEqualTo(4);
    assertThat(run("delete BUCKET k")).isZero();
    assertThat(run("get BUCKET k")).isEqualTo(3);
  }

  @Test
  void flagsAddressFieldsOfMapsSetsAndSortedSets() {
    assertThat(run("bucket create BUCKET --strong")).as(aitta.err()).isZero();
    assertThat(run("put BUCKET cart 2 --map apples")).isZero();
    assertThat(run("add BUCKET cart 3 --map apples --ttl 1h")).isZero();
    assertThat(run("get BUCKET cart --map apples")).isZero();
    assertThat(aitta.out().strip()).isEqualTo("5");
    assertThat(run("explain BUCKET cart --map apples")).isZero();
    assertThat(run("delete BUCKET cart --map apples")).isZero();
    assertThat(run("get BUCKET cart")).isEqualTo(3);

    assertThat(run("put BUCKET tags --set red")).isZero();
    assertThat(run("get BUCKET tags --set red")).isZero();
    assertThat(run("explain BUCKET tags --set red")).isZero();
    assertThat(run("delete BUCKET tags --set red")).isZero();
    assertThat(run("add BUCKET tags --set red")).isNotZero(); // A set member is not a number.

    assertThat(run("put BUCKET scores 7 --ranking bob")).isZero();
    assertThat(run("add BUCKET scores 5 --ranking an%6E --encoded")).isZero();
    assertThat(run("get BUCKET scores --order lowest --limit 1")).isZero();
    assertThat(aitta.out()).contains("ann").doesNotContain("bob");
    assertThat(run("get BUCKET scores --ranking bob")).isZero();
    assertThat(run("explain BUCKET scores --ranking bob")).isZero();
    assertThat(run("delete BUCKET scores --ranking bob")).isZero();
  }

  @Test
  void batchRunsOneOperationPerInputLine() {
    StringBuilder lines = new StringBuilder();
    for (int i = 0; i < 250; i++) {
      String value = Base64.getEncoder().encodeToString(("v" + i).getBytes(StandardCharsets.UTF_8));
      lines.append(
          "{\"op\":\"put\",\"bucket\":\"%s\",\"key\":\"b%d\",\"value\":\"%s\"}\n"
              .formatted(bucket, i, value));
    }
    lines.append("{\"op\":\"get\",\"bucket\":\"%s\",\"key\":\"b7\"}\n".formatted(bucket));
    assertThat(aitta.input(lines.toString()).run("batch --timeout 60s -o json")).isZero();
    assertThat(aitta.out().lines()).hasSize(251);
    assertThat(aitta.out()).endsWith("\"status\":200}\n").contains("\"value\":\"djc=\"");
    aitta.input(lines.toString());
    assertThat(run("batch - --size 90 --r one --w all --strict --timeout 60s -o raw")).isZero();
    assertThat(aitta.out().lines()).hasSize(251);
  }

  @Test
  void bucketPropertiesCanBeSetAndReset() {
    assertThat(run("bucket set BUCKET conflicts=latest w=all ttl=7d")).isZero();
    assertThat(aitta.out()).contains("latest", "all", "7d");
    assertThat(run("bucket set BUCKET conflicts=nonsense")).isEqualTo(2);
    assertThat(run("bucket reset BUCKET")).isZero();
    await()
        .until(
            () -> run("bucket get BUCKET -o raw") == 0 && aitta.out().contains("conflicts\tsib"));
  }

  @Test
  void statusRingAndLocateDescribeTheCluster() throws IOException {
    assertThat(run("status")).isZero();
    assertThat(aitta.out()).contains("n1", "n2", "n3");
    assertThat(run("status -o json")).isZero();
    ClusterReport report = Json.MAPPER.readValue(aitta.out(), ClusterReport.class);
    assertThat(run("ring -o raw")).isZero();
    assertThat(aitta.out().lines()).hasSize(report.ranges());
    assertThat(run("locate BUCKET k -o raw")).isZero();
    assertThat(aitta.out()).contains("n1").contains("n2").contains("n3");
  }

  @Test
  void repairSubcommandStartsARepairAndReportsItsProgress(TestCluster cluster) {
    // The comparison must find no difference, so all owners need all earlier writes.
    cluster.awaitHintsDelivered();
    run("put BUCKET k v --w all");
    assertThat(run("repair --range 3 --wait 3m --progress plain")).isZero();
    assertThat(aitta.err()).contains("repair: 1 ranges").contains("done");
    assertThat(aitta.out()).startsWith("RANGE");
    // A range is not in sync while a node's last status report still mentions a hint.
    await("range 3 to be in sync")
        .until(() -> run("repair --status --range 3") == 0 && aitta.out().contains("yes"));
    assertThat(run("repair --status -o raw")).isZero();
    assertThat(aitta.out().lines()).hasSize(16);
    assertThat(run("repair --no-wait")).isZero();
    assertThat(run("repair --range 99 --no-wait")).isIn(2, 3);
    assertThat(run("repair --accept-loss --dry-run -o raw")).isZero();
    assertThat(aitta.out()).isEmpty(); // The report is empty because no data would be lost.
    assertThat(run("repair --range 3 --accept-loss --no-wait")).isZero();
  }

  @Test
  void scrubFindsNothingOnHealthyNodes() {
    assertThat(run("scrub --wait 3m")).as(aitta.err()).isZero();
    assertThat(aitta.out()).containsPattern("n1 +no +\\S+Z +- +-");
    assertThat(run("scrub --no-wait")).isZero();
  }
}
