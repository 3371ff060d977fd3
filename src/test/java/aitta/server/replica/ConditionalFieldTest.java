package aitta.server.replica;

import static aitta.server.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.Newest;
import aitta.core.version.ObjectEnd;
import aitta.core.version.Related;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.peer.PeerMessage;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fields of conditional writes end by timestamps, which come from the clock of a leader. */
class ConditionalFieldTest {
  private static final Key CART = Key.of("shop", "cart");
  private static final Key APPLES = CART.part(PartKind.MAP, new byte[] {'a'});

  private final long ahead = HybridTime.ofMillis(System.currentTimeMillis() + 3_600_000);
  private final Version field =
      new Version(new Dot(Dot.CONDITIONAL, 1), ahead, false, false, 0, "", "", new byte[] {1});

  @Test
  void deleteAfterARestartEndsAFieldOfALeaderWhoseClockIsAhead(@TempDir Path dir) {
    try (TestSystem system = TestSystem.real(dir)) {
      get(ReplicaUnderTest.ready(system).store(APPLES, Siblings.of(field)));
    }
    try (TestSystem system = TestSystem.real(dir)) {
      ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
      get(replica.assign(Writes.delete(CART)).stored());
      assertThat(ObjectEnd.of(replica.fetch(CART)).hasEnded(field, 0)).isTrue();
    }
  }

  /** The next leader has only been told of the field, so its clock has not seen it. */
  @Test
  void aConditionalDeleteEndsAFieldOfALeaderWhoseClockWasAhead() {
    Siblings read = Siblings.EMPTY.with(Related.toFields(Siblings.of(field).context(), field));
    Dot dot = new Dot(Dot.CONDITIONAL, 2);
    Siblings deleted =
        VersionAssignment.conditional(read, Writes.delete(CART), dot, 0, System.currentTimeMillis())
            .siblings();
    assertThat(ObjectEnd.of(deleted).hasEnded(field, 0)).isTrue();
  }

  @Test
  void anOwnerTellsOfSuchAFieldAlsoWhereItsObjectIsANumber(@TempDir Path dir) {
    try (TestSystem system = TestSystem.real(dir)) {
      ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
      get(replica.assign(Writes.addition(CART, "1")).stored());
      get(replica.store(APPLES, Siblings.of(field)));
      PeerMessage.Question question =
          new PeerMessage.FetchContext(1, CART, PeerMessage.OfReplica.ANY_EPOCH, false);
      PeerMessage.DataReply reply = (PeerMessage.DataReply) get(replica.ask(question));
      assertThat(reply.siblings().related().newest()).isEqualTo(new Newest(ahead, field.dot()));
    }
  }

  /** The delete ends the conditional write, but another owner may have just the plain one. */
  @Test
  void anOwnerTellsADeleteOfAPlainFieldThatAConditionalOneHasReplaced(@TempDir Path dir) {
    try (TestSystem system = TestSystem.real(dir)) {
      ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
      Siblings plain = Writes.set(8, 1, "plain");
      Siblings replaced = plain.write(plain.context(), field);
      get(replica.store(APPLES, replaced));
      Siblings blind = Siblings.of(Version.tombstone(new Dot(7, 1), ahead + 1, false));
      assertThat(((PeerMessage.Stored) get(replica.store(CART, blind))).concurrent()).isTrue();
      Siblings informed =
          blind.write(
              blind.context().join(replaced.context()),
              Version.tombstone(new Dot(7, 2), ahead + 2, false));
      assertThat(((PeerMessage.Stored) get(replica.store(CART, informed))).concurrent()).isFalse();
    }
  }
}
