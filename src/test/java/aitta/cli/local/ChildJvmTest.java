package aitta.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChildJvmTest {
  @Test
  void heapSizeIsPassedInMebibytes() {
    assertThat(Heap.parse("256m").flags()).containsExactly("-Xms256m", "-Xmx256m");
    assertThat(Heap.parse("512M").flags()).containsExactly("-Xms512m", "-Xmx512m");
    assertThat(Heap.parse("2g").flags()).containsExactly("-Xms2048m", "-Xmx2048m");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "512", "63m", "65g", "1.5g", "-1g", "512mb", "99999g"})
  void errorForInvalidHeapSizeNamesTheFlag(String text) {
    assertThatThrownBy(() -> Heap.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("--heap");
  }

  @Test
  void heapFlagsAndUserOptionsArePassedInJavaOpts(@TempDir Path folder) throws IOException {
    Path launcher = Files.createFile(folder.resolve("aitta"));
    NodePlan farm = new NodePlan("n1", 7600, 8080, Path.of("/data of Anna's farm/n1"), false);
    ChildJvm jvm =
        new ChildJvm(Path.of("/jdk"), folder.resolve("aitta.jar"), "-Da=b", new Heap(512));
    assertThat(jvm.command(farm))
        .containsExactly(
            "env",
            "JAVA_HOME=/jdk",
            "JAVA_OPTS=-Da=b -Xms512m -Xmx512m"
                + " -XX:ErrorFile='/data of Anna'\\''s farm/n1/hs_err_%p.log'",
            "sh",
            launcher.toString(),
            "node");
  }

  @Test
  void jarWithoutItsLauncherIsStartedDirectly(@TempDir Path folder) {
    NodePlan node = new NodePlan("n1", 7600, 8080, Path.of("/my data"), false);
    Path jar = folder.resolve("aitta.jar");
    assertThat(new ChildJvm(Path.of("/jdk"), jar, "", new Heap(512)).command(node))
        .containsExactly(
            "/jdk/bin/java",
            "-Xms512m",
            "-Xmx512m",
            "-XX:ErrorFile=/my data/hs_err_%p.log",
            "-jar",
            jar.toString(),
            "node");
  }
}
