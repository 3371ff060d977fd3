package aitta.server.node;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.cluster.membership.directory.DataDirectory;
import aitta.server.cluster.membership.join.JoinTimeouts;
import aitta.server.support.config.InvalidSettingException;
import aitta.server.support.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeLoopTest {
  @TempDir Path home;

  @ParameterizedTest
  @CsvSource({
    "actor.default-dispatcher.throughput, many",
    "cluster.gossip-interval, often",
    "actor.provider, nobody"
  })
  void invalidPekkoSettingIsNamedInTheError(String setting, String value) throws IOException {
    Path file = home.resolve("node.conf");
    Files.writeString(file, "pekko." + setting + " = " + value);
    Settings settings =
        Settings.load(Optional.of(file), Map.of("AITTA_DATA_DIR", home.resolve("data").toString()));
    try (DataDirectory directory =
        DataDirectory.open(
            settings.node().dataDir(), settings.node().id(), settings.cluster().name())) {
      Parts parts = new Parts((s, d) -> Part.NONE, (s, d) -> Part.NONE, Optional.empty());
      NodeLoop loop =
          new NodeLoop(settings, directory, parts, JoinTimeouts.of(Duration.ofSeconds(1)));
      // Request the stop in advance. Otherwise the loop would run forever if it wrongly accepted
      // the setting.
      loop.stop("end of test");
      assertThatThrownBy(loop::run)
          .isInstanceOf(InvalidSettingException.class)
          .hasMessageStartingWith("pekko = {")
          .hasMessageContaining(setting.substring(setting.lastIndexOf('.') + 1))
          .hasMessageContaining(value);
    }
  }
}
