package aitta.server.store.reimport;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the export files for orphaned data that is not safe to re-import. */
class UnclaimedDataTest {
  @TempDir Path directory;

  private static Version value(Dot dot, String text, long expires) {
    byte[] bytes = text.getBytes(StandardCharsets.US_ASCII);
    return new Version(dot, 1, false, false, expires, "text/plain", "", bytes);
  }

  @Test
  void orphanedKeysAreExportedToOneFilePerBucket() throws IOException {
    Path folder = directory.resolve("not-offered");
    UnclaimedData unclaimed = UnclaimedData.begin(folder);
    assertThat(folder).doesNotExist();
    Siblings one = Siblings.EMPTY.write(Context.EMPTY, value(new Dot(1, 1), "a", 0));
    Siblings two = one.write(Context.EMPTY, value(new Dot(1, 2), "b", 1000));
    unclaimed.add(Map.of(Key.of("barn", "k/1"), one));
    unclaimed.add(Map.of(Key.of("mill", "k"), one));
    unclaimed.add(Map.of(Key.of("barn", "k2"), two));
    unclaimed.add(Map.of());
    assertThat(unclaimed.count()).isEqualTo(3);
    assertThat(unclaimed.examples()).containsExactly("barn/k%2F1", "mill/k", "barn/k2");
    assertThat(Files.readString(folder.resolve("mill.ndjson")))
        .isEqualTo("{\"key\":\"k\",\"contentType\":\"text/plain\",\"value\":\"YQ==\"}\n");
    assertThat(Files.readString(folder.resolve("barn.ndjson")))
        .startsWith("{\"key\":\"k%2F1\",")
        .contains("{\"key\":\"k2\",\"siblings\":[{")
        .contains("\"expires\":\"1970-01-01T00:00:01Z\",\"value\":\"Yg==\"}");
  }

  @Test
  void newExportDiscardsTheFilesOfAnInterruptedExport() throws IOException {
    Path folder = directory.resolve("not-offered");
    Siblings one = Siblings.EMPTY.write(Context.EMPTY, value(new Dot(1, 1), "a", 0));
    UnclaimedData.begin(folder).add(Map.of(Key.of("barn", "k"), one));
    UnclaimedData.begin(folder).add(Map.of(Key.of("barn", "k"), one));
    assertThat(Files.readAllLines(folder.resolve("barn.ndjson"))).hasSize(1);
  }
}
