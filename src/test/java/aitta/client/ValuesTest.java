package aitta.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.client.ScriptedNode.RecordedRequest;
import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.core.model.Key;
import aitta.testing.TestClients;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests equal siblings, expiry times and JSON values. */
class ValuesTest extends ScriptedClientTestBase {
  record Visit(String user, Instant at, Optional<String> referrer, int count) {}

  private static final String EQUAL =
      "\"siblings\":[{\"value\":\"eA==\",\"expires\":\"2044-11-06T08:49:37.5Z\"},{\"value\":\"eA==\",\"expires\":\"2040-01-01T00:00:00Z\"}";
  private static final String LATEST = "Sun, 06 Nov 2044 08:49:37 GMT";

  private final AittaClient client = open(builder());

  private void readsReturn(ScriptedResponse response) {
    node.script(request ->
        request.method().equals("PUT") ? serve(request) : response.with("Aitta-Context", "both"));
  }

  private RecordedRequest lastRequest() {
    return node.requests().get(node.requests().size() - 1);
  }

  @Test
  void equalSiblingsAreOneValueInReadsBatchesAndFeeds() {
    readsReturn(ScriptedResponse.json(300, "{" + EQUAL + "]}"));
    ReadResult found = client.get(KEY);
    assertThat(found.single().map(Value::asText)).contains("x");
    assertThat(found.context()).isEqualTo("both");

    readsReturn(
        ScriptedResponse.json(
            200, "{\"results\":[{\"status\":300,\"context\":\"both\"," + EQUAL + "]}]}"));
    assertThat(client.batch(List.of(BatchOperation.get(KEY))))
        .containsExactly(new BatchResult.Read(found));

    var change = (FeedEvent.Change) FeedEvent.of("b", Key.utf8("{\"key\":\"k\"," + EQUAL + "]}"));
    assertThat(change.values()).isEqualTo(found.values());
  }

  @Test
  void concurrentDeleteRemainsAConflict() {
    readsReturn(ScriptedResponse.json(300, "{" + EQUAL + ",{\"deleted\":true}]}"));
    assertThat(client.get(KEY)).isInstanceOf(ReadResult.Siblings.class);
    assertThat(client.get(KEY).values()).hasSize(1);
  }

  @Test
  void updateKeepsTheLatestExpiryOfTheLiveSiblings() {
    readsReturn(ScriptedResponse.json(300, "{" + EQUAL + ",{\"deleted\":true}]}"));
    client.update(KEY, values -> VALUE);
    assertThat(lastRequest().header("Aitta-Expires")).isEqualTo(LATEST);
    assertThat(lastRequest().target()).as("for release 2.0.0").contains("ttl=");

    readsReturn(ScriptedResponse.json(300, "{" + EQUAL + ",{\"value\":\"\"}]}"));
    client.update(KEY, values -> VALUE);
    assertThat(lastRequest().header("Aitta-Expires")).isNull();
  }

  @Test
  void compareAndUpdateKeepsTheExpiryUnlessTheCallerSetsAnother() {
    readsReturn(FOUND.with("Aitta-Expires", LATEST));
    client.compareAndUpdate(KEY, values -> VALUE);
    assertThat(lastRequest().header("Aitta-Expires")).isEqualTo(LATEST);

    client.compareAndUpdate(
        KEY, values -> VALUE, WriteOptions.DEFAULT.ttl(Duration.ofDays(1)).w(Quorum.ALL));
    assertThat(lastRequest().header("Aitta-Expires")).isNull();
    assertThat(lastRequest().target()).endsWith("?w=all&ttl=1d");
  }

  @Test
  void recordIsStoredAndUpdatedAsJson() {
    try (MemoryCluster cluster = new MemoryCluster(1);
        AittaClient real = TestClients.of(cluster.urls())) {
      KeyOperations keys = real;
      keys.putJson(KEY, new Visit("anna", Instant.EPOCH, Optional.empty(), 1));
      assertThat(keys.get(KEY).single().orElseThrow().asText())
          .contains("\"1970-01-01T00:00:00Z\"");

      Optional<Visit> updated =
          keys.updateJson(
              KEY,
              Visit.class,
              all -> new Visit(all.get(0).user(), all.get(0).at(), Optional.of("ad"), 2));

      assertThat(keys.getJson(KEY, Visit.class))
          .isEqualTo(updated)
          .contains(new Visit("anna", Instant.EPOCH, Optional.of("ad"), 2));
    }
    assertThatThrownBy(() -> client.getJson(KEY, Visit.class))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("Visit");
  }
}
