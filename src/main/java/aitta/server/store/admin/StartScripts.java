package aitta.server.store.admin;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Scripts that {@code aitta cluster} puts beside the folders of its nodes, to start them again. */
public final class StartScripts {
  private static final String PREFIX = "start-";

  private StartScripts() {}

  /** Those beside a data directory, by node; none where the node was started in another way. */
  public static Map<String, String> beside(Path dataDir) {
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
      return Map.of(); // nobody is told of them then
    }
  }
}
