package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import aitta.api.ExplainReport;
import aitta.cli.CommandLineRun;
import aitta.client.AittaClient;
import aitta.client.BatchOperation;
import aitta.client.BatchOptions;
import aitta.client.ListOptions;
import aitta.client.ListOptions.Include;
import aitta.client.ListedKey;
import aitta.client.ReadResult;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import aitta.cluster.TestNode;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests listings, export, import and bulk deletion through the Java client and the command line,
 * against real nodes.
 */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ListingCommandsIT {
  private static final int KEYS = 2500;

  /**
   * Write options with w=all. A listing reads each range from a single, arbitrary owner, so the
   * tests write to all owners.
   */
  private static final WriteOptions TO_ALL =
      WriteOptions.DEFAULT.w("all").timeout(TestLimits.REQUEST);

  @TempDir Path folder;
  private final Path dataDir;
  private final TestClient http;
  private final AittaClient client;
  private final CommandLineRun aitta;
  private final String bucket = Paths.fresh("list");

  ListingCommandsIT(TestCluster cluster) {
    String[] urls = cluster.nodes().stream().map(TestNode::url).toArray(String[]::new);
    this.dataDir = cluster.node(0).dataDir();
    this.http = cluster.client(0);
    this.client = TestClients.of(urls);
    this.aitta = new CommandLineRun(urls);
  }

  @AfterEach
  void close() {
    client.close();
  }

  private int run(String line) {
    return aitta.run(line.replace("BUCKET", bucket).split(" "));
  }

  private void fill() {
    List<BatchOperation> puts = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      puts.add(BatchOperation.put(Key.of(bucket, "k%04d".formatted(i)), Value.text("value " + i)));
    }
    for (int i = 0; i < KEYS; i += 500) {
      client.batch(
          puts.subList(i, i + 500), BatchOptions.DEFAULT.w("all").timeout(TestLimits.REQUEST));
    }
    client.put(new Key(bucket, new byte[] {0, '/', (byte) 0xff}), Value.text("odd"), TO_ALL);
    client.put(Key.of(bucket, ".."), new Value(new byte[0], "text/x-none", "gzip"), TO_ALL);
    client.put(Key.of(bucket, "two"), Value.text("1"), TO_ALL.beside());
    client.put(Key.of(bucket, "two"), Value.text("22"), TO_ALL.beside());
    client.put(Key.of(bucket, "brief"), Value.text("x"), TO_ALL.ttl(Duration.ofDays(9)));
    awaitListed(bucket, KEYS + 4);
  }

  /**
   * Waits until a listing of the bucket has the given number of keys. A listing may lag behind
   * writes by a few seconds.
   */
  private void awaitListed(String where, long keys) {
    await().until(() -> client.buckets().keys(where).count() == keys);
  }

  @Test
  @Tag("extended")
  void clientAndCommandLineListInspectAndDeleteKeys() {
    fill();
    assertThat(client.buckets().list(bucket)).containsExactly(bucket);
    assertThat(
            client
                .buckets()
                .keys(bucket, ListOptions.DEFAULT.pageSize(300))
                .map(listed -> listed.key().encodedName()))
        .hasSize(KEYS + 4)
        .doesNotHaveDuplicates()
        .startsWith("%00%2F%FF", "..", "brief", "k0000")
        .endsWith("k2499", "two");
    byte[] prefix = "k1".getBytes(StandardCharsets.UTF_8);
    byte[] after = "k1990".getBytes(StandardCharsets.UTF_8);
    List<ListedKey> some =
        client
            .buckets()
            .keys(bucket, ListOptions.DEFAULT.prefix(prefix).after(after).include(Include.VALUES))
            .toList();
    assertThat(some).hasSize(9);
    assertThat(new String(some.get(0).versions().get(0).value(), StandardCharsets.UTF_8))
        .isEqualTo("value 1991");
    byte[] two = "two".getBytes(StandardCharsets.UTF_8);
    ListedKey siblings =
        client
            .buckets()
            .keys(bucket, ListOptions.DEFAULT.prefix(two).include(Include.META))
            .findFirst()
            .orElseThrow();
    assertThat(siblings.versions()).hasSize(2);
    assertThat(siblings.size()).isEqualTo(3);

    assertThat(client.buckets().conflicts(bucket).map(conflict -> conflict.toKey()))
        .containsExactly(Key.of(bucket, "two"));
    assertThat(client.buckets().sizes(bucket))
        .singleElement()
        .satisfies(size -> assertThat(size.keys()).isEqualTo(KEYS + 4));

    ExplainReport report = client.explain(Key.of(bucket, "two"));
    assertThat(report.replicas())
        // A fallback node may briefly hold a hint.
        .filteredOn(replica -> !replica.fallback())
        .hasSize(3)
        .allMatch(ExplainReport.Replica::answered);
    assertThat(run("explain BUCKET two")).isZero();
    assertThat(aitta.out().lines())
        .filteredOn(line -> !line.contains("fallback"))
        .hasSize(1 + 3 * 2);

    assertThat(run("conflicts BUCKET --encoded -o raw")).isZero();
    assertThat(aitta.out()).isEqualTo(bucket + "\ttwo\t2\n");
    assertThat(run("bucket list --long -o raw --prefix " + bucket)).isZero();
    assertThat(aitta.out()).startsWith(bucket + "\t" + (KEYS + 4) + "\t");
    assertThat(run("list BUCKET --limit 2 --encoded --strict")).isZero();
    assertThat(aitta.out().lines()).containsExactly("%00%2F%FF", "..");
    assertThat(run("list BUCKET --prefix t --long")).isZero();
    assertThat(aitta.out().lines()).hasSize(3);
    assertThat(run("bucket list --prefix " + bucket)).isZero();
    assertThat(aitta.out().lines()).containsExactly(bucket);
    assertThat(run("bucket delete-keys BUCKET --prefix k --wait 3m")).isZero();
    assertThat(aitta.err()).contains("delete: 2500 keys").contains("done");
    awaitListed(bucket, 4);
    await("the deletes to show in a listing")
        .untilAsserted(() -> {
          assertThat(run("list BUCKET --after brief -o raw")).isZero();
          assertThat(aitta.out()).isEqualTo("two\n");
        });
    assertThat(run("bucket delete-keys BUCKET --prefix %00 --encoded --progress none")).isZero();
    awaitListed(bucket, 3);
    assertThat(run("bucket delete-keys BUCKET --all --no-wait")).isZero();
    assertThat(aitta.err()).contains("/deletions/");
    awaitListed(bucket, 0);
  }

  @Test
  @Tag("extended")
  void bucketsAreExportedAndImportedAsNdjsonAndTar() throws IOException {
    fill();
    for (String ending : List.of("ndjson", "tar")) {
      Path file = folder.resolve("bucket." + ending);
      String other = bucket + "-" + ending;
      assertThat(run("export BUCKET " + file + " --verify -o raw")).isZero();
      assertThat(aitta.out()).isEqualTo(bucket + "\t" + (KEYS + 4) + "\tyes\t0\n");
      assertThat(file).isNotEmptyFile();
      assertThat(run("import " + other + " " + file + " --verify -o raw")).isZero();
      assertThat(aitta.out()).isEqualTo(other + "\t" + (KEYS + 4) + "\t0\tyes\t0\n");
      assertThat(client.get(Key.of(other, "two")).values()).hasSize(2);
      assertThat(client.get(Key.of(other, "..")).values())
          .containsExactly(new Value(new byte[0], "text/x-none", "gzip"));
      ReadResult.Found brief = (ReadResult.Found) client.get(Key.of(other, "brief"));
      assertThat(brief.version().expires()).isNotNull();
      client.delete(Key.of(other, "k0077"));
      assertThat(run("import " + other + " " + file + " --verify-only")).isEqualTo(1);
      assertThat(aitta.err()).contains("different: k0077");
    }
    Path odd = Files.writeString(folder.resolve("odd"), "of something else");
    String note = " --checkpoint " + folder.resolve("note");
    String out = "export BUCKET " + odd + " --format tar --prefix k%31 --encoded --progress none";
    assertThat(run(out + note)).isEqualTo(2);
    assertThat(run(out + note + " --restart -o raw")).isZero();
    assertThat(aitta.out()).isEqualTo(bucket + "\t1000\tno\t0\n");
    String in = "import BUCKET-odd " + odd + " --format tar --progress none --restart --skip-bad ";
    assertThat(run(in + folder.resolve("bad") + note)).isZero();
    awaitListed(bucket + "-odd", 1000);
    assertThat(folder).isDirectoryNotContaining(path -> Files.isDirectory(path));
  }

  /**
   * Only an empty bucket can become strong, so a bucket that has keys must be converted by export
   * and import.
   */
  @Test
  void eventualBucketIsMigratedToAStrongOneByExportAndImport() throws IOException {
    String strong = bucket + "-strong";
    String all = "w=all&timeout=60s";
    http.putJson(Paths.bucket(bucket), "{\"conflicts\":\"latest\"}").expect(200);
    http.putJson(Paths.bucket(strong), "{\"consistency\":\"strong\",\"together\":true}")
        .expect(200);
    http.put(Paths.key(bucket, "brief") + "?ttl=9d&" + all, "x").expect(204);
    http.put(Paths.key(bucket, "rye") + "?" + all, "twelve sacks").expect(204);
    http.put(Paths.key(bucket, "visits") + "?" + all, "41").expect(204);
    awaitListed(bucket, 3);

    Path before = folder.resolve("before.ndjson");
    assertThat(run("export BUCKET " + before)).as(aitta.err()).isZero();
    assertThat(run("import " + strong + " " + before + " --verify")).as(aitta.err()).isZero();
    assertThat(http.get(Paths.key(strong, "rye")).expect(200).text()).isEqualTo("twelve sacks");

    ReadResult.Found brief = (ReadResult.Found) client.get(Key.of(strong, "brief"));
    ReadResult.Found original = (ReadResult.Found) client.get(Key.of(bucket, "brief"));
    assertThat(brief.version().expires())
        .isCloseTo(original.version().expires(), within(1, ChronoUnit.HOURS));

    Path after = folder.resolve("after.ndjson");
    assertThat(run("export " + strong + " " + after + " --partial")).as(aitta.err()).isZero();
    assertThat(withoutTimes(after)).hasSize(3).isEqualTo(withoutTimes(before));
    assertThat(http.post(Paths.key(strong, "visits") + "/add?number=1", "").expect(200).text())
        .isEqualTo("42");
  }

  @Test
  void exportRefusesTheDirectoryOfARunningNode() {
    String file = folder.resolve("out").toString();
    assertThat(aitta.run("export", bucket, file, "--data-dir", dataDir.toString())).isOne();
    assertThat(aitta.err()).contains("is in use by process");
  }

  @Test
  void mapsCanBeImportedOnlyIntoAStrongBucket() throws IOException {
    client.buckets().createStrong(bucket);
    client.put(Key.of(bucket, "barley"), Value.text("two sacks"));
    client.add(Key.of(bucket, "order").inMap("apples"), 2);
    client.put(Key.of(bucket, "order").inMap("pears"), Value.text("many"));
    client.put(Key.of(bucket, "rye"), Value.text("twelve sacks"));
    Path file = folder.resolve("fields.ndjson");
    assertThat(run("export BUCKET " + file)).as(aitta.err()).isZero();

    String eventual = bucket + "-eventual";
    // The import repeats a slow write, which could otherwise leave two equal siblings.
    http.putJson(Paths.bucket(eventual), "{\"conflicts\":\"latest\"}").expect(200);
    client.put(Key.of(eventual, "order"), Value.text("kept"));
    assertThat(run("import " + eventual + " " + file)).isEqualTo(1);
    assertThat(aitta.err())
        .contains(
            "key order/map/apples",
            "aitta bucket create " + eventual + " --strong",
            "records written: 1");
    assertThat(client.get(Key.of(eventual, "barley")).single()).contains(Value.text("two sacks"));
    assertThat(client.get(Key.of(eventual, "order")).single()).contains(Value.text("kept"));
    assertThat(client.get(Key.of(eventual, "rye")).single()).isEmpty();

    client.buckets().createStrong(bucket + "-copy");
    assertThat(run("import BUCKET-copy " + file + " --restart --verify")).as(aitta.err()).isZero();
    Path again = folder.resolve("again.ndjson");
    assertThat(run("export BUCKET-copy " + again)).as(aitta.err()).isZero();
    assertThat(Files.readAllLines(again)).hasSize(4).isEqualTo(Files.readAllLines(file));
  }

  /** Returns the lines of an export with timestamps blanked, because an import assigns new ones. */
  private static List<String> withoutTimes(Path file) throws IOException {
    return Files.readAllLines(file).stream()
        .map(line -> line.replaceAll("\\d{4}-\\d\\d-\\d\\dT[\\d:.]+Z", ""))
        .toList();
  }
}
