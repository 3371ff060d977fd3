package aitta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.client.ScriptedNode.RecordedRequest;
import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.client.error.BadAnswerException;
import aitta.client.error.QuorumNotMetException;
import aitta.client.error.RefusedException;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.testing.TestClients;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests operations on fields and counters against a scripted node. */
class FieldsTest {
  private static final Key CART = Key.of("b", "cart");
  private static final ScriptedResponse NO_QUORUM = ScriptedResponse.problem(503, "quorum-not-met");

  private ScriptedNode node;
  private AittaClient client;

  private void start(ScriptedResponse... responses) {
    node = ScriptedNode.answering(responses);
    client = TestClients.builder().node(node.url()).followRing(false).build();
  }

  @AfterEach
  void stop() {
    client.close();
    node.close();
  }

  private static ScriptedResponse page(String kind, String fields, String more) {
    return ScriptedResponse.json(
            200, "{\"kind\":\"" + kind + "\",\"fields\":[" + fields + "]" + more + "}")
        .with("Aitta-Kind", kind);
  }

  @Test
  void operationsOnMapAndSetFieldsUseTheCorrectUrlPaths() {
    start(ScriptedResponse.of(204).with("ETag", "\"e1\"").with("Aitta-Context", "c1"));
    client.put(CART.inMap("a/b"), Value.text("1"), WriteOptions.DEFAULT.ifAbsent());
    client.put(CART.inSet(".."), Value.of(new byte[0]));
    client.delete(CART.part(PartKind.RANKING, new byte[] {0, (byte) 0xff}));
    client.delete(CART.inMap(""), WriteOptions.DEFAULT.after("c1"));
    client.touch(CART.inMap("a"), Duration.ofDays(1));
    assertThat(node.lines())
        .containsExactly(
            "PUT /v1/buckets/b/keys/cart/map/a%2Fb",
            "PUT /v1/buckets/b/keys/cart/set/%2E%2E",
            "DELETE /v1/buckets/b/keys/cart/ranking/%00%FF",
            "DELETE /v1/buckets/b/keys/cart/map/",
            "POST /v1/buckets/b/keys/cart/touch?ttl=1d");
  }

  @Test
  void incrementIsRetriedOnlyWithAnIdempotencyKey() {
    ScriptedResponse sum = ScriptedResponse.of(200).with("Aitta-Context", "c").body("42.5");
    start(NO_QUORUM, NO_QUORUM, ScriptedResponse.DISCONNECT, sum);
    Key ann = CART.inRanking("ann");
    assertThatThrownBy(() -> client.add(ann, 2)).isInstanceOf(QuorumNotMetException.class);
    assertThat(client.add(ann, BigDecimal.valueOf(2), WriteOptions.DEFAULT.once()))
        .isEqualTo("42.5");
    List<RecordedRequest> recorded = List.copyOf(node.requests());
    assertThat(recorded).hasSize(4);
    assertThat(recorded.get(0).line())
        .isEqualTo("POST /v1/buckets/b/keys/cart/ranking/ann/add?number=2");
    assertThat(id(recorded, 0)).isNull();
    assertThat(id(recorded, 1)).isNotEmpty().isEqualTo(id(recorded, 2)).isEqualTo(id(recorded, 3));

    WriteOptions options = WriteOptions.DEFAULT.w("all").ttl(Duration.ofSeconds(9)).once();
    client.add(CART, new BigDecimal("-1E+2"), options);
    assertThat(node.lines().get(4)).endsWith("/cart/add?number=-100&w=all&ttl=9s");
    assertThat(id(node.requests(), 4)).isNotEqualTo(id(recorded, 1));
    node.script(one -> ScriptedResponse.of(204).with("Aitta-Context", "c"));
    client.delete(CART, WriteOptions.DEFAULT.once("mine"));
    assertThat(id(node.requests(), 5)).isEqualTo("mine");
  }

  private static String id(List<RecordedRequest> recorded, int index) {
    return recorded.get(index).header("Idempotency-Key");
  }

  @Test
  void incrementFailsIfTheStoredValueOrTheServerResponseIsNotANumber() {
    start(ScriptedResponse.problem(409, "wrong-kind"));
    assertThatThrownBy(() -> client.add(CART, 1)).isInstanceOf(RefusedException.class);
    node.script(recorded -> ScriptedResponse.of(200).body("<html>"));
    assertThatThrownBy(() -> client.add(CART, 1)).isInstanceOf(BadAnswerException.class);
  }

  @Test
  void readingAMapReturnsItsFieldsInsteadOfAValue() {
    start(
        page(
            "map",
            "{\"field\":\"a%2Fb\",\"number\":\"3\",\"etag\":\"e1\"},"
                + "{\"field\":\"\",\"etag\":\"e2\",\"contentType\":\"text/x\",\"value\":\"cnll\"}",
            ",\"expires\":\"2044-11-06T08:49:37Z\",\"next\":\"n1\""));
    ReadResult.Fields cart = (ReadResult.Fields) client.get(CART);
    assertThat(cart.kind()).isEqualTo(PartKind.MAP);
    assertThat(cart.expires()).isEqualTo("2044-11-06T08:49:37Z");
    assertThat(cart.fields()).extracting(Field::name).containsExactly("a/b", "");
    assertThat(cart.fields()).extracting(Field::etag).containsExactly("e1", "e2");
    assertThat(cart.fields().get(0).number()).isEqualTo("3");
    assertThat(cart.fields().get(1).value()).isEqualTo(Value.of("rye".getBytes(), "text/x"));
    assertThat(cart.fields().get(0).key()).isEqualTo(CART.inMap("a/b"));
    assertThatThrownBy(cart::single).hasMessageContaining("the object is a map");
    assertThatThrownBy(() -> client.update(CART, values -> Value.text("all")))
        .hasMessageContaining("the object is a map");
    assertThatThrownBy(() -> client.compareAndUpdate(CART, values -> Value.text("all")))
        .hasMessageContaining("the object is a map");
    assertThat(node.lines()).allMatch(line -> line.startsWith("GET"));
  }

  @Test
  void clientFetchesAllMembersOfASetPageByPage() {
    start(
        page("set", "{\"field\":\"a\"}", ",\"next\":\"n1\""),
        page("set", "{\"field\":\"b\"}", ",\"next\":\"n2\""),
        page("set", "", ""));
    assertThat(client.fields(CART))
        .extracting(Field::key)
        .containsExactly(CART.inSet("a"), CART.inSet("b"));
    assertThat(node.lines())
        .containsExactly(
            "GET /v1/buckets/b/keys/cart",
            "GET /v1/buckets/b/keys/cart/set?cursor=n1&limit=1000",
            "GET /v1/buckets/b/keys/cart/set?cursor=n2&limit=1000");
    node.script(recorded -> ScriptedResponse.problem(404, "not-found").with("Aitta-Context", "c"));
    assertThat(client.fields(CART)).isEmpty();
    node.script(
        recorded -> ScriptedResponse.of(200).with("Aitta-Context", "c").body("{\"kind\":\"map\"}"));
    assertThatThrownBy(() -> client.fields(CART)).hasMessageContaining("has a value");
  }

  @Test
  void sortedSetPageIsRequestedInScoreOrder() {
    start(page("ranking", "{\"field\":\"ann\",\"number\":\"7\"}", ",\"next\":\"n1\""));
    FieldOptions top =
        FieldOptions.highest(1)
            .between(BigDecimal.ONE, null)
            .read(ReadOptions.DEFAULT.r("one").timeout(Duration.ofSeconds(9)));
    ReadResult.Fields page = client.page(CART, top);
    assertThat(page.fields()).extracting(Field::number).containsExactly(BigDecimal.valueOf(7));
    client.page(CART, FieldOptions.lowest(5).after(page).limit(6));
    client.page(CART, FieldOptions.of(PartKind.SET));
    ReadResult.Fields last = new ReadResult.Fields(PartKind.SET, List.of(), null, null);
    assertThatThrownBy(() -> top.after(last)).hasMessageContaining("the last page");
    assertThat(node.lines())
        .containsExactly(
            "GET /v1/buckets/b/keys/cart/ranking?order=highest&min=1&limit=1&r=one&timeout=9s",
            "GET /v1/buckets/b/keys/cart/ranking?order=lowest&cursor=n1&limit=6",
            "GET /v1/buckets/b/keys/cart/set?limit=1000");
  }

  @Test
  void batchCanWriteMapFieldsAndIncrementSortedSetScores() {
    start(
        ScriptedResponse.json(
            200,
            "{\"results\":[{\"status\":204,\"etag\":\"e\",\"context\":\"c\"},"
                + "{\"status\":200,\"value\":\"Mw==\",\"contentType\":\"text/plain\",\"context\":\"c\"},"
                + "{\"status\":200,\"kind\":\"map\",\"fields\":[{\"field\":\"a\",\"number\":\"3\"}]}]}"));
    List<BatchResult> results =
        client.batch(
            List.of(
                BatchOperation.put(CART.inMap("a/b"), Value.text("")),
                new BatchOperation.Add(
                    CART.inRanking("ann"), BigDecimal.valueOf(3), WriteOptions.DEFAULT.once("a")),
                BatchOperation.get(CART)));
    assertThat(node.requests().get(0).text())
        .contains("\"key\":\"cart\",\"map\":\"a%2Fb\",\"value\"")
        .contains("\"op\":\"add\",\"bucket\":\"b\",\"key\":\"cart\",\"ranking\":\"ann\"")
        .contains("\"number\":\"3\",\"idempotencyKey\":\"a\"")
        .containsOnlyOnce("idempotencyKey");
    ReadResult sum = ((BatchResult.Read) results.get(1)).result();
    assertThat(sum.single().map(Value::asText)).contains("3");
    ReadResult.Fields cart = (ReadResult.Fields) ((BatchResult.Read) results.get(2)).result();
    assertThat(cart.fields()).extracting(Field::name).containsExactly("a");
  }
}
