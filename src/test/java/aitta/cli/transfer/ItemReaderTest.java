package aitta.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.Installed;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how an import parses NDJSON and tar files, with and without {@code --skip-bad}. */
class ItemReaderTest {
  @TempDir Path folder;

  private static List<Item> read(ItemReader reader) throws IOException {
    List<Item> items = new ArrayList<>();
    for (Item item = reader.read(); item != null; item = reader.read()) {
      items.add(item);
    }
    return items;
  }

  private static List<Item> read(String json, Charset charset) throws IOException {
    InputStream in = new ByteArrayInputStream(json.getBytes(charset));
    return read(Format.NDJSON.reader(in, new SkippedRecords(null), () -> true));
  }

  private static List<String> keys(List<Item> items) {
    return items.stream().map(Item::name).toList();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{\"key\":\"a\",\"value\":\"\"}{\"key\":\"b\",\"value\":\"\"}",
        "{\"key\":\"a\",\"value\":\"\"} {\"key\":\"b\",\"value\":\"\"}\r\n\r\n",
        "[{\"key\":\"a\",\"value\":\"\"},{\"key\":\"b\",\"value\":\"\"}]",
        "[{\"key\":\"a\",\"value\":\"\"}][{\"key\":\"b\",\"value\":\"\"}]",
        "{\n  \"key\" : \"a\",\n  \"value\" : \"\"\n}\n{\n  \"key\" : \"b\",\n  \"value\" : \"\"\n}\n",
        "{\"key\":\"a\",\"size\":0,\"lastModified\":\"2026-01-01T00:00:00Z\",\"etag\":\"1\","
            + "\"siblings\":[{\"etag\":\"2\",\"value\":\"\"},{\"etag\":\"3\",\"deleted\":true}]}"
            + "{\"key\":\"b\",\"value\":\"\",\"contentEncoding\":null}"
      })
  void jsonObjectsAreParsedRegardlessOfWhitespaceOrEnclosingArrays(String json) throws IOException {
    assertThat(keys(read(json, StandardCharsets.UTF_8))).containsExactly("a", "b");
    assertThat(keys(read(json, StandardCharsets.UTF_16LE))).containsExactly("a", "b");
  }

  @Test
  void ttlFieldSetsTheExpiryTime() throws IOException {
    Item item =
        read("{\"key\":\"a\",\"value\":\"\",\"ttl\":\"7d\"}", StandardCharsets.UTF_8).get(0);
    assertThat(item.versions().get(0).expires())
        .isBetween(Instant.now().plus(Duration.ofDays(6)), Instant.now().plus(Duration.ofDays(8)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "nonsense",
        "{\"key\":\"k\",\"set\":[\"a\",\"b\"]}",
        "{\"key\":\"k\",\"map\":null,\"value\":\"\"}",
        "{\"key\":\"k\",\"set\":\"a\",\"value\":7}",
        "{\"key\":\"k\",\"ttl\":\"1d\",\"siblings\":[{\"value\":\"\"}]}",
        "7",
        "{}",
        "{\"key\":\"k\"}",
        "{\"key\":\"k\",\"value\":7}",
        "{\"key\":\"k\",\"value\":\"*\"}",
        "{\"key\":\"k\",\"value\":\"\",\"valeu\":\"\"}",
        "{\"key\":\"k\",\"value\":\"\",\"value\":\"MQ==\"}",
        "{\"key\":\"%\",\"value\":\"\"}",
        "{\"key\":\"a\\ud800\",\"value\":\"\"}",
        "{\"key\":\"\",\"value\":\"\"}",
        "{\"key\":\"k\",\"siblings\":[]}",
        "{\"key\":\"k\",\"map\":\"f\",\"siblings\":[{\"value\":\"\"},{\"value\":\"MQ==\"}]}",
        "{\"key\":\"k\",\"value\":\"\",\"ttl\":\"soon\"}",
        "{\"key\":\"k\",\"value\":\"\",\"expires\":\"soon\"}"
      })
  void malformedLineFailsTheImportOnlyIfSkippingIsDisabled(String line) throws IOException {
    String all =
        "{\"key\":\"a\",\"value\":\"\"}\n%s\n{\"key\":\"b\",\"value\":\"\"}".formatted(line);
    assertThatThrownBy(() -> read(all, StandardCharsets.UTF_8))
        .isInstanceOf(IOException.class)
        .hasMessageMatching("line 2 can't be read: [^\n]*");
    Path bad = folder.resolve("bad");
    SkippedRecords skipped = new SkippedRecords(bad);
    InputStream in = new ByteArrayInputStream(all.getBytes(StandardCharsets.UTF_8));
    assertThat(keys(read(Format.NDJSON.reader(in, skipped, () -> true)))).containsExactly("a", "b");
    assertThat(skipped.count()).isEqualTo(1);
    assertThat(bad).hasContent(line + "\n");
  }

  @Test
  @Tag("external") // Needs GNU tar and support for non-UTF-8 file names.
  void eachFileInATarArchiveIsImportedAsOneKeyValuePair() throws Exception {
    Installed.requireProgram("bash", "bash");
    Installed.requireProgram("tar", "tar");
    String script =
        "printf rye > file; ln file hard; ln -s file soft; mkfifo pipe; mkdir folder;"
            + " printf 1 > $'k\\xc3\\xa4se'; printf 2 > $'k\\xc3\\xb6se';"
            + " truncate -s 1M holes; printf end >> holes; tar -cSf a.tar [!a]*";
    for (String format : List.of("gnu", "pax")) {
      SkippedRecords skipped = new SkippedRecords(null);
      Map<String, String> values = archived(script + " --format " + format, skipped);
      assertThat(values)
          .containsEntry("file", "rye")
          .containsEntry("hard", "rye")
          .containsEntry("holes", "\0".repeat(1 << 20) + "end")
          .containsEntry("k%C3%A4se", "1")
          .containsEntry("k%C3%B6se", "2")
          .hasSize(5);
      assertThat(skipped.count()).isEqualTo(2);
    }
    assertThatThrownBy(() -> archived("printf 1 > k; tar -c k | head -c 1000 > a.tar", null))
        .isInstanceOf(IOException.class);
    String latin1 = "printf 1 > $'k\\xe4se'; printf 2 > $'k\\xf6se'; tar -cf a.tar k*";
    assertThat(archived(latin1, new SkippedRecords(null))).hasSize(2);
    assertThatThrownBy(() -> archived(latin1 + " --format pax", new SkippedRecords(null)))
        .hasMessageContaining("not UTF-8");
  }

  /** Runs a script that creates {@code a.tar} and returns the values of the archive by key. */
  private Map<String, String> archived(String script, SkippedRecords skipped) throws Exception {
    Path here = Files.createTempDirectory(folder, "tar");
    ProcessBuilder shell = new ProcessBuilder("bash", "-c", script).directory(here.toFile());
    assertThat(shell.inheritIO().start().waitFor()).isZero();
    Map<String, String> values = new TreeMap<>();
    try (InputStream in = Files.newInputStream(here.resolve("a.tar"))) {
      for (Item item : read(Format.TAR.reader(in, skipped, () -> true))) {
        values.put(
            item.name(),
            new String(item.versions().get(0).value().bytes(), StandardCharsets.US_ASCII));
      }
    }
    return values;
  }
}
