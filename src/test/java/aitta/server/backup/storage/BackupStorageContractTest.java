package aitta.server.backup.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.server.backup.storage.BackupStorage.Listing;
import aitta.server.backup.storage.BackupStorage.NewFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The behaviour that backups expect from every {@link BackupStorage}. */
abstract class BackupStorageContractTest {
  static final int PART = (int) Upload.FIRST_PART_BYTES;

  /** Returns a folder that does not exist when a test begins, and is the same during the test. */
  abstract BackupStorage storage();

  static byte[] random(int length) {
    byte[] bytes = new byte[length];
    new Random(length).nextBytes(bytes);
    return bytes;
  }

  static void write(BackupStorage folder, String name, byte[] content) throws IOException {
    try (NewFile file = folder.create(name)) {
      file.write(content, 0, content.length / 3);
      file.write(content, content.length / 3, content.length - content.length / 3);
      file.commit();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 16, 17, PART, PART + 1, 2 * PART})
  void committedFileIsReadBackUnchanged(int length) throws IOException {
    byte[] content = random(length);
    write(storage(), "file", content);

    try (InputStream file = storage().read("file")) {
      assertThat(Arrays.mismatch(file.readAllBytes(), content)).isEqualTo(-1);
    }
    BackupStorage.Tail tail = storage().tail("file", 16);
    assertThat(tail.fileBytes()).isEqualTo(length);
    assertThat(tail.bytes())
        .isEqualTo(Arrays.copyOfRange(content, Math.max(0, length - 16), length));
  }

  @ParameterizedTest
  @ValueSource(ints = {10, PART + 1})
  void fileThatIsClosedWithoutACommitIsDiscarded(int length) throws IOException {
    try (NewFile file = storage().create("file")) {
      file.write(random(length));
      assertThat(storage().list().files().isEmpty()).isEqualTo(storage().hidesUnfinishedFiles());
    }

    assertThat(storage().list().files()).isEmpty();
    write(storage(), "file", random(3));
    assertThat(storage().tail("file", 16).bytes()).isEqualTo(random(3));
  }

  @Test
  void folderThatDoesNotExistIsEmpty() throws IOException {
    assertThat(storage().list()).isEqualTo(new Listing(List.of(), List.of()));
    assertThatThrownBy(() -> storage().read("file")).isInstanceOf(NoSuchFileException.class);
    assertThatThrownBy(() -> storage().tail("file", 16)).isInstanceOf(NoSuchFileException.class);
    storage().delete("file");
  }

  @Test
  void listingHasOnlyTheFoldersOwnEntriesInOrder() throws IOException {
    write(storage().folder("shop").folder("n10"), "c", random(1));
    write(storage().folder("shop").folder("n1"), "b", random(1));
    write(storage().folder("shop").folder("n1"), "a", random(0));
    write(storage().folder("shop"), "notes", random(1));

    assertThat(storage().list()).isEqualTo(new Listing(List.of(), List.of("shop")));
    assertThat(storage().folder("shop").list())
        .isEqualTo(new Listing(List.of("notes"), List.of("n1", "n10")));
    assertThat(storage().folder("shop").folder("n1").list().files()).containsExactly("a", "b");
    assertThat(storage().folder("shop").describe("notes")).isEqualTo(storage() + "/shop/notes");
  }

  @Test
  void deletedFileIsGone() throws IOException {
    write(storage(), "a", random(1));
    write(storage(), "b", random(1));

    storage().delete("a");

    assertThat(storage().list().files()).containsExactly("b");
    assertThatThrownBy(() -> storage().read("a")).isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void manyFilesCanBeReadAtOnceAndClosedEarly() throws IOException {
    byte[] content = random(1 << 20);
    write(storage(), "file", content);
    InputStream[] readers = new InputStream[20];
    for (int i = 0; i < readers.length; i++) {
      readers[i] = storage().read("file");
    }

    for (InputStream reader : readers) {
      try (reader) {
        assertThat(reader.readNBytes(100)).isEqualTo(Arrays.copyOf(content, 100));
      }
    }
  }

  @Test
  void cleanupSparesAFileThatIsStillBeingWritten() throws IOException {
    BackupStorage share = storage().folder("shop").folder("n1");
    try (NewFile file = share.create("base.zst")) {
      file.write(random(PART + 1));
      storage().discardAbandonedFiles("n1");
      file.commit();
    }

    assertThat(share.tail("base.zst", 1).fileBytes()).isEqualTo(PART + 1);
  }

  @Test
  void listingIsCompleteEvenIfItNeedsSeveralResponses() throws IOException {
    List<String> names = IntStream.range(0, 1_005).mapToObj("%04d"::formatted).toList();
    for (String name : names) {
      write(storage(), name, new byte[0]);
    }

    assertThat(storage().list().files()).isEqualTo(names);
  }
}
