package aitta.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.cli.CommandLineRun;
import aitta.cli.output.Console;
import aitta.cli.output.Console.CheckedOutput;
import aitta.client.ScriptedNode.RecordedRequest;
import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.client.Value;
import aitta.client.WriteOptions;
import aitta.core.model.Key;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the subcommands get, put, delete, touch, list and batch. */
class KeySubcommandsTest extends WithMemoryCluster {
  private static final WriteOptions AS_SIBLING = WriteOptions.DEFAULT.beside();

  @Test
  void putStoresTheArgumentAndGetPrintsItUnchanged() {
    assertThat(aitta.run("put", "barn", "rye", "twelve sacks")).isZero();
    assertThat(aitta.out()).startsWith("ETAG").contains("v1");
    assertThat(client.get(Key.of("barn", "rye")).single()).contains(Value.text("twelve sacks"));
    assertThat(aitta.run("get barn rye")).isZero();
    assertThat(aitta.out()).isEqualTo("twelve sacks");
  }

  @Test
  void putReadsTheValueFromAFileOrStandardInput() throws IOException {
    byte[] bytes = {0, 1, (byte) 0xff, '\n'};
    Path file = Files.write(folder.resolve("value"), bytes);
    assertThat(aitta.run("put b k --type image/png --content-encoding br -f " + file)).isZero();
    assertThat(client.get(Key.of("b", "k")).single()).contains(new Value(bytes, "image/png", "br"));
    assertThat(aitta.input(bytes).run("put b k2")).isZero();
    assertThat(aitta.input(bytes).run("put b k3 --file -")).isZero();
    for (String key : List.of("k", "k2", "k3")) {
      assertThat(aitta.run("get b " + key)).isZero();
      assertThat(aitta.bytes()).isEqualTo(bytes);
    }
    Path copy = folder.resolve("copy");
    assertThat(aitta.run("get b k --file " + copy)).isZero();
    assertThat(copy).hasBinaryContent(bytes);
    assertThat(aitta.bytes()).isEmpty();
    assertThat(aitta.run("put b k text -f " + file)).isEqualTo(2);
    assertThat(aitta.run("put b k -f " + folder.resolve("none"))).isEqualTo(1);
    assertThat(aitta.err()).contains("there is no file");
  }

  @Test
  void flagsAreSentAsQueryParametersAndHeaders() {
    aitta.run("put b k v --w all --strict --timeout 3s --ttl 7d");
    aitta.run("put b k v --context c1");
    aitta.run("put b k v --beside");
    aitta.run("put b k2 v --if-absent");
    aitta.run("put b k2 v --if-match v4");
    aitta.run("delete b k2 --if-match * --w 1");
    aitta.run("get b k --r one --strict --timeout 50ms");
    // A subcommand that is slow also asks which nodes are unreachable.
    List<RecordedRequest> request =
        cluster.node(0).requests().stream()
            .filter(one -> !one.line().equals("GET /v1/cluster"))
            .toList();
    assertThat(request)
        .extracting(RecordedRequest::line)
        .containsExactly(
            "PUT /v1/buckets/b/keys/k?w=all&strict=true&timeout=3s&ttl=7d",
            "PUT /v1/buckets/b/keys/k",
            "PUT /v1/buckets/b/keys/k",
            "PUT /v1/buckets/b/keys/k2",
            "PUT /v1/buckets/b/keys/k2",
            "DELETE /v1/buckets/b/keys/k2?w=1",
            "GET /v1/buckets/b/keys/k?r=one&strict=true&timeout=50ms");
    assertThat(request.get(1).header("Aitta-Context")).isEqualTo("c1");
    assertThat(request.get(2).header("Aitta-Context")).isEqualTo("none");
    assertThat(request.get(3).header("If-None-Match")).isEqualTo("*");
    assertThat(request.get(4).header("If-Match")).isEqualTo("\"v4\"");
    assertThat(request.get(5).header("If-Match")).isEqualTo("*");
  }

  @Test
  void missingKeyExitsWithCodeThree() {
    cluster.createStrong("b");
    assertThat(aitta.run("get b none")).isEqualTo(3);
    assertThat(aitta.err()).isEqualTo("aitta: the key does not exist" + System.lineSeparator());
    assertThat(aitta.run("touch b none --ttl 1h")).isEqualTo(3);
    assertThat(aitta.run("delete b none")).isZero();
  }

  @Test
  void getCommandExitsWithCodeFourAndListsTheVersionsIfTheKeyHasSiblings() throws IOException {
    client.put(Key.of("b", "k"), Value.text("one"), AS_SIBLING);
    client.put(Key.of("b", "k"), Value.text("two!"), AS_SIBLING);
    assertThat(aitta.run("get b k")).isEqualTo(4);
    assertThat(aitta.out()).isEmpty();
    assertThat(aitta.err()).contains("--sibling ETAG", "v1", "v2");
    assertThat(aitta.run("get b k --output json")).isEqualTo(4);
    assertThat(aitta.out()).endsWith("}" + System.lineSeparator());
    JsonNode json = Json.MAPPER.readTree(aitta.out());
    assertThat(json.path("siblings").get(1).path("value").binaryValue())
        .isEqualTo("two!".getBytes(StandardCharsets.UTF_8));
    assertThat(json.path("context").asText()).isEqualTo("c1-2");
    assertThat(aitta.run("get b k --sibling v1")).isZero();
    assertThat(aitta.out()).isEqualTo("one");
    assertThat(aitta.run("get b k --sibling \"v2\"")).isZero();
    assertThat(aitta.run("get b k --sibling v9")).isEqualTo(3);
    assertThat(aitta.err()).contains("no version with the ETag v9");
  }

  @Test
  void failedPreconditionExitsWithCodeFive() {
    cluster.createStrong("b");
    aitta.run("put b k v");
    assertThat(aitta.run("put b k v --if-absent")).isEqualTo(5);
    assertThat(aitta.run("delete b k --if-match nonsense")).isEqualTo(5);
    assertThat(aitta.run("touch b k --ttl 1h")).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "400, invalid-request, 2",
    "401, unauthenticated, 7",
    "403, forbidden, 7",
    "409, too-many-siblings, 1",
    "409, strong-bucket-required, 1",
    "413, value-too-large, 1",
    "429, overloaded, 6",
    "503, quorum-not-met, 6"
  })
  void errorResponsesMapToExitCodesAndOneLineMessages(int status, String name, int code) {
    // A Retry-After beyond the deadline prevents a retry.
    cluster.intercept(request -> ScriptedResponse.problem(status, name).with("Retry-After", "60"));
    assertThat(aitta.run("put b k v --deadline 60s")).isEqualTo(code);
    assertThat(aitta.err().lines()).singleElement().asString().startsWith("aitta: T: D");
    assertThat(aitta.err().contains("may have taken effect")).isEqualTo(status == 503);
  }

  @Test
  void unreachableClusterExitsWithCodeSix() {
    CommandLineRun unreachable = new CommandLineRun("http://127.0.0.1:1");
    assertThat(unreachable.run("get b k")).isEqualTo(6);
    assertThat(unreachable.err())
        .contains("had no answer: 3 attempts")
        .contains("http://127.0.0.1:1: no connection")
        .contains("Is a node running there? Use --url or AITTA_URL to set the address.");
    assertThat(unreachable.run("load --timeout 60s")).isEqualTo(6);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "/", "/v1", "/v1/"})
  void nodeUrlMayEndWithASlashOrTheApiVersionPrefix(String end) {
    aitta.run("put b k v");
    CommandLineRun other = new CommandLineRun(cluster.urls()[0] + end);
    assertThat(other.run("get b k")).as(other.err()).isZero();
    assertThat(other.out()).isEqualTo("v");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get b k",
        "put b k v",
        "delete b k",
        "touch b k --ttl 1h",
        "list b",
        "bucket get b",
        "explain b k",
        "status"
      })
  void http404FromAnUnrelatedWebServerIsNotMistakenForAMissingKey(String line) {
    cluster.intercept(
        request -> ScriptedResponse.of(404).with("Content-Type", "text/html").body("<h1>Hello"));
    assertThat(aitta.run(line)).isEqualTo(1);
    assertThat(aitta.err()).contains("is this an Aitta node?", "<h1>Hello");
  }

  @ParameterizedTest
  @CsvSource({
    "get b k, No space left on device, 1",
    "get b k, Broken pipe, 0",
    "list b, No space left on device, 1",
    "list b, Broken pipe, 0",
    "export b, No space left on device, 1",
    "export b, Broken pipe, 1"
  })
  void stdoutWriteErrorFailsTheCommandExceptForABrokenPipeInGetOrList(
      String line, String reason, int code) {
    client.put(Key.of("b", "k"), Value.text("v"));
    OutputStream closed =
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            throw new IOException(reason);
          }
        };
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Console console =
        new Console(System.in, CheckedOutput.to(closed), new PrintStream(err, true), false);
    CommandLine command = CommandLineRun.commandLine(console).setErr(new PrintWriter(err, true));
    String[] words = (line + " --url " + String.join(",", cluster.urls())).split(" ");
    assertThat(command.execute(words)).isEqualTo(code);
    assertThat(err.toString(StandardCharsets.UTF_8).contains("aitta: " + reason))
        .isEqualTo(code == 1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "get b",
        "get .b k",
        "get b % --encoded",
        "get b k --timeout soon",
        "get b k --output xml",
        "get b k --url 127.0.0.1:1",
        "get b k --url http://127.0.0.1:99999",
        "get b k --ca none.pem",
        "put b k v --beside --if-absent",
        "put b k v --ttl 1y",
        "list .b",
        "get b k --limit 0",
        "get b k --map f --set m",
        "get b k --encoded --map %",
        "add b k five",
        "add b k 1e9",
        "list b --limit 0",
        "batch --size 0",
        "bucket",
        "bucket create b",
        "bucket create .b --strong",
        "bucket set b conflicts",
        "bucket set b ttl=1d ttl=1s",
        "repair --status --accept-loss",
        "export b same --checkpoint ./same",
        "import b same --checkpoint ./same --restart",
        "bucket delete-keys b",
        "bucket delete-keys b --all --prefix x",
        "bucket delete-keys b --prefix=",
        "export b --verify",
        "export b file --partial --verify",
        "import b none --format zip"
      })
  void usageErrorExitsWithCodeTwoAndSendsNoRequest(String line) {
    assertThat(aitta.run(line)).isEqualTo(2);
    assertThat(aitta.err().lines()).hasSize(2);
    assertThat(cluster.node(0).requests()).isEmpty();
  }

  @Test
  void mapAndSetFlagsSelectASingleMapFieldOrSetMember() {
    cluster.createStrong("shop");
    assertThat(aitta.run("put shop cart two --map apples")).isZero();
    assertThat(aitta.run("put", "shop", "cart", "a\tb", "--map", "p/1")).isZero();
    assertThat(aitta.run("get shop cart --map apples")).isZero();
    assertThat(aitta.out()).isEqualTo("two");
    assertThat(aitta.run("get shop cart")).isZero();
    assertThat(aitta.out().lines())
        .containsExactly(
            "FIELD   VALUE", "apples  two", "p/1     3 B of text/plain; charset=utf-8");
    assertThat(aitta.run("get shop cart --limit 1 --output raw")).isZero();
    assertThat(aitta.out().lines()).containsExactly("apples\ttwo");
    assertThat(aitta.run("get shop cart --file " + folder.resolve("none"))).isEqualTo(2);
    assertThat(aitta.run("explain shop cart --map apples")).isZero();
    assertThat(aitta.run("delete shop cart --map apples")).isZero();
    assertThat(aitta.run("get shop cart --map apples")).isEqualTo(3);

    assertThat(aitta.input("not read").run("put shop tags --set red")).isZero();
    assertThat(aitta.run("get shop tags --output json")).isZero();
    assertThat(aitta.out().strip()).isEqualTo("{\"key\":\"tags\",\"set\":\"red\"}");
    assertThat(aitta.run("list shop --long")).isZero();
    assertThat(aitta.out()).contains("cart  -     map", "tags  -     set");
    assertThat(cluster.requests("GET"))
        .extracting(RecordedRequest::line)
        .contains("GET /v1/buckets/shop/keys/cart/map/apples?explain=true");
  }

  @Test
  void sortedSetIsPrintedHighestScoreFirstByDefault() {
    cluster.createStrong("shop");
    assertThat(aitta.run("put shop scores 7 --ranking ann --type text/plain")).isZero();
    aitta.run("get shop scores");
    assertThat(aitta.out().lines()).containsExactly("MEMBER  NUMBER", "ann     7");
    aitta.run("get shop scores --order lowest --limit 10");
    int before = cluster.requests("GET /v1/buckets").size();
    aitta.run("get shop scores --order name");
    assertThat(cluster.requests("GET /v1/buckets")).hasSize(before + 1);
    assertThat(cluster.requests("GET /v1/buckets/shop/keys/scores/ranking"))
        .extracting(RecordedRequest::target)
        .containsExactly(
            "/v1/buckets/shop/keys/scores/ranking?order=highest&limit=1000",
            "/v1/buckets/shop/keys/scores/ranking?order=lowest&limit=10");
  }

  @Test
  void addCommandPrintsTheCounterValueAfterTheIncrement() {
    cluster.intercept(request ->
        request.path().endsWith("/add")
            ? ScriptedResponse.of(200).body("12.5".getBytes(StandardCharsets.US_ASCII))
            : null);
    assertThat(aitta.run("add shop visits")).isZero();
    assertThat(aitta.out().strip()).isEqualTo("12.5");
    aitta.run("add shop visits -2 --ttl 1m");
    aitta.run("add shop scores 0.25 --ranking ann");
    assertThat(cluster.requests("POST"))
        .extracting(RecordedRequest::target)
        .containsExactly(
            "/v1/buckets/shop/keys/visits/add?number=1",
            "/v1/buckets/shop/keys/visits/add?number=-2&ttl=1m",
            "/v1/buckets/shop/keys/scores/ranking/ann/add?number=0.25");
  }

  @Test
  void keysCanBeGivenAsPlainTextOrPercentEncoded() {
    aitta.run("put", "b", "a/ä %", "1");
    aitta.run("put b %00%FF 2 --encoded");
    assertThat(client.get(Key.of("b", "a/ä %")).single()).isPresent();
    assertThat(client.get(new Key("b", new byte[] {0, (byte) 0xff})).single()).isPresent();
    aitta.run("list b --output raw");
    assertThat(aitta.out().lines()).containsExactly("%00%FF", "a/ä %");
    aitta.run("list b --output raw --encoded");
    assertThat(aitta.out().lines()).containsExactly("%00%FF", "a%2F%C3%A4%20%25");
    aitta.run("list b --output json");
    assertThat(aitta.out().lines())
        .containsExactly("{\"key\":\"%00%FF\"}", "{\"key\":\"a%2F%C3%A4%20%25\"}");
  }

  @Test
  void listCommandAppliesItsFilterAndFormatOptions() {
    for (int i = 0; i < 30; i++) {
      client.put(Key.of("b", "k%02d".formatted(i)), Value.text("x".repeat(i)));
    }
    client.put(Key.of("b", "k07"), Value.text("other"), AS_SIBLING);
    assertThat(aitta.run("list b --prefix k1 --after k12 --limit 3")).isZero();
    assertThat(aitta.out().lines()).containsExactly("k13", "k14", "k15");
    assertThat(aitta.run("list b --long --limit 8")).isZero();
    assertThat(aitta.out().lines()).hasSize(10);
    assertThat(aitta.out()).startsWith("KEY  SIZE  TYPE").contains("k05  5     text/plain");
    assertThat(aitta.run("list b -l --prefix k07 -o json")).isZero();
    assertThat(aitta.out()).contains("\"versions\":[{", "\"size\":12");
    assertThat(aitta.run("list empty")).isZero();
    assertThat(aitta.out()).isEmpty();
  }

  @Test
  void batchCommandExecutesOneOperationPerInputLine() throws IOException {
    String lines =
        """
        {"op":"put","bucket":"b","key":"a%2Fb","value":"cnll","contentType":"text/plain"}

        {"op":"put","bucket":"b","key":"c","value":"","context":"none","ttl":"1h"}
        {"op":"get","bucket":"b","key":"a%2Fb"}
        {"op":"get","bucket":"b","key":"none"}
        {"op":"delete","bucket":"b","key":"c"}
        """;
    assertThat(aitta.input(lines).run("batch --size 2")).isZero();
    assertThat(aitta.out().lines())
        .extracting(line -> line.split(" ")[0])
        .containsExactly("STATUS", "204", "204", "200", "404", "204");
    assertThat(cluster.requests("POST /v1/batch")).hasSize(3);
    assertThat(client.get(Key.of("b", "a/b")).single())
        .contains(Value.of("rye".getBytes(StandardCharsets.UTF_8), "text/plain"));
    cluster.createStrong("strong");
    client.put(Key.of("strong", "a/b"), Value.text("rye"));
    Path file =
        Files.writeString(
            folder.resolve("ops"),
            "{\"op\":\"put\",\"bucket\":\"strong\",\"key\":\"a%2Fb\",\"value\":\"\",\"ifNoneMatch\":\"*\"}");
    assertThat(aitta.run("batch -o json --w all --r 1 --strict --timeout 1s " + file)).isEqualTo(1);
    assertThat(aitta.out()).contains("\"status\":412", "precondition-failed");
    assertThat(cluster.requests("POST").get(3).target())
        .isEqualTo("/v1/batch?r=1&w=all&strict=true&timeout=1s");
    String get = "{\"op\":\"get\",\"bucket\":\"b\",\"key\":\"a%2Fb\"}";
    assertThat(aitta.input(get + get).run("batch -o raw")).isZero();
    assertThat(aitta.out().lines()).hasSize(2);
    assertThat(aitta.input("{\"op\":\"fly\"}").run("batch")).isEqualTo(2);
    assertThat(aitta.err()).contains("line 1", "nothing was done");
    assertThat(aitta.out()).isEmpty();
    assertThat(aitta.input(lines + "{\"op\":\"fly\"}").run("batch --size 2")).isEqualTo(2);
    assertThat(aitta.err())
        .contains("line 7", "op, bucket and key are required", "to line 5 were sent");
    assertThat(aitta.out().lines()).hasSize(5);
  }

  @Test
  void batchCommandCanWriteAndIncrementElementsOfCollections() {
    cluster.intercept(request ->
        request.path().equals("/v1/batch")
            ? ScriptedResponse.json(
                200,
                """
                {"results":[{"status":204,"context":"c"},{"status":204,"context":"c"},
                {"status":200,"value":"Mg==","etag":"e","context":"c"},
                {"status":204,"context":"c"}]}
                """)
            : null);
    String lines =
        """
        {"op":"put","bucket":"b","key":"cart","map":"a%2Fb","value":""}
        {"op":"put","bucket":"b","key":"tags","set":"red"}
        {"op":"add","bucket":"b","key":"scores","ranking":"ann","number":"2"}
        {"op":"put","bucket":"b","key":"jobs","list":"0","value":""}
        """;
    assertThat(aitta.input(lines).run("batch")).isZero();
    assertThat(cluster.requests("POST").get(0).text())
        .contains("\"key\":\"cart\",\"map\":\"a%2Fb\"")
        .contains("\"key\":\"jobs\",\"list\":\"0\"")
        .contains("\"key\":\"tags\",\"set\":\"red\"")
        .contains("\"key\":\"scores\",\"ranking\":\"ann\"", "\"number\":\"2\"");
  }

  @Test
  void leadingAtSignIsNotExpandedAsAnArgumentFile() {
    assertThat(aitta.run("put b @@k @pom.xml")).isZero();
    assertThat(cluster.requests("PUT").get(0).path()).endsWith("/%40%40k");
    assertThat(cluster.requests("PUT").get(0).text()).isEqualTo("@pom.xml");
  }

  /**
   * A batch must reject a misspelled or misplaced JSON field. Ignoring a field such as {@code
   * ifMatch} would turn a compare-and-set into an overwrite.
   */
  @ParameterizedTest
  @CsvSource({
    "put,ifmatch,x,ifmatch",
    "put,ttl,1w,duration",
    "put,ttl,90,duration",
    "put,ifNoneMatch,tag,ifNoneMatch",
    "put,'context\":\"none\",\"ifMatch',x,together",
    "get,ifMatch,x,for writes",
    "delete,ttl,1h,for a put",
    "put,'map\":\"a\",\"ranking',a,together",
    "put,number,1,an add",
    "add,ranking,a,an add",
    "add,'number\":\"1\",\"context',none,for writes",
    "get,idempotencyKey,5-a,for writes",
    "add,number,many,not an operation"
  })
  void batchRejectsUnknownOrInapplicableJsonFields(
      String op, String field, String text, String why) {
    String value = op.equals("put") ? ",\"value\":\"\"" : "";
    String line =
        "{\"op\":\"%s\",\"bucket\":\"b\",\"key\":\"k\"%s,\"%s\":\"%s\"}"
            .formatted(op, value, field, text);
    assertThat(aitta.input(line).run("batch")).isEqualTo(2);
    assertThat(aitta.err()).contains("line 1", why, "nothing was done");
    assertThat(cluster.requests("POST")).isEmpty();
  }

  @Test
  void batchRefusesAnOperationThatRepeatsAField() {
    aitta.input("{\"op\":\"delete\",\"bucket\":\"b\",\"key\":\"a\",\"key\":\"b\"}");
    assertThat(aitta.run("batch")).isEqualTo(2);
  }
}
