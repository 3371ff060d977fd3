package aitta.server.frontend.redis.script;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.server.frontend.redis.RespClient;
import aitta.server.frontend.redis.RunningRedis;
import aitta.server.frontend.redis.Transcript;
import aitta.server.support.security.Protection;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Compares the replies of small scripts with replies recorded from a real Redis server. */
class SameScriptsTest {
  @RegisterExtension static final RunningRedis REDIS = new RunningRedis(Protection.NONE);

  @Test
  void scriptsReturnTheRepliesRecordedFromRedis() {
    List<String> lines = Transcript.lines("scripts");
    assertThat(lines).hasSizeGreaterThan(150);
    SoftAssertions all = new SoftAssertions();
    try (RespClient client = REDIS.connect()) {
      for (String line : lines) {
        int arrow = line.lastIndexOf(" => ");
        String script = line.substring(0, arrow);
        all.assertThat(client.ask("EVAL", script, "2", "a", "b", "x", "7"))
            .as(script)
            .isEqualTo(line.substring(arrow + 4));
      }
    }
    all.assertAll();
  }
}
