package aitta.api;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Checks that each document serializes to the JSON fields of the API contract, in the contract's
 * order.
 */
class ReportsTest {

  private static String json(Object document) {
    return new String(Json.bytes(document), StandardCharsets.UTF_8);
  }

  @Test
  void clusterReportSerializesToTheDocumentedJson() throws Exception {
    ClusterReport report =
        new ClusterReport(
            "n1",
            3,
            128,
            7,
            List.of(
                new ClusterReport.Node(
                    "n1",
                    "10.0.0.1:7600",
                    "10.0.0.1:8080",
                    "a",
                    1.5,
                    ClusterReport.Status.UNREACHABLE,
                    "1.0.0",
                    "0123456789ab",
                    43,
                    10,
                    20,
                    17,
                    Map.of("n3", 2L, "n2", 17L),
                    1,
                    true,
                    2,
                    "data/cluster/start-n1",
                    30L,
                    40L,
                    "a",
                    "then",
                    "draining",
                    List.of(new ClusterReport.State("draining", 3, "is draining")))),
            List.of(new ClusterReport.Transfer(5, "n1", "n2", 1, 2, 3, null)),
            List.of(new HeldUpBy("n3", HeldUpBy.Reason.DISK_FULL, 4)),
            List.of("n2"),
            "a=3",
            List.of(Alert.warning("clock", "n1", "Late.")),
            new ClusterReport.Upgrade(2, 3, List.of("n3")));
    assertThat(json(report))
        .isEqualTo(
            "{\"node\":\"n1\",\"replicas\":3,\"ranges\":128,\"ringVersion\":7,\"nodes\":[{"
                + "\"id\":\"n1\",\"address\":\"10.0.0.1:7600\",\"http\":\"10.0.0.1:8080\","
                + "\"zone\":\"a\",\"weight\":1.5,\"status\":\"unreachable\","
                + "\"version\":\"1.0.0\",\"commit\":\"0123456789ab\",\"rangesOwned\":43,"
                + "\"keys\":10,\"bytes\":20,\"hintsHeld\":17,\"hintsFor\":{\"n2\":17,\"n3\":2},"
                + "\"catchingUp\":1,\"diskFull\":true,\"setAside\":2,"
                + "\"start\":\"data/cluster/start-n1\",\"usedBytes\":30,\"freeBytes\":40,\"region\":\"a\",\"lastScrub\":\"then\","
                + "\"phase\":\"draining\",\"states\":[{\"name\":\"draining\",\"seconds\":3,\"detail\":\"is draining\"}]}"
                + "],\"transfers\":[{\"range\":5,"
                + "\"from\":\"n1\",\"to\":\"n2\",\"bytesDone\":1,\"bytesTotal\":2,"
                + "\"bytesPerSecond\":3,\"etaSeconds\":null}],\"heldUpBy\":[{\"node\":\"n3\","
                + "\"reason\":\"disk-full\",\"ranges\":4}],\"outsiders\":[\"n2\"],\"plan\":\"a=3\","
                + "\"alerts\":[{\"kind\":\"clock\",\"severity\":\"warning\",\"node\":\"n1\","
                + "\"message\":\"Late.\"}],"
                + "\"upgrade\":{\"level\":2,\"newestLevel\":3,\"waitingFor\":[\"n3\"]}}");
    assertThat(Json.MAPPER.readValue(json(report), ClusterReport.class)).isEqualTo(report);
  }

  @Test
  void hashRingReportSerializesToTheDocumentedJson() throws Exception {
    RingReport report =
        new RingReport(
            "id",
            7,
            3,
            List.of(
                new RingReport.Range(
                    17, "0".repeat(32), "f".repeat(32), List.of("n1", "n2"), List.of("n3"), 4)),
            "3");
    assertThat(json(report))
        .isEqualTo(
            "{\"id\":\"id\",\"version\":7,\"replicas\":3,\"ranges\":[{\"range\":17,\"from\":\""
                + "0".repeat(32)
                + "\",\"to\":\""
                + "f".repeat(32)
                + "\",\"owners\":[\"n1\",\"n2\"],\"pending\":[\"n3\"],\"version\":4}],\"plan\":\"3\"}");
    assertThat(Json.MAPPER.readValue(json(report), RingReport.class)).isEqualTo(report);
  }

  @Test
  void keyLocationReportSerializesToTheDocumentedJson() throws Exception {
    LocateReport report = new LocateReport("ab", 3, List.of("n1"), List.of("n2"));
    assertThat(json(report))
        .isEqualTo(
            "{\"hash\":\"ab\",\"range\":3,\"owners\":[\"n1\"],\"standIns\":[\"n2\"],\"fallbackNodes\":[\"n2\"]}");
    assertThat(Json.MAPPER.readValue(json(report), LocateReport.class)).isEqualTo(report);
  }

  @Test
  void errorResponseJsonContainsOnlyTheFieldsOfItsErrorType() {
    assertThat(json(Problem.quorumNotMet(2, 1, "why")))
        .isEqualTo(
            "{\"type\":\"/problems/quorum-not-met\",\"title\":\"Too few replicas answered in"
                + " time\",\"status\":503,\"detail\":\"why\",\"required\":2,\"received\":1}");
    assertThat(json(Problem.valueTooLarge(5, "why"))).endsWith("\"detail\":\"why\",\"limit\":5}");
  }

  @Test
  void unknownJsonFieldsAreIgnoredWhenAReportIsParsed() throws Exception {
    String newer = "{\"hash\":\"ab\",\"range\":3,\"owners\":[],\"standIns\":[],\"new\":1}";
    assertThat(Json.MAPPER.readValue(newer, LocateReport.class).range()).isEqualTo(3);
  }

  @Test
  void standardNamesWorkWithANodeThatSendsOnlyTheDeprecatedOnes() {
    String location = "{\"owners\":[],\"standIns\":[\"n2\"]}";
    assertThat(Json.parse(location, LocateReport.class).fallbackNodes()).containsExactly("n2");
    String replica = "{\"role\":\"stand-in\",\"versions\":[]}";
    assertThat(Json.parse(replica, ExplainReport.Replica.class).fallback()).isTrue();
  }
}
