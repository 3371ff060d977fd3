package aitta.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests of the script in front of the jar, with {@code echo} for Java. */
class LauncherTest {
  @TempDir Path folder;
  private String home;

  @BeforeEach
  void usesAnyJava() {
    home = folder.toString();
  }

  /** Returns what Java is called with. */
  private String started(String options, String verb) throws IOException {
    Path bin = Files.createDirectories(folder.resolve("bin"));
    if (!Files.exists(bin.resolve("java"))) {
      Files.createSymbolicLink(bin.resolve("java"), Path.of("/bin/echo"));
    }
    String script = Files.readString(Path.of("src", "launcher", "aitta.sh"));
    Path jar = folder.resolve("a jar");
    if (!Files.exists(jar)) {
      Files.writeString(jar, script + "echo ran the jar\n");
    }
    ProcessBuilder shell = new ProcessBuilder("sh", jar.toString(), verb).redirectErrorStream(true);
    shell.environment().put("JAVA_HOME", home);
    shell.environment().put("JAVA_OPTS", options);
    return new String(shell.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  @Test
  void jvmGetsOneGarbageCollector() throws IOException {
    assertThat(started("-Xmx1g", "get"))
        .contains("-XX:+UseSerialGC", "-Xmx1g", "/a jar aitta.Main get");
    assertThat(started("-Xmx1g -XX:+UseZGC", "get")).contains("ZGC").doesNotContain("SerialGC");
  }

  @Test
  void verbsThatAreNotClientsAloneGetWhatTheManifestOpens() throws IOException {
    assertThat(started("", "node")).contains("-jar " + folder + "/a jar node");
    assertThat(started("", "restore")).contains("-jar " + folder + "/a jar restore");
  }

  @Test
  void jarIsNeverReadAsAScript() throws IOException {
    assertThat(started("-Da=b|cat", "get")).doesNotContain("ran the jar");
  }

  @Test
  void archiveIsForTheJavaThatMadeIt() throws IOException {
    started("", "get");
    Files.writeString(folder.resolve("a jar.jsa"), "");
    Files.writeString(folder.resolve("a jar.aot"), "");
    assertThat(started("", "node")).doesNotContain("a jar.aot");
    Files.createSymbolicLink(folder.resolve("a jar.jvm"), folder.resolve("bin").resolve("java"));
    assertThat(started("", "node")).contains("-XX:AOTCache=" + folder + "/a jar.aot ");
    home = "";
    assertThat(started("", "get"))
        .contains("-XX:SharedArchiveFile=" + folder + "/a jar.jsa ", "/a jar aitta.Main get");
  }
}
