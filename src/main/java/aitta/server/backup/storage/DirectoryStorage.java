package aitta.server.backup.storage;

import aitta.server.support.io.Folders;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Stores backup files in a directory. The directory may be a mounted object store, which cannot
 * rename files, so each file is written under its final name. A directory that is created for files
 * is accessible only to the current user, because backups contain secrets.
 */
public record DirectoryStorage(Path path) implements BackupStorage {
  @Override
  public BackupStorage folder(String name) {
    return new DirectoryStorage(path.resolve(name));
  }

  @Override
  public Listing list() throws IOException {
    List<String> files = new ArrayList<>();
    List<String> folders = new ArrayList<>();
    try (Stream<Path> entries = Files.list(path)) {
      for (Path entry : entries.sorted().toList()) {
        (Files.isDirectory(entry) ? folders : files).add(entry.getFileName().toString());
      }
    } catch (NoSuchFileException e) {
      // No file has been written to the folder yet.
    }
    return new Listing(files, folders);
  }

  @Override
  public InputStream read(String name) throws IOException {
    return Files.newInputStream(path.resolve(name));
  }

  @Override
  public Tail tail(String name, int bytes) throws IOException {
    try (FileChannel file = FileChannel.open(path.resolve(name))) {
      long size = file.size();
      file.position(Math.max(0, size - bytes));
      return new Tail(size, Channels.newInputStream(file).readNBytes(bytes));
    }
  }

  @Override
  public NewFile create(String name) throws IOException {
    Path folder = path.toAbsolutePath();
    Path existing = folder;
    while (!Files.exists(existing)) {
      existing = Objects.requireNonNull(existing).getParent();
    }
    Folders.create(folder);
    for (Path created = folder;
        !Objects.requireNonNull(created).equals(existing);
        created = created.getParent()) {
      forceFolder(Objects.requireNonNull(created.getParent()));
    }
    return new LocalFile(folder.resolve(name));
  }

  private static void forceFolder(Path folder) {
    try {
      Folders.force(folder);
    } catch (IOException e) {
      // Mounted object stores cannot fsync a directory, and have already stored its entries.
    }
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(path.resolve(name));
  }

  @Override
  public boolean hidesUnfinishedFiles() {
    return false;
  }

  @Override
  public void discardAbandonedFiles(String owner) {} // A directory has no invisible files.

  @Override
  public Optional<Path> directory() {
    return Optional.of(path);
  }

  @Override
  public String toString() {
    return path.toString();
  }

  private static final class LocalFile extends NewFile {
    private final Path file;
    private final FileChannel channel;
    private boolean isCommitted;

    LocalFile(Path file) throws IOException {
      this.file = file;
      channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      Channels.newOutputStream(channel).write(bytes, offset, length);
    }

    @Override
    public void commit() throws IOException {
      boolean hasData = channel.position() > 0;
      if (hasData) {
        channel.force(true);
      }
      channel.close();
      isCommitted = true;
      if (hasData) {
        forceFolder(Objects.requireNonNull(file.getParent()));
      }
    }

    @Override
    public void close() throws IOException {
      try (channel) {
        if (!isCommitted) {
          Files.deleteIfExists(file);
        }
      }
    }
  }
}
