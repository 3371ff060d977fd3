package aitta.multijvm;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.api.text.Json;
import aitta.cluster.ChildProcesses;
import aitta.cluster.TestCluster;
import aitta.testing.Packaged;
import aitta.testing.TestLimits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds the final stage of the Dockerfile and runs containers from it, without a container engine.
 *
 * <p>The image is a directory. This machine's {@code /usr} and the JVM of the tests stand in for
 * the base image. Each command runs in its own mount namespace, with the image as its root
 * directory and only the image's environment, which sets no locale. This needs root.
 */
final class ReplayedImage {
  /** A directory or file of this machine that appears at {@code target} in a container. */
  record Mount(Path source, String target, boolean readOnly) {}

  /**
   * What an orchestrator adds to the image. A container's root file system is read-only.
   *
   * @param network the command prefix that enters the container's network namespace
   * @param user the numeric user and group, such as {@code 10001:10001}
   */
  record Container(
      List<String> network, String user, Map<String, String> environment, List<Mount> mounts) {}

  /** A command that was started in a container. */
  record Running(Process process, Path log) {
    /** Waits for the command to exit with code 0, and returns its output. */
    String succeed() throws IOException, InterruptedException {
      boolean exited = process.waitFor(TestLimits.BUILD);
      String output = Files.readString(log);
      assertThat(exited).as("the command has exited; its output:%n%s", output).isTrue();
      assertThat(process.exitValue()).as(output).isZero();
      return output;
    }
  }

  /** Keeps the many JVMs of a test small. */
  private static final String SMALL_JVM = " -Xms256m -Xmx256m " + TestCluster.FAST_STARTUP_OPTIONS;

  private static final String JAVA_HOME = System.getProperty("java.home");

  private final Path folder;
  private final Path root;
  private final ClassArchive classArchive;

  /** Where each container mounts the image, so that further mounts do not hide their sources. */
  private final Path view;

  private final Map<String, String> environment = new HashMap<>();
  private String user = "0:0";
  private String workingDirectory = "/";
  private List<String> entrypoint = List.of();
  private List<String> arguments = List.of();
  private String healthCheck;

  /** Where the image gets its class archive, whose creation takes minutes. */
  enum ClassArchive {
    CREATED_IN_IMAGE,
    COPIED_FROM_BUILD
  }

  /** Builds the image in {@code folder}. The jar under test stands in for the build stage. */
  ReplayedImage(Path folder, ClassArchive classArchive) throws IOException, InterruptedException {
    this.classArchive = classArchive;
    this.folder = folder;
    this.root = Files.createDirectory(folder.resolve("image"));
    this.view = Files.createDirectory(folder.resolve("view"));
    createBaseImage();
    List<List<Dockerfile.Instruction>> stages = Dockerfile.stages();
    for (Dockerfile.Instruction instruction : stages.get(stages.size() - 1)) {
      replay(instruction);
    }
  }

  private void createBaseImage() throws IOException {
    String script =
        """
        set -e; cd "$0"
        mkdir -p etc usr/local/bin dev proc sys ".$1"; mkdir -m 1777 tmp
        for link in bin sbin lib lib64; do ln -s usr/$link $link; done
        echo root:x:0:0::/root:/bin/sh > etc/passwd; echo root:x:0: > etc/group; touch etc/hosts
        for config in /etc/java* /etc/alternatives; do [ ! -e $config ] || cp -a $config etc; done
        """;
    ChildProcesses.run(List.of("sh", "-c", script, root.toString(), JAVA_HOME));
    environment.put("JAVA_HOME", JAVA_HOME);
    environment.put("PATH", JAVA_HOME + "/bin:/usr/local/bin:/usr/sbin:/usr/bin");
  }

  private void replay(Dockerfile.Instruction instruction) throws IOException, InterruptedException {
    String text = instruction.text();
    switch (instruction.name()) {
      case "RUN" -> {
        if (classArchive == ClassArchive.COPIED_FROM_BUILD
            && text.endsWith("aitta class-archive")) {
          copyClassArchive();
          text += " --help";
        }
        if (!text.startsWith("apt-get")) { // The packages come from this machine's /usr.
          Container builder = new Container(List.of(), user, Map.of(), List.of());
          start(builder, false, List.of("sh", "-c", text)).succeed();
        }
      }
      case "COPY" -> copy(instruction.words());
      case "ENV" -> environment.put(text.split("=")[0], text.split("=", 2)[1].replace("\"", ""));
      case "USER" -> user = text;
      case "WORKDIR" -> workingDirectory = text;
      case "ENTRYPOINT" -> entrypoint = List.of(Json.MAPPER.readValue(text, String[].class));
      case "CMD" -> arguments = List.of(Json.MAPPER.readValue(text, String[].class));
      case "HEALTHCHECK" -> healthCheck = text.substring(text.indexOf("CMD ") + 4);
      case "EXPOSE", "VOLUME" -> {}
      default -> throw new AssertionError("cannot replay " + instruction);
    }
  }

  private void copyClassArchive() throws IOException {
    try (var built = Files.newDirectoryStream(Packaged.JAR.getParent(), "aitta.{jsa,aot,jvm}")) {
      for (Path one : built) {
        Files.copy(
            one,
            file("/opt/aitta/" + one.getFileName()),
            COPY_ATTRIBUTES,
            LinkOption.NOFOLLOW_LINKS);
      }
    }
  }

  private void copy(List<String> words) throws IOException {
    String source = words.get(words.size() - 2);
    Path target = file(words.get(words.size() - 1));
    Files.createDirectories(target.getParent());
    // The working directory of the tests stands in for that of the build stage.
    Files.copy(Path.of(source.replaceFirst("^/build/", "")), target, COPY_ATTRIBUTES);
  }

  /** Returns where the image's file with this absolute path is stored. */
  Path file(String path) {
    return root.resolve(path.substring(1));
  }

  String user() {
    return user;
  }

  List<String> healthCheck() {
    return List.of("sh", "-c", healthCheck);
  }

  /**
   * Returns a container's command. As in Docker and Kubernetes, an empty list selects the image's
   * default, and another entry point discards the image's arguments.
   */
  List<String> command(List<String> otherEntrypoint, List<String> otherArguments) {
    List<String> command =
        new ArrayList<>(otherEntrypoint.isEmpty() ? entrypoint : otherEntrypoint);
    command.addAll(
        otherEntrypoint.isEmpty() && otherArguments.isEmpty() ? arguments : otherArguments);
    return command;
  }

  Running start(Container container, List<String> command) throws IOException {
    return start(container, true, command);
  }

  private Running start(Container container, boolean readOnly, List<String> command)
      throws IOException {
    List<String> line = new ArrayList<>(container.network());
    line.addAll(List.of("unshare", "--mount", "sh", "-ec", mounting(container, readOnly), "sh"));
    line.addAll(List.of("chroot", "--userspec=" + container.user(), view.toString()));
    line.addAll(List.of("/usr/bin/env", "-i", "-C", workingDirectory));
    Map<String, String> variables = new HashMap<>(environment);
    variables.putAll(container.environment());
    variables.put("AITTA_RANGES", "16"); // A handoff of fewer ranges takes less time.
    variables.merge("JAVA_OPTS", SMALL_JVM, String::concat);
    variables.forEach((name, value) -> line.add(name + "=" + value));
    line.addAll(command);
    Path log = Files.createTempFile(folder, "container", ".log");
    ProcessBuilder builder =
        new ProcessBuilder(line).redirectErrorStream(true).redirectOutput(log.toFile());
    return new Running(ChildProcesses.start(builder), log);
  }

  /** Returns a script that mounts the container's file systems and then runs its arguments. */
  private String mounting(Container container, boolean readOnly) throws IOException {
    List<Mount> mounts = new ArrayList<>();
    mounts.add(new Mount(root, "/", readOnly));
    mounts.add(new Mount(Path.of("/usr"), "/usr", true));
    mounts.add(new Mount(file("/usr/local"), "/usr/local", readOnly));
    mounts.add(new Mount(Path.of(JAVA_HOME), JAVA_HOME, true));
    mounts.addAll(container.mounts());
    StringBuilder script = new StringBuilder();
    for (Mount mount : mounts) {
      if (!Files.exists(file(mount.target()))) {
        Files.createDirectories(file(mount.target()));
      }
      script.append(
          "mount --bind -o %s '%s' '%s%s'\n"
              .formatted(mount.readOnly() ? "ro" : "rw", mount.source(), view, mount.target()));
    }
    for (String kernel : List.of("/dev", "/proc", "/sys")) {
      script.append("mount --rbind %s '%s%s'\n".formatted(kernel, view, kernel));
    }
    return script + "exec \"$@\"";
  }
}
