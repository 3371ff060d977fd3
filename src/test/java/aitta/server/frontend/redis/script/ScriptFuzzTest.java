package aitta.server.frontend.redis.script;

import aitta.fuzz.FuzzTest;
import aitta.server.frontend.redis.FuzzedDatabase;
import aitta.server.frontend.redis.Transcript;
import java.util.List;

/** Runs each input as a Lua script, which also reaches the parsers of the script libraries. */
class ScriptFuzzTest extends FuzzTest {
  @Override
  protected List<String> seeds() {
    return Transcript.lines("scripts").stream()
        .map(line -> line.substring(0, line.indexOf(" => ")))
        .toList();
  }

  @Override
  protected List<String> words() {
    return List.of("0/0", "1/0", "2^31", "2^63", "nil", "{}", "...", "string.rep('a',1e5)");
  }

  @Override
  protected boolean run(byte[] input) {
    return !new FuzzedDatabase().run("EVAL", text(input), "2", "a", "b", "x", "7").isEmpty();
  }
}
