package aitta.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Writes the shell script that restarts a node of a local cluster. If the {@code aitta cluster}
 * process is running, the script sends a {@link StartRequest} to that process. Otherwise the script
 * runs the node itself, with the same settings.
 */
final class StartScript {
  private StartScript() {}

  /**
   * Writes a script that runs {@code command} with {@code --again} in the current working
   * directory.
   *
   * @param environment the node's environment; the script exports all {@code AITTA_} variables
   *     except the client's token
   */
  static void write(NodePlan node, List<String> command, Map<String, String> environment)
      throws IOException {
    List<String> lines = new ArrayList<>();
    lines.add("#!/bin/sh");
    lines.add("cd " + quoted(Path.of("").toAbsolutePath().toString()));
    new TreeMap<>(environment)
        .forEach((name, value) -> {
          if (name.startsWith("AITTA_") && !name.equals("AITTA_TOKEN")) {
            lines.add("export " + name + "=" + quoted(value));
          }
        });
    String words = command.stream().map(StartScript::quoted).collect(Collectors.joining(" "));
    lines.add("exec " + words + " --again");
    Files.write(node.startScript(), lines);
    Files.setPosixFilePermissions(node.startScript(), PosixFilePermissions.fromString("rwx------"));
  }

  /** Quotes a word for a POSIX shell. */
  static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
