package aitta.contract;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.cluster.AcceptanceTest;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import aitta.cluster.SharedCluster;
import aitta.cluster.TestClient;
import aitta.cluster.TestCluster;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** An eventual bucket refuses the operations that need a strong bucket, and changes nothing. */
@AcceptanceTest
@ExtendWith(SharedCluster.class)
class ContractStrongBucketRequiredIT {
  /**
   * An operation that needs a strong bucket.
   *
   * @param send sends the request, given the path of a key
   * @param statusIfStrong the expected status in a strong bucket, after the preceding operations
   *     have run
   */
  private record Operation(Function<String, Reply> send, int statusIfStrong) {}

  private final TestCluster cluster;
  private final TestClient client;
  private final String bucket = Paths.fresh("eventual");
  private final String path = Paths.key(bucket, "k");

  ContractStrongBucketRequiredIT(TestCluster cluster) {
    this.cluster = cluster;
    this.client = cluster.client(0);
  }

  private List<Operation> operations() {
    return List.of(
        new Operation(key -> client.post(key + "/touch?ttl=1h", ""), 404),
        new Operation(key -> client.put(key, "1", "If-None-Match", "*"), 204),
        new Operation(key -> client.put(key, "2", "If-Match", "*"), 204),
        new Operation(key -> client.post(key + "/add?number=1", ""), 200),
        new Operation(key -> client.post(key + "/touch?ttl=1h", ""), 204),
        new Operation(key -> client.delete(key, "If-Match", "*"), 204),
        new Operation(key -> client.put(key + "/map/f", "1"), 204),
        new Operation(key -> client.get(key + "/map/f"), 200),
        new Operation(key -> client.get(key + "/map"), 200),
        new Operation(key -> client.delete(key + "/map/f"), 204),
        new Operation(key -> client.put(key + "/set/f", ""), 204),
        new Operation(key -> client.delete(key + "/set/f"), 204),
        new Operation(key -> client.post(key + "/ranking/f/add?number=1", ""), 200));
  }

  private void expectAllRefused() {
    for (Operation operation : operations()) {
      Reply refused = operation.send().apply(path).expectProblem(409, "strong-bucket-required");
      assertThat(refused.json().path("detail").asText())
          .contains("aitta bucket create " + bucket + " --strong");
    }
  }

  private Reply makeStrong() {
    return cluster.client(1).putJson(Paths.bucket(bucket), "{\"consistency\":\"strong\"}");
  }

  @Test
  void refusedOperationsLeaveTheBucketEmptyAndSucceedOnceItIsStrong() {
    expectAllRefused();
    client.get(path + "?r=all").expect(404);

    makeStrong().expect(200);
    for (Operation operation : operations()) {
      operation.send().apply(path).expect(operation.statusIfStrong());
    }
  }

  @Test
  void refusedOperationsLeaveAValueUnchanged() {
    client.putWithoutSiblings(path, "7");
    String etag = client.get(path).expect(200).etag();
    expectAllRefused();
    client.put(path, "8", "If-Match", etag).expectProblem(409, "strong-bucket-required");

    Reply after = client.get(path + "?r=all").expect(200);
    assertThat(after.text()).isEqualTo("7");
    assertThat(after.etag()).isEqualTo(etag);
    assertThat(after.header("Aitta-Expires")).isEmpty();
    client.get(path, "If-None-Match", etag).expect(304);
    makeStrong().expectProblem(409, "bucket-not-empty");
  }

  @Test
  void batchRefusesEachOperationSeparately() {
    String batch =
        """
        {"operations":[
          {"op":"put","bucket":"%1$s","key":"k","value":"MQ==","ifNoneMatch":"*"},
          {"op":"put","bucket":"%1$s","key":"plain","value":"MQ=="},
          {"op":"add","bucket":"%1$s","key":"k","number":"1"},
          {"op":"put","bucket":"%1$s","key":"k","map":"f","value":"MQ=="}]}
        """
            .formatted(bucket);
    String[] json = {"Content-Type", "application/json"};
    JsonNode results = client.post("/v1/batch", batch, json).expect(200).json().path("results");
    assertThat(results)
        .extracting(result -> result.path("status").asInt())
        .containsExactly(409, 204, 409, 409);
    assertThat(results.findValuesAsText("type")).containsOnly("/problems/strong-bucket-required");
    client.post("/v1/batch?atomic=true", batch, json).expectProblem(409, "strong-bucket-required");
    client.get(path + "?r=all").expect(404);
  }
}
