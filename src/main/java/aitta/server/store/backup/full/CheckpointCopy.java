package aitta.server.store.backup.full;

import aitta.server.store.backup.continuous.BaseFile;
import aitta.server.store.backup.format.ClusterSecrets;
import aitta.server.store.backup.format.Manifest;
import aitta.server.store.backup.format.SavedShare;
import aitta.server.store.backup.storage.BackupStorage;
import aitta.server.store.backup.storage.DirectoryStorage;
import aitta.server.support.io.Folders;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes a node's share of a one-time backup in the format of release 1.0.0: the secrets, the files
 * of the checkpoints, and a manifest. The folder gets its final name once it is complete.
 */
final class CheckpointCopy {
  private static final int CHUNK_BYTES = 256 << 10;

  private CheckpointCopy() {}

  /**
   * Writes the share into a directory that holds no backup, and returns its size.
   *
   * @param checkpoints newest first
   */
  static long write(SavedShare data, List<Path> checkpoints, Path share, BaseFile.Progress progress)
      throws IOException {
    data.verifyListOfTables();
    Path unfinished = share.resolveSibling(share.getFileName() + SavedShare.UNFINISHED);
    Folders.delete(unfinished); // A crash may have interrupted an earlier attempt.
    try {
      BackupStorage folder = new DirectoryStorage(unfinished);
      List<Manifest.SavedFile> files = new ArrayList<>();
      files.add(writeFile(folder, ClusterSecrets.FILE, data.secrets().encode()));
      for (int i = 0; i < checkpoints.size(); i++) {
        String part = SavedShare.CHECKPOINTS.get(i);
        BackupStorage checkpoint = new DirectoryStorage(checkpoints.get(i));
        for (String name : checkpoint.list().files()) {
          long bytes = copy(name, checkpoint, folder.folder(part), progress);
          files.add(new Manifest.SavedFile(part + "/" + name, bytes));
        }
      }
      progress.report();
      Manifest manifest = data.manifest().withFiles(files);
      writeFile(folder, Manifest.FILE, manifest.encode());
      Files.move(unfinished, share, StandardCopyOption.ATOMIC_MOVE);
      Folders.force(share.toAbsolutePath().getParent());
      return manifest.bytes();
    } catch (IOException | RuntimeException e) {
      Folders.delete(unfinished);
      throw e;
    }
  }

  private static Manifest.SavedFile writeFile(BackupStorage folder, String name, byte[] content)
      throws IOException {
    try (BackupStorage.NewFile file = folder.create(name)) {
      file.write(content);
      file.commit();
    }
    return new Manifest.SavedFile(name, content.length);
  }

  private static long copy(
      String name, BackupStorage from, BackupStorage to, BaseFile.Progress progress)
      throws IOException {
    try (InputStream in = from.read(name);
        BackupStorage.NewFile out = to.create(name)) {
      byte[] chunk = new byte[CHUNK_BYTES];
      long bytes = 0;
      for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
        progress.report();
        out.write(chunk, 0, count);
        bytes += count;
      }
      out.commit();
      return bytes;
    }
  }
}
