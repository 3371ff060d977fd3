package aitta.server.replica;

import static aitta.server.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.Newest;
import aitta.core.version.NextVersion;
import aitta.core.version.ObjectEnd;
import aitta.core.version.ObjectLife;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.peer.PeerMessage;
import aitta.server.peer.RangeMessage;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cart was to live for an hour and is deleted. The next one gets a field for ten minutes. */
class DeletedExpiryTest {
  private static final Key CART = Key.of("shop", "cart");
  private static final Key APPLES = CART.inMap("apples");

  private final long inTenMinutes = System.currentTimeMillis() + 600_000;
  private final long inAnHour = System.currentTimeMillis() + 3_600_000;

  /** Has the first cart written by the replica and deleted elsewhere; returns it as it was. */
  private Siblings deletedCart(ReplicaUnderTest replica) {
    get(replica.assign(Writes.until(Writes.put(APPLES, "1"), inAnHour)).stored());
    Siblings cart = replica.fetch(CART);
    Version delete = Version.tombstone(new Dot(7, 1), cart.highestTimestamp() + 1, false);
    Context seen = cart.context().join(replica.fetch(APPLES).context());
    get(replica.store(CART, cart.write(seen, delete)));
    return cart;
  }

  @Test
  void anOwnerObjectsToAFieldThatComesWithTheDeletedTimeToLive(@TempDir Path dir) {
    try (TestSystem system = TestSystem.real(dir)) {
      ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
      Siblings cart = deletedCart(replica);
      Siblings pears = Writes.set(8, 1, "2").withObject(cart);
      PeerMessage.Reply reply = get(replica.store(CART.inMap("pears"), pears));
      assertThat(((PeerMessage.Stored) reply).lacksObject()).isTrue();
      Siblings ended = replica.fetch(APPLES).withObject(cart); // the delete has seen it
      reply = get(replica.store(APPLES, ended));
      assertThat(((PeerMessage.Stored) reply).lacksObject()).isFalse();
    }
  }

  /** Another owner may yet write down the old expiry, which then ends all before the delete. */
  @Test
  void anOwnerObjectsToAFieldThatSeemsOlderThanTheDelete(@TempDir Path dir) {
    try (TestSystem system = TestSystem.real(dir)) {
      ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
      deletedCart(replica);
      var reply =
          (PeerMessage.Stored) get(replica.store(CART.inMap("pears"), Writes.set(8, 1, "2")));
      assertThat(reply.lacksObject()).isTrue();
      assertThat(reply.newestTimestamp())
          .as("tells of the field alone")
          .isEqualTo(replica.fetch(CART.inMap("pears")).highestTimestamp());
    }
  }

  /** It builds on what it has sent, and the delete is not part of that. */
  @Test
  void anOwnerThatHasNotCaughtUpSetsAnotherOne(@TempDir Path dir) {
    try (TestSystem system = TestSystem.real(dir)) {
      ReplicaUnderTest replica = ReplicaUnderTest.lost(system);
      deletedCart(replica);
      get(replica.assign(Writes.until(Writes.put(APPLES, "2"), inTenMinutes)).stored());
      assertThat(ObjectEnd.of(replica.fetch(CART)).expiresAtMillis()).isEqualTo(inTenMinutes);
    }
  }

  /** The addition of 5 was sent as the first version, and a delete has ended that since. */
  @Test
  void anAdditionThatIsAssignedAgainDoesNotBringItsFieldBackAsZero() {
    Dot first = new Dot(9, 1);
    Siblings ended = new Siblings(Context.ofDot(first), List.of(), Newest.NONE);
    Request.Write five = Writes.addition(APPLES, "5");
    assertThat(VersionAssignment.add(new Dot(9, 2), ended, ended, five, Context.ofDot(first), 0, 1))
        .isEqualTo(NextVersion.NoTotal.INSTANCE);
  }

  /** Else it would be acknowledged, and count for nothing. */
  @Test
  void norDoesItBecomeZeroBesideWhatOthersHaveAddedSince() {
    Context first = Context.ofDot(new Dot(9, 1));
    Siblings ended = new Siblings(first, List.of(), Newest.NONE);
    Request.Write five = Writes.addition(APPLES, "5");
    NextVersion other =
        VersionAssignment.add(new Dot(8, 1), ended, ended, five, Context.EMPTY, 0, 1);
    Siblings row = ((AssignedVersion) other).siblings();
    assertThat(VersionAssignment.add(new Dot(9, 2), row, row, five, first, 0, 1))
        .isEqualTo(NextVersion.NoTotal.INSTANCE);
  }

  /** It has the delete from its disk, and its clock is behind that one's. */
  @Test
  void aTimeToLiveIsLaterThanADeleteThatMayNotBeSent() {
    Siblings known =
        Siblings.of(Version.tombstone(new Dot(7, 1), HybridTime.ofMillis(5_000), false));
    Siblings sent =
        ObjectLife.updated(Siblings.EMPTY, known, () -> new Dot(8, 1), 60_000, 0, 2_000);
    assertThat(ObjectEnd.of(known.join(sent)).expiresAtMillis()).isEqualTo(60_000);
  }

  /** An owner that has missed the delete would end it after that hour. */
  @Test
  void aFieldIsRepairedTogetherWithTheDeleteBeforeIt(@TempDir Path dir) {
    try (TestSystem system = TestSystem.real(dir)) {
      ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
      deletedCart(replica);
      get(replica.assign(Writes.put(APPLES, "2")).stored());
      int range = ReplicaUnderTest.TABLE.range();
      PeerMessage.Reply page =
          get(replica.ask(new RangeMessage.FetchSiblings(1, range, List.of(APPLES))));
      Siblings apples = ((RangeMessage.SiblingsPage) page).siblings().get(0).siblings();
      assertThat(apples.related().ends()).isEqualTo(replica.fetch(CART));
    }
  }
}
