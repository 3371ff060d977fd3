package aitta.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.core.version.Context;
import aitta.core.version.ContextTokens;
import aitta.core.version.ContextTransplant;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.server.replica.VersionAssignment;
import aitta.server.replica.Writes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Numbers of a {@code latest} bucket on their way through a backup into another cluster. */
class NumberBackupTest {
  private static final Key KEY = Key.of("site", "visits");
  private static final long A = 1L << 40;
  private static final long B = 1L << 41;
  private static final long C = 1L << 42;

  @TempDir Path home;
  private long now;
  private final Siblings five = write(A, Siblings.EMPTY, Writes.addition(KEY, "5"));

  private Siblings write(long writer, Siblings held, Request.Write write) {
    return write(writer, held, write, ClientContext.NOTHING);
  }

  private Siblings write(long writer, Siblings held, Request.Write write, ClientContext read) {
    var next =
        VersionAssignment.onFallback(
            writer, held, Writes.latest(write), read, 0, ++now, Writes.NO_LIMITS);
    return ((AssignedVersion) next).siblings();
  }

  /** B sets 5 to 0, which loses to the 100 of C and leaves a marker. Then A adds 2 to its 5. */
  private Siblings withMarker() {
    return write(B, five, Writes.put(KEY, "0"))
        .join(write(C, Siblings.EMPTY, Writes.put(KEY, "100")))
        .join(write(A, five, Writes.addition(KEY, "2")));
  }

  /** Saves the row, and returns what a cluster with another secret stores of it. */
  private Siblings restored(Siblings row) throws IOException {
    Path backups = home.resolve("backups");
    try (SavedNode node = new SavedNode(home, backups, "n1", Clock.systemUTC())) {
      node.put(KEY, row);
      node.save("monday", "n1");
    }
    List<RestoreBatch.Entry> entries = new ArrayList<>();
    try (SavedCluster saved = SavedCluster.open(List.of(backups.resolve("monday")), null)) {
      saved.visit(KEY.range(saved.ranges()), warning -> {}, entries::add);
      RestoreBatch sent = RestoreBatch.decode(new RestoreBatch(saved.secrets(), entries).encode());
      return ContextTransplant.from(SavedNode.SECRET).of(sent.entries().get(0).siblings());
    }
  }

  private static String shown(Siblings row) {
    return ClientView.of(row, true, 1) instanceof ClientView.One one
        ? new String(one.version().value(), StandardCharsets.US_ASCII)
        : "nothing";
  }

  @Test
  void aMarkerStillSaysWhatDoesNotCount() throws IOException {
    Siblings row = withMarker();
    assertThat(row.has(new Dot(B, 1).ofDerived())).isTrue();
    Siblings restored = restored(row);
    assertThat(restored).isEqualTo(row);
    assertThat(shown(restored)).isEqualTo("102");
  }

  @Test
  void aRenewedTotalStillEndsWithTheAdditionThatItRenews() throws IOException {
    Siblings deleted = write(B, five, Writes.delete(KEY));
    ClientContext made = ClientContext.of(Context.ofDot(new Dot(A, 1)));
    Siblings restored = restored(write(A, five, Writes.addition(KEY, "5"), made));
    assertThat(shown(restored)).isEqualTo("5");
    assertThat(shown(restored.join(deleted))).isEqualTo("nothing");
  }

  /** The backup has only the total of B, who has missed that A began the number until 1000. */
  @Test
  void aContextFromBeforeTheRestoreStillEndsWhatItsClientHasSeenExpire() throws Exception {
    Siblings brief = write(A, Siblings.EMPTY, Writes.until(Writes.addition(KEY, "5"), 1000));
    Siblings restored = restored(write(B, Siblings.EMPTY, Writes.addition(KEY, "2")));
    String token = new ContextTokens(List.of(SavedNode.SECRET)).encode(KEY, brief.seen(1000));
    ClientContext seen =
        new ContextTokens(List.of(new byte[16], SavedNode.SECRET)).decode(KEY, token);
    var put = // not as latest, which would hide the total by its time
        VersionAssignment.onFallback(
            C,
            restored,
            Writes.put(KEY, "10", seen),
            ClientContext.NOTHING,
            0,
            2000,
            Writes.NO_LIMITS);
    assertThat(shown(((AssignedVersion) put).siblings())).isEqualTo("10");
  }

  @Test
  void aStrongBucketGetsTheSum() throws IOException {
    List<Request.Write> written = new ArrayList<>();
    StrongIntake intake =
        new StrongIntake(
            bucket -> true,
            request -> {
              written.add((Request.Write) request);
              return new CompletableFuture<>();
            });
    intake.write(List.of(new RestoreBatch.Entry(KEY, restored(withMarker()))), now);
    assertThat(written).hasSize(1);
    assertThat(written.get(0).content().value()).asString().isEqualTo("102");
  }
}
