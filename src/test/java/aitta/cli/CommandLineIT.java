package aitta.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.Installed;
import aitta.client.MemoryCluster;
import aitta.client.ScriptedNode;
import aitta.client.ScriptedNode.ScriptedResponse;
import aitta.testing.Packaged;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the packaged jar by running it from a shell. */
class CommandLineIT {
  @TempDir Path folder;
  private Path launcher = Packaged.LAUNCHER;

  @Test
  void versionFlagPrintsTheJarVersion() throws Exception {
    assertThat(run(Map.of(), "--version")).isZero();
    assertThat(output("out"))
        .containsPattern("^Aitta [0-9]+\\.[0-9]+\\.[0-9]+\\S* \\(commit \\S+\\)")
        .contains("Java");
  }

  @Test
  @Tag("extended")
  void invalidJvmClassDataSharingArchiveIsSilentlyIgnored() throws Exception {
    useCopyWithoutClassArchive();
    Files.writeString(folder.resolve("aitta.jsa"), "of another Java");
    Files.createSymbolicLink(
        folder.resolve("aitta.jvm"), Path.of(System.getProperty("java.home"), "bin", "java"));
    assertThat(run(Map.of(), "--version")).isZero();
    assertThat(output("out").lines()).hasSize(2).first().asString().startsWith("Aitta ");
    assertThat(output("err")).isEmpty();
  }

  /**
   * The build of the container image relies on this behaviour, because it also runs {@code
   * class-archive}.
   */
  @Test
  @Tag("endurance")
  void launcherUsesTheJvmThatCreatedTheClassDataSharingArchive() throws Exception {
    useCopyWithoutClassArchive();
    Map<String, String> any = Map.of("JAVA_HOME", "", "LC_ALL", "C");
    assertThat(run(any, "class-archive")).as(output("err")).isZero();
    String java = output("out").replaceFirst(".* ", "").strip();
    assertThat(run(any, "--version")).isZero();
    String version = Files.readString(Path.of(java).getParent().resolveSibling("release"));
    assertThat(version)
        .contains('"' + output("out").replaceFirst("(?s).*Java (\\S+).*", "$1") + '"');
    try (MemoryCluster cluster = new MemoryCluster(1)) {
      Map<String, String> url = Map.of("JAVA_HOME", "", "AITTA_URL", cluster.node(0).url());
      assertThat(
              startingWith("aitta.client.AittaClient ", loadedClasses(url, "put", "b", "k", "v")))
          .containsExactly("aitta.client.AittaClient source: shared objects file");
    }
  }

  @Test
  void usageErrorExitsWithCodeTwo() throws Exception {
    assertThat(run(Map.of(), "fly")).isEqualTo(2);
    assertThat(output("out")).isEmpty();
    assertThat(output("err")).startsWith("aitta: ");
  }

  @Test
  @Tag("extended")
  void invalidEnvironmentVariableFailsStartupWithOneLineError() throws Exception {
    assertThat(run(Map.of("AITTA_RANGES", "100"), "node")).isEqualTo(2);
    assertThat(output("err").lines())
        .singleElement()
        .asString()
        .startsWith("aitta: AITTA_RANGES = 100 (sets aitta.ring.ranges): must be a power of two");
    assertThat(run(Map.of("AITTA_REPLICAS", "0"), "cluster", "--nodes", "1")).isEqualTo(2);
    assertThat(output("err")).contains("AITTA_REPLICAS = 0");
  }

  @Test
  @Tag("extended")
  void errorMessageMentionsNoConfigFileIfTheInvalidValueIsADefault() throws Exception {
    assertThat(run(Map.of("AITTA_PORT", "8080"), "node")).isEqualTo(2);
    assertThat(output("err")).startsWith("aitta: aitta.http.port = 8080: must differ from");
  }

  @Test
  @Tag("extended")
  void nodeRefusesToStartIfTheAccessTokenFileIsMissing() throws Exception {
    assertThat(run(Map.of("AITTA_TOKENS_FILE", "tokens"), "node")).isEqualTo(2);
    assertThat(output("err")).contains("aitta.security.tokens-file", "there is no file tokens");
  }

  @Test
  void clientSubcommandsLoadNoServerClasses() throws Exception {
    try (MemoryCluster cluster = new MemoryCluster(1)) {
      Map<String, String> url = Map.of("AITTA_URL", cluster.node(0).url());
      List<String> loaded = loadedClasses(url, "put", "b", "k", "v");
      assertThat(startingWith("aitta.client.AittaClient ", loaded)).hasSize(1);
      for (String server :
          List.of("aitta.server.", "org.apache.pekko.", "org.rocksdb.", "scala.")) {
        assertThat(startingWith(server, loaded)).isEmpty();
      }
      assertThat(run(url, "get", "b", "k")).isZero();
      assertThat(output("out")).isEqualTo("v");
      assertThat(output("err")).isEmpty();
    }
  }

  /** With {@code -Xshare:on}, a JVM exits if it cannot use the archive that it was given. */
  @Test
  void clientSubcommandsUseTheClassArchiveOfTheBuild() throws Exception {
    assertThat(run(List.of("-Xshare:on", "-XX:+PrintCommandLineFlags"), Map.of(), "get", "--help"))
        .isZero();
    assertThat(output("out").lines().findFirst().orElseThrow())
        .containsPattern("-XX:SharedArchiveFile=.*/aitta\\.jsa");
  }

  @Test
  @Tag("extended")
  void accessTokenIsReadFromAnEnvironmentVariable() throws Exception {
    try (MemoryCluster cluster = new MemoryCluster(1)) {
      String url = cluster.node(0).url();
      assertThat(run(Map.of("AITTA_URL", url, "AITTA_TOKEN", "secret"), "get", "b", "k"))
          .isEqualTo(3);
      assertThat(cluster.requests("GET").get(0).header("Authorization")).isEqualTo("Bearer secret");
      assertThat(run(Map.of("AITTA_URL", url), "get", "b", "k")).isEqualTo(3);
      assertThat(cluster.requests("GET").get(1).header("Authorization")).isNull();
    }
  }

  @Test
  @Tag("extended")
  void nonAsciiKeysAndValuesRoundTripWhenTheShellLocaleIsC() throws Exception {
    try (MemoryCluster cluster = new MemoryCluster(1)) {
      Map<String, String> environment = Map.of("AITTA_URL", cluster.node(0).url(), "LC_ALL", "C");
      for (String word : List.of("käse", "köse")) {
        assertThat(run(environment, "put", "b", word, word)).as(output("err")).isZero();
      }
      assertThat(run(environment, "get", "b", "käse")).isZero();
      assertThat(output("out")).isEqualTo("käse");
    }
  }

  @Test
  @Tag("external")
  void shellCompletionScriptIsValidBashSyntax() throws Exception {
    Installed.requireProgram("bash", "bash");
    assertThat(run(Map.of(), "completion")).isZero();
    Process shell =
        new ProcessBuilder("bash", "-n", folder.resolve("out").toString())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("shell").toFile())
            .start();
    assertThat(shell.waitFor()).as(output("shell")).isZero();
  }

  @Test
  @Tag("extended")
  void watchCommandFinishesProcessingTheCurrentChangeEventAfterSigterm() throws Exception {
    try (ScriptedNode node =
        ScriptedNode.answering(
            ScriptedResponse.of(200)
                .with("Content-Type", "application/x-ndjson")
                .body("{\"key\":\"rye\"}\n{\"cursor\":\"c1\"}\n"))) {
      Path cursorFile = folder.resolve("place");
      Map<String, String> url = Map.of("AITTA_URL", node.url());
      String command = "touch begun; sleep 1; cat >> done";
      Process watch =
          start(List.of(), url, "watch", "b", "--since", cursorFile.toString(), "--exec", command);
      await().until(() -> Files.exists(folder.resolve("begun")));
      watch.destroy(); // Sends SIGTERM, because background processes ignore SIGINT.
      assertThat(watch.waitFor()).isEqualTo(143);
      assertThat(folder.resolve("done")).content().startsWith("{\"key\":\"rye\"}");
      assertThat(output("err")).isEmpty();
    }
  }

  @Test
  @Tag("extended")
  void watchStopsItsCommandAndTheCommandsDescendantsAfterSigterm() throws Exception {
    try (ScriptedNode node =
        ScriptedNode.answering(
            ScriptedResponse.of(200)
                .with("Content-Type", "application/x-ndjson")
                .body("{\"key\":\"rye\"}\n{\"cursor\":\"c1\"}\n"))) {
      // The shell exits with 0 on SIGTERM, and its child ignores that signal.
      String command = "trap 'exit 0' TERM; (trap '' TERM; touch begun; exec sleep 100) & wait";
      Map<String, String> url = Map.of("AITTA_URL", node.url());
      Process watch = start(List.of(), url, "watch", "b", "--since", "cursor", "--exec", command);
      await().until(() -> Files.exists(folder.resolve("begun")));
      List<ProcessHandle> family = watch.descendants().toList();
      try {
        watch.destroy();
        assertThat(watch.waitFor()).isEqualTo(143);
        // A process that has exited but has not been reaped is alive, but has no command.
        assertThat(family).isNotEmpty().allMatch(process -> process.info().command().isEmpty());
        assertThat(folder.resolve("cursor")).doesNotExist();
      } finally {
        family.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }

  /** Runs a subcommand, and returns a line with the name and the source of each class it loads. */
  private List<String> loadedClasses(Map<String, String> environment, String... args)
      throws IOException, InterruptedException {
    assertThat(run(List.of("-Xlog:class+load:file=classes:none"), environment, args)).isZero();
    return output("classes").lines().toList();
  }

  /** Returns a few matching lines, so that a failed assertion does not print thousands. */
  private static List<String> startingWith(String prefix, List<String> lines) {
    return lines.stream().filter(line -> line.startsWith(prefix)).limit(10).toList();
  }

  private void useCopyWithoutClassArchive() throws IOException {
    Files.copy(Packaged.JAR, folder.resolve("aitta.jar"));
    launcher = Files.copy(Packaged.LAUNCHER, folder.resolve("aitta"));
  }

  private int run(Map<String, String> environment, String... args)
      throws IOException, InterruptedException {
    return run(List.of(), environment, args);
  }

  private int run(List<String> options, Map<String, String> environment, String... args)
      throws IOException, InterruptedException {
    return start(options, environment, args).waitFor();
  }

  private Process start(List<String> options, Map<String, String> environment, String... args)
      throws IOException {
    String words = Stream.of(args).map(CommandLineIT::shellWord).collect(Collectors.joining(" "));
    List<String> command = List.of("sh", "-c", "exec sh \"$0\" " + words, launcher.toString());
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(folder.toFile())
            .redirectOutput(folder.resolve("out").toFile())
            .redirectError(folder.resolve("err").toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("AITTA_"));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder.environment().put("JAVA_OPTS", "-Xmx64m " + String.join(" ", options));
    builder.environment().putAll(environment);
    return builder.start();
  }

  /** Encodes an argument as octal escapes, so that it arrives as UTF-8 in any locale. */
  private static String shellWord(String argument) {
    StringBuilder octal = new StringBuilder();
    for (byte one : argument.getBytes(StandardCharsets.UTF_8)) {
      octal.append("\\%03o".formatted(one & 0xff));
    }
    return "\"$(printf '" + octal + "')\"";
  }

  private String output(String where) throws IOException {
    return Packaged.readOutput(folder.resolve(where));
  }
}
