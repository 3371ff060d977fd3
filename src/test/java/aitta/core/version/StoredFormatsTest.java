package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.model.Key;
import aitta.core.version.ContextTokens.InvalidContextException;
import aitta.testing.TestLimits;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Checks that format 3, which exists in data directories and in clients' tokens, stays readable.
 * Never change the sample file: a new format gets a new file.
 */
class StoredFormatsTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final Key KEY = Key.of("bucket", "key");
  private final Map<String, String> file = read("format-3.txt");
  private final ContextTokens tokens =
      new ContextTokens(
          List.of("0123456789abcdef".getBytes(StandardCharsets.US_ASCII)),
          TestLimits.CONTEXT_CHARACTERS);

  @Test
  void siblingsDigestsAndContextTokensDecodeFromTheGoldenFile() throws InvalidContextException {
    for (Map.Entry<String, Siblings> sample : VersionSamples.sets().entrySet()) {
      String name = sample.getKey();
      Siblings siblings = sample.getValue();
      byte[] bytes = HEX.parseHex(file.get("siblings " + name));
      assertThat(SiblingsFormat.decode(bytes)).as(name).isEqualTo(siblings);
      Input digest = new Input(HEX.parseHex(file.get("digest " + name)));
      assertThat(Digest.readFrom(digest)).as(name).isEqualTo(siblings.digest());
      assertThat(tokens.decode(KEY, file.get("token " + name))).as(name).isEqualTo(siblings.seen());
      assertThat(tokens.decode(KEY, file.get("abbreviated " + name)))
          .as(name)
          .isEqualTo(siblings.abbreviated());
    }
    assertThat(file).hasSize(4 * VersionSamples.sets().size());
  }

  /** Remove this test once the code writes a newer format. */
  @Test
  void encodedOutputMatchesTheGoldenFileByteForByte() {
    assertThat(written()).isEqualTo(file);
  }

  private Map<String, String> written() {
    Map<String, String> written = new LinkedHashMap<>();
    VersionSamples.sets()
        .forEach((name, siblings) -> {
          Output digest = new Output(0);
          siblings.digest().writeTo(digest);
          written.put("siblings " + name, HEX.formatHex(SiblingsFormat.encode(siblings)));
          written.put("digest " + name, HEX.formatHex(digest.toBytes()));
          written.put("token " + name, tokens.encode(KEY, siblings.seen()));
          written.put("abbreviated " + name, tokens.encode(KEY, siblings.abbreviated()));
        });
    return written;
  }

  private static Map<String, String> read(String name) {
    Map<String, String> lines = new LinkedHashMap<>();
    try (BufferedReader in =
        new BufferedReader(
            new InputStreamReader(
                StoredFormatsTest.class.getResourceAsStream(name), StandardCharsets.UTF_8))) {
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        if (!line.isBlank() && !line.startsWith("#")) {
          int at = line.indexOf(" = ");
          lines.put(line.substring(0, at), line.substring(at + 3));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return lines;
  }
}
