package aitta.server.support.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BackupLocationTest {
  @ParameterizedTest
  @CsvSource({"AITTA_BACKUP_DIR,~/backups", "AITTA_DATA_DIR,~/data", "AITTA_DATA_DIR,s3://barn"})
  void pathThatOnlyAShellOrAnObjectStoreUnderstandsIsRefused(String variable, String text) {
    assertThatThrownBy(() -> Settings.load(Optional.empty(), Map.of(variable, text)))
        .isInstanceOf(InvalidSettingException.class)
        .hasMessageContaining("must be a file path");
  }

  @ParameterizedTest
  @CsvSource({
    "s3://barn,'',s3://barn",
    "s3://barn/,'',s3://barn",
    "s3://barn/a,a/,s3://barn/a",
    "s3://barn/a/.b/c_1-2/,a/.b/c_1-2/,s3://barn/a/.b/c_1-2"
  })
  void urlNamesABucketAndAPrefix(String text, String prefix, String shown) {
    assertThat(BackupLocation.parse(text))
        .isEqualTo(new BackupLocation.Bucket("barn", prefix))
        .hasToString(shown);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/var/backups", "backups", "s3", "a:b", "/mnt/s3://x"})
  void anythingButAUrlIsADirectory(String text) {
    assertThat(BackupLocation.parse(text)).isEqualTo(new BackupLocation.Directory(Path.of(text)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "s3://",
        "s3:/barn",
        "s3:barn",
        "s3//barn",
        "s3:///a",
        "s3://barn//a",
        "s3://barn/../a",
        "s3://barn/a b",
        "s3://host:9000/barn",
        "S3://barn",
        "gs://barn",
        "b2://barn",
        "\"s3://barn",
        "“s3://barn”",
        "=s3://barn",
        "https://host/barn",
        "s3://key:hun/ter2@barn/a",
        "s3://barn/a?secret=hunter2"
      })
  void invalidUrlIsRefusedWithoutRepeatingItsCredentials(String text) {
    SettingReader reader =
        new SettingReader(ConfigFactory.parseMap(Map.of("aitta.backup.dir", text)));

    assertThatThrownBy(() -> reader.backupLocation("aitta.backup.dir"))
        .isInstanceOf(InvalidSettingException.class)
        .hasMessageContaining("s3://BUCKET/PREFIX")
        .hasMessageNotContaining("ter2");
  }
}
