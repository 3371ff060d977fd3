package aitta.server.store.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the restart scripts that {@code aitta cluster} writes next to the data directories of its
 * nodes.
 */
public final class StartScripts {
  private static final String PREFIX = "start-";

  private StartScripts() {}

  /**
   * Returns the paths of the scripts next to a data directory, by node id. The map is empty if
   * {@code aitta cluster} did not start this node.
   */
  public static Map<String, String> nextTo(Path dataDir) {
    Path folder = dataDir.toAbsolutePath();
    if (!Files.exists(folder.resolveSibling(PREFIX + folder.getFileName()))) {
      return Map.of();
    }
    try (Stream<Path> files = Files.list(folder.getParent())) {
      return files
          .filter(file -> file.getFileName().toString().startsWith(PREFIX))
          .collect(
              Collectors.toMap(
                  file -> file.getFileName().toString().substring(PREFIX.length()),
                  Path::toString));
    } catch (IOException e) {
      return Map.of(); // the scripts are only a convenience, so reports omit them
    }
  }
}
