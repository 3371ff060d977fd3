package aitta.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.Installed;
import aitta.cluster.AcceptanceTest;
import aitta.cluster.ChildProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replays the build stage of the Dockerfile, which has only a part of the source tree. */
@AcceptanceTest
@Tag("external")
@Tag("endurance")
class ImageBuildIT {
  @TempDir Path folder;

  @Test
  void buildStageProducesTheFilesThatTheImageCopies() throws Exception {
    Installed.requireProgram("mvn", "maven");
    Path build = Files.createDirectory(folder.resolve("build"));
    List<String> ignoreRules = Files.readAllLines(Path.of(".dockerignore"));
    List<List<Dockerfile.Instruction>> stages = Dockerfile.stages();
    for (Dockerfile.Instruction instruction : stages.get(0)) {
      List<String> words = instruction.words();
      if (instruction.name().equals("COPY")) {
        for (String source : words.subList(0, words.size() - 1)) {
          assertThat(ignoreRules).contains("!" + source);
          run(
              Path.of("."),
              "tar -c --exclude=src/external-test --exclude=src/benchmarks "
                  + source
                  + " | tar -x -C "
                  + build);
        }
      } else if (instruction.name().equals("RUN")) {
        run(build, instruction.text());
      }
    }
    assertThat(stages.get(1))
        .filteredOn(instruction -> instruction.text().startsWith("--from=build /"))
        .isNotEmpty()
        .allSatisfy(copy -> assertThat(Path.of(folder + copy.words().get(1))).exists());
  }

  private void run(Path directory, String script) throws Exception {
    Path log = folder.resolve("log");
    ProcessBuilder builder = new ProcessBuilder("sh", "-c", script).directory(directory.toFile());
    builder.redirectErrorStream(true).redirectOutput(log.toFile());
    new ReplayedImage.Running(ChildProcesses.start(builder), log).succeed();
  }
}
