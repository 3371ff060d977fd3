package aitta.server.replica;

import static aitta.server.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.quorum.ExpiryCheck;
import aitta.core.version.AssignedVersion;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.NextVersion;
import aitta.core.version.ObjectLife;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.peer.PeerMessage;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an owner that may have missed writes asks, and what others tell it. */
class StaleOwnerTest {
  private static final Key CART = Key.of("shop", "cart");

  private static ReplicaUnderTest withExpiredCart(TestSystem system) {
    ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
    Siblings none = Siblings.EMPTY;
    get(replica.store(CART, ObjectLife.updated(none, none, () -> new Dot(7, 1), 2_000, 0, 1_000)));
    return replica;
  }

  private static NextVersion add(ReplicaUnderTest replica, ExpiryCheck check) {
    NewVersion next = replica.assign(Writes.addition(CART.inMap("apples"), "1"), check);
    return ((WaitingWrite.Assigned) get(next.assigned())).outcome();
  }

  @Test
  void itAsksAboutAnEndThatItWroteDownAloneUntilAQuorumHasAnswered(@TempDir Path dir) {
    try (TestSystem system = TestSystem.real(dir)) {
      ReplicaUnderTest replica = withExpiredCart(system);
      for (int i = 0; i < 2; i++) {
        assertThat(add(replica, ExpiryCheck.OPEN)).isEqualTo(NextVersion.Expired.INSTANCE);
        assertThat(add(replica, ExpiryCheck.UNCONFIRMED)).isInstanceOf(AssignedVersion.class);
      }
      assertThat(add(replica, ExpiryCheck.CONFIRMED)).isInstanceOf(AssignedVersion.class);
      assertThat(add(replica, ExpiryCheck.OPEN)).isInstanceOf(AssignedVersion.class);
    }
  }

  /** A touched value of a {@code latest} bucket keeps its timestamp. */
  @Test
  void aContextComesWithTheTimeOfItsLastChange(@TempDir Path dir) {
    try (TestSystem system = TestSystem.real(dir)) {
      ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
      Version touched = Writes.set(7, 1, "rye").versions().get(0).touchedAt(5_000);
      get(replica.store(CART, Siblings.of(touched)));
      int epoch = PeerMessage.OfReplica.ANY_EPOCH;
      PeerMessage.Reply told =
          get(replica.ask(new PeerMessage.FetchContext(1, CART, epoch, false)));
      assertThat(((PeerMessage.DigestReply) told).digest().newest().timestamp())
          .isEqualTo(HybridTime.ofMillis(5_000));
      assertThat(replica.fetch(CART).seen().timestamp()).isEqualTo(HybridTime.ofMillis(5_000));
    }
  }
}
