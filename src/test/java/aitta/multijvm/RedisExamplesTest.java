package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class RedisExamplesTest {
  private static final Pattern SHOWN = Pattern.compile("(?s)```(?:java|js)\n(.*?)```");

  @Test
  void redisDocumentationQuotesTheTestedCode() throws IOException {
    Path tests = Path.of("src", "external-test", "java", "aitta", "multijvm");
    String code =
        squeezed(
            Files.readString(tests.resolve("RedisExamples.java"))
                + Files.readString(tests.resolve("RedisPrograms.java"))
                + Files.readString(
                    Path.of("src/external-test/resources/aitta/multijvm/sessions.mjs")));
    String page = Files.readString(Path.of("src", "site", "markdown", "redis.md"));
    assertThat(SHOWN.matcher(page).results())
        .hasSize(3)
        .allSatisfy(shown -> assertThat(code).contains(squeezed(shown.group(1))));
  }

  private static String squeezed(String code) {
    return code.replaceAll("\\s+", "");
  }
}
