package aitta.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the launcher script that is prepended to the jar. The tests substitute {@code echo} for
 * {@code java} to capture the JVM arguments.
 */
class LauncherTest {
  @TempDir Path folder;
  private String home;

  @BeforeEach
  void setJavaHome() {
    home = folder.toString();
  }

  /** Runs the launcher and returns the arguments that it passes to {@code java}. */
  private String javaArguments(String options, String subcommand) throws IOException {
    Path bin = Files.createDirectories(folder.resolve("bin"));
    if (!Files.exists(bin.resolve("java"))) {
      Files.createSymbolicLink(bin.resolve("java"), Path.of("/bin/echo"));
    }
    String script = Files.readString(Path.of("src", "launcher", "aitta.sh"));
    Path jar = folder.resolve("a jar");
    if (!Files.exists(jar)) {
      Files.writeString(jar, script + "echo ran the jar\n");
      // An archive must be newer than the jar, and file times may advance only every few
      // milliseconds.
      Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
    }
    ProcessBuilder shell =
        new ProcessBuilder("sh", jar.toString(), subcommand).redirectErrorStream(true);
    shell.environment().put("JAVA_HOME", home);
    shell.environment().put("JAVA_OPTS", options);
    return new String(shell.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void garbageCollectorChosenInJavaOptsReplacesTheDefaultCollector() throws IOException {
    assertThat(javaArguments("-Xmx1g", "get"))
        .contains("-XX:+UseSerialGC", "-Xmx1g", "/a jar aitta.Main get");
    assertThat(javaArguments("-Xmx1g -XX:+UseZGC", "get"))
        .contains("ZGC")
        .doesNotContain("SerialGC");
  }

  @Test
  void nodeWithASmallHeapUsesTheSerialCollectorUnlessAnotherIsChosen() throws IOException {
    assertThat(javaArguments("-Xms512m -Xmx512m", "node")).contains("SerialGC", "NewRatio=1");
    assertThat(javaArguments("-Xmx2048m", "node")).doesNotContain("SerialGC");
    assertThat(javaArguments("-Xmx512m -XX:+UseG1GC", "node")).doesNotContain("SerialGC");
  }

  @Test
  void nodeAndRestoreSubcommandsAreLaunchedWithJavaDashJar() throws IOException {
    assertThat(javaArguments("", "node")).contains("-jar " + folder + "/a jar node");
    assertThat(javaArguments("", "restore")).contains("-jar " + folder + "/a jar restore");
  }

  @Test
  void shellNeverExecutesTheJarFileAppendedToTheLauncherScript() throws IOException {
    assertThat(javaArguments("-Da=b|cat", "get")).doesNotContain("ran the jar");
  }

  @Test
  void classDataSharingArchiveIsUsedOnlyWithTheJvmThatCreatedIt() throws IOException {
    javaArguments("", "get");
    Files.writeString(folder.resolve("a jar.jsa"), "");
    Files.writeString(folder.resolve("a jar.aot"), "");
    assertThat(javaArguments("", "node")).doesNotContain("a jar.aot");
    Files.createSymbolicLink(folder.resolve("a jar.jvm"), folder.resolve("bin").resolve("java"));
    assertThat(javaArguments("", "node")).contains("-XX:AOTCache=" + folder + "/a jar.aot ");
    home = "";
    assertThat(javaArguments("", "get"))
        .contains("-XX:SharedArchiveFile=" + folder + "/a jar.jsa ", "/a jar aitta.Main get");
  }
}
