package aitta.server.support.io;

import com.github.luben.zstd.util.Native;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.RocksDB;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The native libraries in the jar, which must be unpacked to a file system that allows execution.
 *
 * <p>A node unpacks the libraries next to its RocksDB files. If the process is killed, the next
 * startup overwrites the leftover copies. A process without a RocksDB store, such as {@code aitta
 * restore}, uses a temporary folder.
 */
public enum NativeLibrary {
  ROCKSDB {
    @Override
    void unpackAndLoad(Path directory) throws IOException {
      NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
      RocksDB.loadLibrary();
    }
  },
  ZSTD {
    @Override
    void unpackAndLoad(Path directory) {
      Native.load(directory.toFile());
    }
  };

  private static final Logger LOG = LoggerFactory.getLogger(NativeLibrary.class);

  private boolean isLoaded;

  abstract void unpackAndLoad(Path directory) throws IOException;

  /** Loads all libraries for a node that is starting. Only a failure to load RocksDB is fatal. */
  public static void loadForStore(Path storeDirectory) {
    for (NativeLibrary library : values()) {
      library.tryToLoad(storeDirectory.resolve("native"));
    }
    ROCKSDB.load();
  }

  private synchronized void tryToLoad(Path directory) {
    try {
      if (!isLoaded) {
        Files.createDirectories(directory);
        unpackAndLoad(directory);
        isLoaded = true;
      }
    } catch (IOException | RuntimeException | LinkageError e) {
      // For example, the disk is full or is mounted with noexec.
      LOG.info("cannot load the {} library from {}: {}", this, directory, e.toString());
    }
  }

  /**
   * Loads the library unless it is already loaded. It is unpacked under the temporary directory or,
   * if that fails, under the user's home directory, and the file is deleted afterwards.
   *
   * @throws UnsatisfiedLinkError if neither directory works
   */
  public synchronized void load() {
    List<String> failures = new ArrayList<>();
    for (String property : List.of("java.io.tmpdir", "user.home")) {
      if (isLoaded) {
        return;
      }
      try {
        Path folder = Files.createTempDirectory(Path.of(System.getProperty(property)), "aitta-");
        try {
          unpackAndLoad(folder);
          isLoaded = true;
        } finally {
          Folders.delete(folder);
        }
      } catch (IOException | RuntimeException | LinkageError e) {
        failures.add(e.toString());
      }
    }
    if (!isLoaded) {
      throw new UnsatisfiedLinkError(
          ("cannot load the %s library. Set java.io.tmpdir to a writable directory that is not"
                  + " mounted with noexec. The attempts failed with %s")
              .formatted(this, failures));
    }
  }
}
