package aitta.server.backup.storage;

import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/** Behaves like an object store that fails on demand, but keeps its objects in a directory. */
public record UnreliableStorage(BackupStorage files, Faults faults) implements BackupStorage {
  /** The faults, which all folders of one storage share. */
  public static final class Faults {
    /** Every request fails. */
    public volatile boolean isDown;

    /** Files can be opened, but reading them fails. */
    public volatile boolean breaksDownloads;

    /** Files are listed, but the store claims that they do not exist when they are read. */
    public volatile boolean findsNoFiles;

    /** A file is stored, but its writer gets an error. */
    public volatile boolean losesResponses;

    /** Runs before each request. */
    public volatile Runnable beforeRequest = () -> {};
  }

  public UnreliableStorage(Path path) {
    this(new DirectoryStorage(path), new Faults());
  }

  private static void failIf(boolean fails) throws StorageFailedException {
    if (fails) {
      throw new StorageFailedException("the store is down");
    }
  }

  private BackupStorage request() throws StorageFailedException {
    faults.beforeRequest.run();
    failIf(faults.isDown);
    return files;
  }

  private BackupStorage requestFor(String name) throws IOException {
    if (faults.findsNoFiles) {
      throw new NoSuchFileException(name);
    }
    return request();
  }

  @Override
  public BackupStorage folder(String name) {
    return new UnreliableStorage(files.folder(name), faults);
  }

  @Override
  public Listing list() throws IOException {
    return request().list();
  }

  @Override
  public InputStream read(String name) throws IOException {
    return new FilterInputStream(requestFor(name).read(name)) {
      @Override
      public int read(byte[] bytes, int offset, int max) throws IOException {
        failIf(faults.breaksDownloads);
        return super.read(bytes, offset, max);
      }
    };
  }

  @Override
  public Tail tail(String name, int bytes) throws IOException {
    return requestFor(name).tail(name, bytes);
  }

  @Override
  public NewFile create(String name) {
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    return new NewFile() {
      @Override
      public void write(byte[] bytes, int offset, int length) {
        content.write(bytes, offset, length);
      }

      @Override
      public void commit() throws IOException {
        try (NewFile file = request().create(name)) {
          content.writeTo(file);
          file.commit();
        }
        failIf(faults.losesResponses);
      }
    };
  }

  @Override
  public void delete(String name) throws IOException {
    request().delete(name);
  }

  @Override
  public boolean hidesUnfinishedFiles() {
    return true;
  }

  @Override
  public void discardAbandonedFiles(String owner) {}

  @Override
  public Optional<Path> directory() {
    return Optional.empty();
  }

  @Override
  public String toString() {
    return files.toString();
  }
}
