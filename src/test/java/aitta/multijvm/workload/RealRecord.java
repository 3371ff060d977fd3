package aitta.multijvm.workload;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.Installed;
import aitta.cluster.Paths;
import aitta.cluster.Reply;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A record of real-world test data: a word from Debian's American English word list, or an ISO
 * country, subdivision or language as JSON.
 */
public record RealRecord(String bucket, String key, String contentType, byte[] value) {
  private static final Path WORDS = Path.of("/usr/share/dict/american-english");
  private static final Path CODES = Path.of("/usr/share/iso-codes/json");

  /**
   * Returns all records: over 100,000, with apostrophes, accents and flag emoji in keys and values.
   */
  public static List<RealRecord> all() throws IOException {
    Installed.requireFile(WORDS, "wamerican");
    Installed.requireFile(CODES, "iso-codes");
    List<RealRecord> records = new ArrayList<>(120_000);
    for (String word : Files.readAllLines(WORDS, StandardCharsets.UTF_8)) {
      byte[] value = word.getBytes(StandardCharsets.UTF_8);
      records.add(new RealRecord("words", word, "text/plain; charset=utf-8", value));
    }
    addCodes(records, "countries", "3166-1", "alpha_2");
    addCodes(records, "subdivisions", "3166-2", "code");
    addCodes(records, "languages", "639-3", "alpha_3");
    assertThat(records).as("records of real data").hasSizeGreaterThan(100_000);
    return records;
  }

  /**
   * Generates synthetic records for tests that must run without Debian's word list and ISO code
   * files. Like the real data, the keys and values contain apostrophes, accents and flag emoji.
   */
  public static List<RealRecord> generated(int count) {
    List<String> words = List.of("rye", "miller's", "Ångström", "Côte d'Ivoire", "🇫🇮");
    List<RealRecord> records = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String word = words.get(i % words.size()) + i;
      byte[] value = word.repeat(1 + i % 8).getBytes(StandardCharsets.UTF_8);
      records.add(new RealRecord("words-" + i % 4, word, "text/plain; charset=utf-8", value));
    }
    return records;
  }

  private static void addCodes(
      List<RealRecord> records, String bucket, String standard, String keyField)
      throws IOException {
    JsonNode document = Reply.JSON.readTree(CODES.resolve("iso_" + standard + ".json").toFile());
    for (JsonNode entry : document.path(standard)) {
      byte[] value = Reply.JSON.writeValueAsBytes(entry);
      String key = entry.path(keyField).asText();
      records.add(new RealRecord(bucket, key, "application/json", value));
    }
  }

  /** Returns the record's request path, with {@code prefix} prepended to the bucket name. */
  public String pathIn(String prefix) {
    return Paths.key(prefix + bucket, key);
  }

  /** Returns the value with a version number appended, to distinguish successive writes. */
  public byte[] value(int version) {
    byte[] mark = ("#" + version).getBytes(StandardCharsets.US_ASCII);
    byte[] marked = new byte[value.length + mark.length];
    System.arraycopy(value, 0, marked, 0, value.length);
    System.arraycopy(mark, 0, marked, value.length, mark.length);
    return marked;
  }
}
