package aitta.server.support.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WatchedFilesTest {
  @TempDir Path folder;
  private Path file;
  private WatchedFiles<String> watched;

  @BeforeEach
  void open() throws Exception {
    file = Files.writeString(folder.resolve("file"), "one");
    watched = new WatchedFiles<>("Words", List.of(file), WatchedFilesTest::read);
  }

  private static String read(List<byte[]> files) throws BadCredentialsException {
    String text = WatchedFiles.text(files.get(0));
    if (text.contains("bad")) {
      throw new BadCredentialsException("it says " + text);
    }
    return text;
  }

  @Test
  void changedFileIsReloadedOnlyAfterTwoPollsReadTheSameContent() throws Exception {
    Files.writeString(file, "tw");
    watched.poll();
    assertThat(watched.current()).isEqualTo("one");
    Files.writeString(file, "two");
    watched.poll();
    assertThat(watched.current()).isEqualTo("one");
    watched.poll();
    assertThat(watched.current()).isEqualTo("two");
  }

  @Test
  void previousValueStaysInEffectWhileTheFileIsInvalid() throws Exception {
    Files.writeString(file, "bad");
    for (int i = 0; i < 5; i++) {
      watched.poll();
    }
    assertThat(watched.current()).isEqualTo("one");
    assertThat(watched.isStale()).isTrue();
    Files.delete(file);
    watched.poll();
    assertThat(watched.current()).isEqualTo("one");
    Files.writeString(file, "three");
    watched.poll();
    watched.poll();
    assertThat(watched.current()).isEqualTo("three");
    assertThat(watched.isStale()).isFalse();
  }

  @Test
  void restoringTheValidContentsClearsTheStaleFlag() throws Exception {
    Files.writeString(file, "bad");
    watched.poll();
    watched.poll();
    Files.writeString(file, "one");
    watched.poll();
    assertThat(watched.isStale()).isFalse();
  }

  @Test
  void missingFileFailsTheInitialLoad() {
    assertThatThrownBy(() ->
            new WatchedFiles<>("Words", List.of(folder.resolve("no")), WatchedFilesTest::read))
        .isInstanceOf(BadCredentialsException.class)
        .hasMessageContaining("there is no file");
  }
}
