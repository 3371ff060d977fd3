package aitta.server.support.io;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;

/**
 * Tests where native libraries are unpacked. Each test starts a JVM, because a library is loaded
 * only once per process. To simulate a temporary directory that is mounted with noexec, the tests
 * use a regular file, because mounting needs privileges.
 */
@Tag("extended")
class NativeLibraryTest {
  @TempDir Path folder;

  /**
   * A program that loads and uses both libraries. If its argument names a store directory, it loads
   * the libraries the way a node does.
   */
  static final class User {
    public static void main(String[] store) {
      if (store.length > 0) {
        NativeLibrary.loadForStore(Path.of(store[0]));
      }
      NativeLibrary.ROCKSDB.load();
      NativeLibrary.ZSTD.load();
      new Options().close();
      Zstd.compress(new byte[1]);
    }
  }

  @Test
  void nodeLoadsNativeLibrariesWithoutAUsableTempOrHomeDirectory() throws Exception {
    run(folder.resolve("unusable"), folder.resolve("state").toString());
  }

  @Test
  void cliUnpacksNativeLibrariesIntoTheHomeDirectoryIfTmpdirIsUnusable() throws Exception {
    Path home = Files.createDirectory(folder.resolve("home"));
    run(home);
    assertThat(home).isEmptyDirectory();
  }

  private void run(Path home, String... arguments) throws Exception {
    ProcessBuilder java =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-Djava.io.tmpdir=" + Files.createFile(folder.resolve("unusable")),
            "-Duser.home=" + home,
            "-cp",
            System.getProperty("java.class.path"),
            User.class.getName());
    java.command().addAll(List.of(arguments));
    Process process = java.redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
  }
}
