package aitta.cli.local;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Builds the command that runs a node in a child JVM.
 *
 * <p>The launcher script next to the jar supplies the JVM options of a node. If the jar was renamed
 * or copied without the script, the node runs with {@code java -jar}, as this process then does.
 *
 * @param java the home directory of the Java installation
 * @param jar the Aitta jar
 * @param options the JAVA_OPTS for the launcher
 */
public record ChildJvm(Path java, Path jar, String options, Heap heap) {
  /** Creates a configuration with the Java installation, jar and JAVA_OPTS of this process. */
  public static ChildJvm likeThisOne(Heap heap) {
    return new ChildJvm(
        Path.of(System.getProperty("java.home")),
        thisJar(),
        Optional.ofNullable(System.getenv("JAVA_OPTS")).orElse(""),
        heap);
  }

  /** Returns the path of the jar that this process runs. */
  public static Path thisJar() {
    return Path.of(System.getProperty("java.class.path"));
  }

  /** Returns the command that starts {@code node}. */
  public List<String> command(NodePlan node) {
    List<String> all = new ArrayList<>(heap.flags());
    String errorFile = node.data().resolve("hs_err_%p.log").toString();
    Path launcher = jar.resolveSibling("aitta");
    if (!jar.endsWith("aitta.jar") || !Files.isRegularFile(launcher)) {
      all.add(0, java.resolve("bin").resolve("java").toString());
      all.addAll(List.of("-XX:ErrorFile=" + errorFile, "-jar", jar.toString(), "node"));
      return all;
    }
    all.add(0, options);
    all.add("-XX:ErrorFile=" + StartScript.quoted(errorFile));
    return List.of(
        "env",
        "JAVA_HOME=" + java,
        "JAVA_OPTS=" + String.join(" ", all),
        "sh",
        launcher.toString(),
        "node");
  }
}
