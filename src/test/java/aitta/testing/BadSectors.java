package aitta.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

/** Makes reads of chosen bytes fail with EIO. This needs Linux and a C compiler. */
public final class BadSectors {
  private BadSectors() {}

  /** Builds a library in a directory, and returns the value for {@code LD_PRELOAD}. */
  public static String library(Path directory) throws IOException, InterruptedException {
    Path source = directory.resolve("bad-sectors.c");
    try (InputStream text = BadSectors.class.getResourceAsStream("bad-sectors.c")) {
      Files.copy(text, source);
    }
    String library = directory.resolve("bad-sectors.so").toAbsolutePath().toString();
    Process compiler =
        new ProcessBuilder("cc", "-shared", "-fPIC", "-o", library, source.toString()).start();
    assertThat(compiler.waitFor()).as("exit code of the compiler").isZero();
    return library;
  }

  /** Makes eight bytes unreadable for a process that has loaded the library. */
  public static void add(Path file, long offset) throws IOException {
    FileTime modified = Files.getLastModifiedTime(file);
    try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
      bytes.seek(offset);
      bytes.writeBytes("<BADSEC>");
    }
    Files.setLastModifiedTime(file, modified);
  }
}
