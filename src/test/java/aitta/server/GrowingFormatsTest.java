package aitta.server;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.codec.Input;
import aitta.core.codec.MalformedException;
import aitta.core.codec.Output;
import aitta.core.codec.Rope;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that fields can be appended to every event, row and file format. An older version must
 * skip the new fields, and a newer version must tolerate their absence. {@code GrowingMessagesTest}
 * covers network messages.
 */
class GrowingFormatsTest {
  /** Maps each method that decodes a whole byte array to a sample input in hex. */
  private static final Map<String, String> SAMPLES =
      Map.ofEntries(
          Map.entry(
              "core.feed.KnownFeedPositions#decode",
              "01050100000000000000070901000000000000000b0c0800"),
          Map.entry("core.strong.BucketSize#decode", "03010204"),
          Map.entry("core.strong.row.EntryEffects#decode", "0105010161010102"),
          Map.entry("core.strong.row.LogTime#decode", "ac0205"),
          Map.entry("core.strong.StoredValue#decode", "070903612f62000080000000000000010000"),
          Map.entry("core.version.SiblingsFormat#decode", "0300000000"),
          Map.entry("server.eventual.hint.Hint#decode", "01050300000000"),
          Map.entry("server.strong.table.RaftFormat#decodeMessage", "030701020304000506"),
          Map.entry("server.strong.table.SnapshotChunk#decode", "030102030001010101020101030104"),
          Map.entry("server.strong.replica.RaftEventSerializer#decode", "0101030500"),
          Map.entry(
              "server.persistence.state.TableState#decode", "0209010000000000000007010161026100"),
          Map.entry("server.cluster.peer.Bundle#decode", "01020205060000"),
          Map.entry("server.cluster.peer.Chunk#decode", "01016eac020102020708"),
          Map.entry("server.eventual.replica.table.RangeStatistics#decode", "03ac02"),
          Map.entry(
              "server.frontend.redis.command.CommandRequest#decode",
              "0102000506010101610701010162010000000000"),
          Map.entry(
              "server.eventual.replica.RangeReplicaSerializer#decodeState",
              "0103ac02fffffffffffffffb1104010161000000000000000b050103"
                  + "01fffffffffffffff70000000000000008"),
          Map.entry("server.eventual.replica.table.RowNames#hash", "0000000000000007"),
          Map.entry("server.eventual.replica.table.StoredSiblings#decode", "030000000007"),
          Map.entry(
              "server.eventual.replica.table.TombstoneCollection#decode",
              "9f19012c26819f4a046261726e03727965004400000000ffff"));

  /** The remaining classes that decode bytes, each with the reason why it has no sample above. */
  private static final Map<String, String> OTHERS =
      Map.ofEntries(
          Map.entry("core.feed.FeedCursors", "has a checksum: FeedCursorsTest"),
          Map.entry("core.ring.RingFormat", "has a checksum: RingFormatTest"),
          Map.entry("core.strong.Fields", "a StoredValue, which can grow, and then a name"),
          Map.entry("core.strong.request.IdempotentWrites", "ends with a StoredValue"),
          Map.entry("core.strong.StreamEntries", "reads the beginning: its fields"),
          Map.entry(
              "core.strong.BlockingReplies", "reads the beginning: a time, a number, an answer"),
          Map.entry("core.strong.ChangeIndex", "reads the beginning: a time or numbers, a key"),
          Map.entry("core.strong.RankIndex", "reads the beginning: a count"),
          Map.entry("core.strong.RetryReplies", "GrowingMessagesTest: as many as there are"),
          Map.entry("core.strong.StoredObject", "needs its key; ends with a StoredValue"),
          Map.entry("core.version.ContextTokens", "has a checksum: ContextTokensTest"),
          Map.entry("server.backup.format.ChecksummedBytes", "has a checksum: FormatsTest"),
          Map.entry(
              "server.backup.continuous.IncrementReader", "has a checksum: IncrementFilesTest"),
          Map.entry("server.backup.StoppedNode", "reads only its own temporary rows"),
          Map.entry(
              "server.eventual.replica.table.EventualListing", "reads a time in a row's name"),
          Map.entry("server.eventual.hint.HintStoreSerializer", "HintFormatTest"),
          Map.entry(
              "server.cluster.membership.directory.AtomicFile",
              "has a checksum: GoldenDirectoryTest"),
          Map.entry("server.strong.replica.RaftReplica", "reads the beginning of a note"),
          Map.entry("server.strong.replica.LogRepair", "reads what RaftFormat writes"),
          Map.entry("server.strong.replica.TableRebuild", "reads what RaftFormat writes"),
          Map.entry("server.strong.replica.ActiveRaftReplica", "reads what RaftFormat writes"),
          Map.entry("server.strong.table.RaftTable", "reads what RaftFormat writes"),
          Map.entry(
              "server.cluster.membership.directory.DirectoryFingerprint", "reads the beginning"),
          Map.entry("server.support.serialization.Cbor", "GrowingMessagesTest"),
          Map.entry("server.cluster.peer.PeerFormat", "GrowingMessagesTest"),
          Map.entry(
              "server.persistence.journal.EventCodec",
              "each event ends with endRecord: GoldenSegmentTest"),
          Map.entry(
              "server.eventual.replica.table.RecoverySources",
              "needs a directory id: KeptFormatsTest"));

  static Stream<String> decoders() {
    return SAMPLES.keySet().stream().sorted();
  }

  @Test
  void everyDecoderHasASampleOrAnExemption() {
    Set<String> readers =
        new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .withImportOption(GrowingFormatsTest::mentionsInput)
                .importPackages("aitta")
                .stream()
                .filter(GrowingFormatsTest::reads)
                .map(type -> type.getName().substring("aitta.".length()).replaceAll("\\$.*", ""))
                .collect(Collectors.toCollection(TreeSet::new));
    Set<String> known = new TreeSet<>(OTHERS.keySet());
    SAMPLES.keySet().forEach(one -> known.add(one.substring(0, one.indexOf('#'))));
    // This class is encoded as CBOR, so the scan does not find it.
    known.remove("server.eventual.replica.table.TombstoneCollection");
    assertThat(readers).as("a new reader needs a sample above").isEqualTo(known);
  }

  /** Importing all classes would take seconds, so this skips those that cannot be decoders. */
  private static boolean mentionsInput(Location classFile) {
    try (InputStream in = classFile.asURI().toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1)
          .contains(Input.class.getName().replace('.', '/'));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean reads(JavaClass type) {
    return type.getConstructorCallsFromSelf().stream()
            .anyMatch(call -> call.getTargetOwner().isEquivalentTo(Input.class))
        && !type.isEquivalentTo(Input.class);
  }

  @ParameterizedTest
  @MethodSource("decoders")
  void decoderSkipsFieldsAppendedByNewerVersions(String decoder) {
    byte[] bytes = HexFormat.of().parseHex(SAMPLES.get(decoder));
    assertThat(decode(decoder, bytes)).as("the sample").isNotInstanceOf(MalformedException.class);
    byte[] grown = new Output(0).putRaw(bytes).putRaw(new byte[] {1, 9}).toBytes();
    assertThat(decode(decoder, grown))
        .usingRecursiveComparison()
        .withEqualsForType(Rope::equals, Rope.class)
        .isEqualTo(decode(decoder, bytes));
  }

  /**
   * Truncated input must either decode with missing fields or be reported as malformed. Detecting
   * corruption is left to checksums.
   */
  @ParameterizedTest
  @MethodSource("decoders")
  void truncatedInputDecodesWithMissingFieldsOrIsRejected(String decoder) {
    byte[] bytes = HexFormat.of().parseHex(SAMPLES.get(decoder));
    for (int length = 1; length < bytes.length; length++) {
      Object read = decode(decoder, Arrays.copyOf(bytes, length));
      assertThat(read).as("%d bytes", length).isNotNull();
    }
  }

  /**
   * Returns the decoded value, or the {@code MalformedException} if the decoder rejects the bytes.
   */
  private static Object decode(String decoder, byte[] bytes) {
    String[] names = decoder.split("#");
    try {
      Method method =
          Stream.of(Class.forName("aitta." + names[0]).getDeclaredMethods())
              .filter(one -> one.getName().equals(names[1]) && one.getParameterCount() == 1)
              .filter(one -> Set.of(byte[].class, Rope.class).contains(one.getParameterTypes()[0]))
              .findFirst()
              .orElseThrow();
      method.setAccessible(true);
      return method.invoke(
          null, method.getParameterTypes()[0] == Rope.class ? Rope.of(bytes) : bytes);
    } catch (InvocationTargetException e) {
      assertThat(e.getCause()).isInstanceOf(MalformedException.class);
      return e.getCause();
    } catch (ReflectiveOperationException e) {
      throw new AssertionError(e);
    }
  }
}
