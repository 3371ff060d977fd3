package aitta.server.store.backup.format;

import aitta.server.support.io.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The folder that holds one node's files of a backup: {@code <folder>/<backup>/<node>}. The
 * folder's name has the suffix {@code .unfinished} until all files are written. Several nodes may
 * use the same root folder.
 */
public final class ShareFolder {
  public static final String STATE = "state";
  public static final String FIRST = "first";
  private static final String UNFINISHED = ".unfinished";

  private final Path whole;
  private final Path finished;
  private final Path unfinished;

  public ShareFolder(Path root, String backup, String node) {
    whole = root.resolve(backup);
    finished = whole.resolve(node);
    unfinished = whole.resolve(node + UNFINISHED);
  }

  public static boolean isUnfinished(Path share) {
    return share.getFileName().toString().endsWith(UNFINISHED);
  }

  public Path finished() {
    return finished;
  }

  public Path unfinished() {
    return unfinished;
  }

  public boolean isFinished() {
    return Files.exists(finished);
  }

  public boolean isAbandoned() {
    return Files.exists(unfinished);
  }

  /** Creates an empty folder and deletes the remains of an earlier attempt. */
  public void begin() throws IOException {
    Folders.delete(unfinished);
    Files.createDirectories(whole);
    Folders.create(unfinished); // The folder holds secrets, so its permissions are restricted.
  }

  /** Writes a file into the unfinished folder and fsyncs it. */
  public void write(String name, byte[] content) throws IOException {
    Path file = unfinished.resolve(name);
    Files.write(file, content);
    Folders.force(file);
  }

  /** Returns the files written so far, with their lengths. */
  public List<Manifest.SavedFile> files() throws IOException {
    try (Stream<Path> paths = Files.walk(unfinished)) {
      List<Path> files = paths.filter(Files::isRegularFile).sorted().toList();
      List<Manifest.SavedFile> found = new ArrayList<>(files.size());
      for (Path file : files) {
        found.add(new Manifest.SavedFile(unfinished.relativize(file).toString(), Files.size(file)));
      }
      return found;
    }
  }

  /** Writes the manifest, fsyncs the folder and renames the folder to its final name. */
  public void finish(Manifest manifest) throws IOException {
    write(Manifest.FILE, manifest.encode());
    Folders.force(unfinished);
    Files.move(unfinished, finished, StandardCopyOption.ATOMIC_MOVE);
    Folders.force(whole);
    Folders.force(whole.toAbsolutePath().getParent());
  }

  public void discard() throws IOException {
    Folders.delete(unfinished);
  }
}
