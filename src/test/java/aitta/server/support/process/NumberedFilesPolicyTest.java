package aitta.server.support.process;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rotates a log file with the shipped {@code logback.xml}. */
class NumberedFilesPolicyTest {
  @ParameterizedTest
  @ValueSource(strings = {"plain", "100%", "a%20b", "%d (1"})
  void newestFilesAreKeptNextToTheLogFileWhateverItsPath(String name, @TempDir Path folder)
      throws Exception {
    Path file = folder.resolve(name).resolve("node.log");
    LoggerContext context = new LoggerContext();
    context.setMDCAdapter(new LogbackMDCAdapter());
    context.putProperty("aitta.log.file", file.toString());
    context.putProperty("aitta.log.max-files", "2");
    context.putProperty("aitta.log.max-file-bytes", "1");
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(NumberedFilesPolicy.class.getResource("/logback.xml"));
    for (int line = 1; line <= 5; line++) {
      context.getLogger("aitta").info("line {}", line);
    }
    context.stop();

    try (Stream<Path> files = Files.walk(folder)) {
      assertThat(files.filter(Files::isRegularFile)).hasSize(3);
    }
    assertThat(file).content().contains("line 5");
    assertThat(file.resolveSibling("node.log.1")).content().contains("line 4");
    assertThat(file.resolveSibling("node.log.2")).content().contains("line 3");
  }
}
