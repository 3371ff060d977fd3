package aitta.server.frontend.redis.differential;

import aitta.server.frontend.redis.datatype.DataCommands;
import java.util.ArrayList;
import java.util.List;

/** One or more commands, and the way in which they are sent. Any sequence of steps is valid. */
record Step(Step.Mode mode, List<List<String>> commands) {
  enum Mode {
    PLAIN(null),
    TRANSACTION(null),
    SCRIPT("return(redis.pcall(unpack(ARGV)))"),
    RESP3_SCRIPT("redis.setresp(3)return(redis.pcall(unpack(ARGV)))");

    private final String script;

    Mode(String script) {
      this.script = script;
    }

    boolean isScript() {
      return script != null;
    }
  }

  static Step of(String... words) {
    return new Step(Mode.PLAIN, List.of(List.of(words)));
  }

  /** Returns false if the step only reads. DUMP counts as a write, because the test restores it. */
  boolean mayWrite() {
    return commands.stream()
        .map(command -> DataCommands.find(RandomCommands.name(command)))
        .anyMatch(
            command -> command != null && (!command.isRead() || command.name().equals("DUMP")));
  }

  /** Returns the commands as they are sent. */
  List<List<String>> requests() {
    List<List<String>> requests = new ArrayList<>(commands);
    if (mode == Mode.TRANSACTION) {
      requests.add(0, List.of("MULTI"));
      requests.add(List.of("EXEC"));
    } else if (mode.isScript()) {
      List<String> eval = new ArrayList<>(List.of("EVAL", mode.script, "0"));
      eval.addAll(commands.get(0));
      requests.set(0, eval);
    }
    return requests;
  }
}
