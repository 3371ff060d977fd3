package aitta.multijvm;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Reads the instructions of {@code docker/Dockerfile}. */
final class Dockerfile {
  /** An instruction such as {@code RUN}, with its continuation lines joined. */
  record Instruction(String name, String text) {
    List<String> words() {
      return List.of(text.split("\\s+"));
    }
  }

  private Dockerfile() {}

  /** Returns the instructions of each stage, without the {@code FROM} that begins the stage. */
  static List<List<Instruction>> stages() throws IOException {
    List<List<Instruction>> stages = new ArrayList<>();
    String text = Files.readString(Path.of("docker", "Dockerfile")).replace("\\\n", "");
    for (String line : text.lines().filter(one -> one.matches("[A-Z]+ .*")).toList()) {
      String[] parts = line.split(" ", 2);
      if (parts[0].equals("FROM")) {
        stages.add(new ArrayList<>());
      } else {
        stages.get(stages.size() - 1).add(new Instruction(parts[0], parts[1]));
      }
    }
    return stages;
  }
}
