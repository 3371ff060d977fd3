package aitta.server.frontend.http.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.BackupReport;
import aitta.cli.CommandLineRun;
import aitta.server.backup.full.BackupCoordinator;
import aitta.server.backup.restore.RestoreBatch;
import aitta.server.backup.restore.RestoreIntake;
import aitta.server.frontend.http.RawConnection;
import aitta.server.frontend.http.TestHttpServer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupRoutesTest {
  private static final String JSON = "Content-Type: application/json";

  @RegisterExtension static final TestHttpServer http = TestHttpServer.start();

  @BeforeEach
  void forget() {
    http.backend.administration.backups.clear();
    http.backend.administration.settings.remove("backup.schedule");
    http.backend.administration.restored.clear();
    http.backend.administration.restore = new RestoreIntake.Outcome.Done(0);
  }

  private static RawConnection.Response begin(String body) throws Exception {
    return http.sendWithBody("POST /v1/cluster/backup", body, JSON);
  }

  @Test
  void startedBackupHasAProgressReport() throws Exception {
    RawConnection.Response begun = begin("{\"name\":\"monday\"}");
    assertThat(begun.status()).isEqualTo(202);
    assertThat(begun.header("location")).isEqualTo("/v1/cluster/backup/monday");
    String report = http.send("GET /v1/cluster/backup/monday").text();
    assertThat(report)
        .contains("\"name\":\"monday\"", "\"state\":\"done\"", "\"bytes\":7", "/b/monday/n1");
    assertThat(begun.text()).contains("\"state\":\"done\"");
    assertThat(http.send("GET /v1/cluster/backup/tuesday").status()).isEqualTo(404);
  }

  @Test
  void continuousBackupScheduleIsStoredAsAClusterSetting() throws Exception {
    assertThat(begin("{\"name\":\"shop\",\"every\":\"1m\"}").status()).isEqualTo(202);
    assertThat(http.backend.administration.settings)
        .containsEntry("backup.schedule", "shop every 1m keep 7d");
    begin("{\"name\":\"shop\",\"every\":\"5m\",\"keep\":\"30d\"}");
    assertThat(http.backend.administration.settings)
        .containsEntry("backup.schedule", "shop every 5m keep 30d");
    assertThat(begin("{\"name\":\"shop\",\"stop\":true}").status()).isEqualTo(202);
    assertThat(http.backend.administration.settings).containsEntry("backup.schedule", "");
  }

  private static String schedule() {
    return http.backend.administration.settings.get("backup.schedule");
  }

  @Test
  void omittedFieldOfTheScheduleKeepsItsValue() throws Exception {
    begin("{\"name\":\"shop\",\"every\":\"10m\",\"keep\":\"90d\"}");
    begin("{\"name\":\"shop\",\"every\":\"1m\"}");
    assertThat(schedule()).isEqualTo("shop every 1m keep 90d");
    begin("{\"name\":\"shop\",\"keep\":\"30d\"}");
    assertThat(schedule()).isEqualTo("shop every 1m keep 30d");
  }

  @Test
  void commandKeepsOmittedOptionsAndPrintsTheOldAndTheNewSchedule() {
    CommandLineRun aitta =
        new CommandLineRun("http://127.0.0.1:" + http.server.address().getPort());
    assertThat(aitta.run("backup ledger --keep 90d")).isEqualTo(2);
    assertThat(aitta.run("backup ledger --every 10m --no-wait")).isZero();
    assertThat(aitta.err()).contains("none -> ledger every 10m keep 7d");
    assertThat(aitta.run("backup ledger --keep 90d --no-wait")).isZero();
    assertThat(aitta.run("backup ledger --every 1m --no-wait")).isZero();
    assertThat(aitta.err()).contains("ledger every 10m keep 90d -> ledger every 1m keep 90d");
    assertThat(aitta.run("backup ledger --status --stop")).isEqualTo(2);
    assertThat(aitta.run("backup ledger --status --every 1h")).isEqualTo(2);
    assertThat(schedule()).isEqualTo("ledger every 1m keep 90d");

    aitta.run("backup ledger --stop");
    assertThat(aitta.err()).contains("ledger every 1m keep 90d -> none");
    http.backend.administration.backups.put(
        "ledger", new BackupReport("ledger", BackupReport.State.DONE, null, 0, List.of()));
    assertThat(aitta.run("backup ledger --every 1m --no-wait")).isOne();
    assertThat(aitta.err()).contains("--keep");
    assertThat(schedule()).isEmpty();
    assertThat(aitta.run("backup ledger --every 1m --keep 90d --no-wait")).isZero();
  }

  @Test
  void failureOfTheStorageIsReportedInsteadOfAConflict() {
    List<BackupReport.Node> nodes =
        List.of(
            BackupCoordinator.withoutFiles("n1", BackupReport.State.MISSING, null),
            BackupCoordinator.withoutFiles(
                "n2", BackupReport.State.FAILED, "SignatureDoesNotMatch"));
    http.backend.administration.backups.put("shop", BackupCoordinator.summarize("shop", nodes));
    CommandLineRun aitta =
        new CommandLineRun("http://127.0.0.1:" + http.server.address().getPort());

    assertThat(aitta.run("backup shop --every 2s")).isOne();
    assertThat(aitta.err()).contains("n2", "SignatureDoesNotMatch").doesNotContain("conflict");
    assertThat(schedule()).isNull();
  }

  @Test
  void startedBackupIsListed() throws Exception {
    assertThat(http.send("GET /v1/cluster/backup").text().strip())
        .isEqualTo("{\"backups\":[],\"unlisted\":[]}");
    String report = begin("{\"name\":\"monday\"}").text().strip();
    assertThat(http.send("GET /v1/cluster/backup").text()).contains("\"backups\":[" + report + "]");
  }

  @Test
  void duplicateBackupNameReturns409() throws Exception {
    begin("{\"name\":\"monday\"}");
    RawConnection.Response again = begin("{\"name\":\"monday\"}");
    assertThat(again.status()).isEqualTo(409);
    assertThat(again.text()).contains("/problems/backup-conflict", "it is there");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{}",
        "{\"name\":7}",
        "{\"name\":null}",
        "{\"name\":\"\"}",
        "{\"name\":\"..\"}",
        "{\"name\":\"a/b\"}",
        "{\"name\":\"a\",\"to\":\"/x\"}",
        "{\"name\":\"a\",\"every\":\"1\"}",
        "{\"name\":\"a\",\"every\":null}",
        "{\"name\":\"a\",\"every\":\"1m\",\"keep\":\"x\"}",
        "{\"name\":\"a\",\"every\":\"1m\",\"stop\":true}",
        "{\"name\":\"a\",\"keep\":\"1d\"}",
        "{\"name\":\"a\",\"every\":\"1h\",\"keep\":\"3m\"}",
        "{\"name\":\"a\",\"stop\":false}",
        "{\"name\":\"a\"} more"
      })
  void invalidRequestStartsNoBackup(String body) throws Exception {
    RawConnection.Response response = begin(body);
    assertThat(response.status()).isEqualTo(400);
    assertThat(response.text()).contains("/problems/invalid-request");
    assertThat(http.backend.administration.backups).isEmpty();
  }

  @Test
  void rejectsRequestsWithAnInvalidContentTypeBackupNameOrHttpMethod() throws Exception {
    assertThat(http.sendWithBody("POST /v1/cluster/backup", "{\"name\":\"a\"}").status())
        .isEqualTo(415);
    assertThat(http.send("GET /v1/cluster/backup/a%2Fb").status()).isEqualTo(400);
    assertThat(http.send("DELETE /v1/cluster/backup").status()).isEqualTo(405);
    assertThat(http.send("GET /v1/cluster/restore").status()).isEqualTo(405);
    assertThat(http.send("DELETE /v1/cluster/backup/a").header("allow"))
        .isEqualTo("GET, HEAD, OPTIONS");
  }

  @Test
  void restoreRequestWithAMalformedBodyRestoresNothing() throws Exception {
    byte[] secret = "sixteen bytes !!".getBytes(StandardCharsets.US_ASCII);
    String piece =
        new String(new RestoreBatch(List.of(secret), List.of()).encode(), StandardCharsets.UTF_8);
    assertThat(http.sendWithBody("POST /v1/cluster/restore", "nonsense").status()).isEqualTo(400);
    assertThat(http.sendWithBody("POST /v1/cluster/restore", piece.substring(1)).status())
        .isEqualTo(400);
    assertThat(http.backend.administration.restored).isEmpty();
  }
}
