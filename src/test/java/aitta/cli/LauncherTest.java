package aitta.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the launcher script and the build step that installs it. In place of {@code java}, the
 * launcher runs a script that prints its arguments.
 */
class LauncherTest {
  private Path folder;
  private Path jar;
  private Path java;
  private String javaHome;
  private Map<String, String> locale = Map.of();

  @BeforeEach
  void install(@TempDir Path temporary) throws IOException {
    folder = Files.createDirectory(temporary.toRealPath().resolve("Anna's $HOME"));
    javaHome = folder.toString();
    java = Files.createDirectory(folder.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
    Files.copy(Path.of("src", "launcher", "aitta.sh"), folder.resolve("aitta"));
    jar = Files.writeString(folder.resolve("aitta.jar"), "old");
    // An archive must be newer than the jar, and file times may advance only in coarse steps.
    Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
  }

  /** Runs the launcher and returns the arguments that it passes to {@code java}, or its errors. */
  private List<String> launch(String options, String... arguments) throws IOException {
    ProcessBuilder shell = new ProcessBuilder("sh", "aitta").directory(folder.toFile());
    shell.command().addAll(List.of(arguments));
    shell.environment().clear();
    shell.environment().put("PATH", java.getParent() + ":" + System.getenv("PATH"));
    shell.environment().putAll(locale);
    shell.environment().put("JAVA_HOME", javaHome);
    shell.environment().put("JAVA_OPTS", options);
    return output(shell).lines().toList();
  }

  private static String output(ProcessBuilder process) throws IOException {
    return new String(
        process.redirectErrorStream(true).start().getInputStream().readAllBytes(), UTF_8);
  }

  @Test
  void garbageCollectorChosenInJavaOptsReplacesTheDefaultCollector() throws IOException {
    assertThat(launch("-Xmx1g", "get"))
        .endsWith("-XX:+UseSerialGC", "-Xmx1g", "-cp", jar.toString(), "aitta.Main", "get");
    assertThat(launch("-Xmx1g -XX:+UseZGC", "get"))
        .contains("-XX:+UseZGC")
        .doesNotContain("-XX:+UseSerialGC");
  }

  /** The full collections of the serial collector can be long enough to fail requests. */
  @Test
  void nodeKeepsTheDefaultCollectorOfTheJvmEvenWithASmallHeap() throws IOException {
    assertThat(launch("-Xms512m -Xmx512m", "node")).doesNotContain("-XX:+UseSerialGC");
  }

  @Test
  void nodeAndRestoreSubcommandsAreLaunchedWithJavaDashJar() throws IOException {
    assertThat(launch("", "node")).endsWith("-jar", jar.toString(), "node");
    assertThat(launch("", "restore")).endsWith("-jar", jar.toString(), "restore");
  }

  @Test
  @Tag("external") // It needs Linux.
  void nodeLogsForJournaldOnlyIfItsOutputGoesThere() throws IOException {
    String script =
        "touch a b; JOURNAL_STREAM=$(stat -c %d:%i a) JAVA_HOME=. sh aitta node > $0; cat $0";
    assertThat(output(new ProcessBuilder("sh", "-c", script, "a").directory(folder.toFile())))
        .contains("-Daitta.log.journald=true");
    assertThat(output(new ProcessBuilder("sh", "-c", script, "b").directory(folder.toFile())))
        .contains("node")
        .doesNotContain("journald");
  }

  @Test
  void argumentsArePassedUnchanged() throws IOException {
    assertThat(launch("", "put", "", "a b", "*")).endsWith("put", "", "a b", "*");
  }

  @Test
  void javaOptsAreNeitherExpandedNorExecuted() throws IOException {
    for (String quoted : List.of("", "'x'")) {
      assertThat(launch("-Da=b|cat $(id) $PATH * " + quoted, "restore"))
          .startsWith("-Da=b|cat", "$(id)", "$PATH", "*");
    }
  }

  @Test
  void quotesInJavaOptsProtectSpaces() throws IOException {
    assertThat(launch("-Da=\"b c\" -Dd='Anna'\\''s farm'", "get"))
        .containsSequence("-XX:+UseSerialGC", "-Da=b c", "-Dd=Anna's farm", "-cp");
    assertThat(launch("-Da='b", "get")).last().asString().contains("each quote is closed");
  }

  @Test
  void nodeGetsOnlyTheCharacterEncodingOfTheLocale() throws IOException {
    Files.writeString(java, "#!/bin/sh\nenv\n");
    setEncodingOfEveryLocale("UTF-8");
    locale = Map.of("LC_ALL", "tr_TR.UTF-8", "LC_NUMERIC", "fi_FI", "LANG", "de_DE");
    assertThat(launch("", "node"))
        .filteredOn(line -> line.matches("(LC_|LANG).*"))
        .containsExactly("LC_CTYPE=tr_TR.UTF-8");
    assertThat(launch("", "watch")).contains("LC_ALL=tr_TR.UTF-8");
  }

  @Test
  void localeWithOnlyAsciiIsReplacedSoThatTheJvmCanOpenAnyPath() throws IOException {
    Files.writeString(java, "#!/bin/sh\nenv\n");
    setEncodingOfEveryLocale("ANSI_X3.4-1968");
    assertThat(launch("", "node")).contains("LC_CTYPE=C.UTF-8");
    locale = Map.of("LANG", "xx_XX.UTF-8"); // A locale that is not installed acts like C.
    assertThat(launch("", "node")).contains("LC_CTYPE=C.UTF-8");
  }

  /** Replaces the program {@code locale}, whose output depends on the installed locales. */
  private void setEncodingOfEveryLocale(String encoding) throws IOException {
    Path program = Files.writeString(java.resolveSibling("locale"), "#!/bin/sh\necho " + encoding);
    assertThat(program.toFile().setExecutable(true)).isTrue();
  }

  @Test
  void nodeWithoutTheLauncherNoticesAnUnsafeLocale() {
    assertThat(NodeCommand.hasUnsafeLocale(Map.of("LANG", "tr_TR.UTF-8", "LC_ALL", ""))).isTrue();
    assertThat(NodeCommand.hasUnsafeLocale(Map.of("LANG", "C", "LC_NUMERIC", "fi_FI"))).isTrue();
    assertThat(NodeCommand.hasUnsafeLocale(Map.of("LANG", "fi_FI", "LC_ALL", "C.UTF-8"))).isFalse();
    assertThat(NodeCommand.hasUnsafeLocale(Map.of("LC_CTYPE", "tr_TR.UTF-8"))).isFalse();
  }

  @Test
  void missingJarIsNamed() throws IOException {
    Files.delete(jar);
    assertThat(launch("", "get")).singleElement().asString().contains("cannot find " + jar);
  }

  @ParameterizedTest
  @CsvSource({"1.8.0_412, false", "17.0.9, false", "24, false", "25.0.3, true", "26-ea, true"})
  void javaBeforeVersion25IsRefusedWithAdvice(String version, boolean starts) throws IOException {
    Files.writeString(folder.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    for (String home : List.of(javaHome, "")) { // Without a home, the PATH leads to the same JVM.
      javaHome = home;
      assertThat(launch("", "node").getLast())
          .startsWith(starts ? "node" : "aitta: " + java + " is too old; install Java 25");
    }
  }

  @Test
  void classDataSharingArchiveIsUsedOnlyWithTheJvmThatCreatedIt() throws IOException {
    String archive = "-XX:SharedArchiveFile=" + Files.createFile(folder.resolve("aitta.jsa"));
    String cache = "-XX:AOTCache=" + Files.createFile(folder.resolve("aitta.aot"));
    assertThat(launch("", "node")).doesNotContain(cache, archive);
    Files.createSymbolicLink(folder.resolve("aitta.jvm"), java);
    assertThat(launch("", "node")).contains(cache);
    javaHome = "";
    assertThat(launch("", "get")).contains(archive).endsWith("aitta.Main", "get");
  }

  @Test
  void buildReplacesOnlyChangedJarsAndNeverRewritesAnOpenOne(@TempDir Path staging)
      throws IOException {
    Files.writeString(staging.resolve("aitta.jar"), "new");
    Files.writeString(staging.resolve("aitta-client.jar"), "same");
    Path client = Files.writeString(folder.resolve("aitta-client.jar"), "same");
    Files.setLastModifiedTime(client, FileTime.fromMillis(0));
    try (InputStream open = Files.newInputStream(jar)) {
      String output =
          output(
              new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-XX:TieredStopAtLevel=1",
                  "src/launcher/Launcher.java",
                  staging.toString(),
                  folder.toString()));
      assertThat(jar).as(output).hasContent("new");
      assertThat(open).hasContent("old");
    }
    assertThat(Files.getLastModifiedTime(client).toMillis()).isZero();
    assertThat(folder.resolve("aitta"))
        .isExecutable()
        .content()
        .contains("ExitOnOutOfMemoryError", "-Dsun.misc.unsafe.memory.access=allow");
  }
}
