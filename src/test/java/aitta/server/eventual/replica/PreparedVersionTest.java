package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.request.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.eventual.replica.RangeReplica.Mode;
import org.junit.jupiter.api.Test;

/**
 * Tests that a replica prepares the version of a forwarded write, and stores it only after the
 * forwarding node approves it.
 */
class PreparedVersionTest extends ReplicaFixture {
  private static final Key KEY = Key.of("bucket", "key");
  private static final long PEER = 1L << 20;
  private static final Request.Write WRITE = Writes.add(KEY, "mine");

  private AssignedVersion prepare(Request.Write write) {
    return replica.assign(write, Mode.Prepare.INSTANCE).outcome();
  }

  private NewVersion approve(Request.Write write, AssignedVersion prepared) {
    return replica.assign(write, new Mode.StorePrepared(prepared));
  }

  /** Reads the key after all its pending writes have reached the disk. */
  private Siblings stored() {
    get(replica.store(KEY, Siblings.EMPTY));
    return replica.fetch(KEY);
  }

  @Test
  void preparingAVersionDoesNotStoreIt() {
    assertThat(Writes.values(prepare(WRITE).siblings())).containsExactly("mine");
    assertThat(stored()).isEqualTo(Siblings.EMPTY);
  }

  @Test
  void storingAPreparedVersionKeepsItsIdTimestampAndExpiry() {
    long until = replica.clock.millis() + 3_600_000;
    Request.Write write = Writes.until(WRITE, until);
    AssignedVersion prepared = prepare(write);

    NewVersion approved = approve(write, prepared);

    assertThat(get(approved.stored())).isInstanceOf(EventualMessage.Stored.class);
    assertThat(approved.outcome()).isEqualTo(prepared);
    assertThat(stored()).isEqualTo(prepared.siblings());
    assertThat(stored().find(prepared.dot()).expiresAtMillis()).isEqualTo(until);
  }

  @Test
  void storingAPreparedVersionKeepsSiblingsThatArrivedMeanwhile() {
    Siblings seen = Writes.set(PEER, 1, "seen");
    get(replica.store(KEY, seen));
    Request.Write write = Writes.put(KEY, "mine", seen.seen());
    AssignedVersion prepared = prepare(write);
    get(replica.store(KEY, Writes.set(PEER + 1, 2, "other")));

    AssignedVersion sent = approve(write, prepared).outcome();

    assertThat(sent.dot()).isEqualTo(prepared.dot());
    assertThat(Writes.values(sent.siblings())).containsExactlyInAnyOrder("mine", "other");
    assertThat(stored()).isEqualTo(sent.siblings());
  }

  @Test
  void preparedWriteGetsANewVersionIfTheReplicaHasCreatedALaterOneMeanwhile() {
    AssignedVersion prepared = prepare(WRITE);
    get(replica.assign(Writes.add(KEY, "other")).stored());

    AssignedVersion again = approve(WRITE, prepared).outcome();

    assertThat(again.dot()).isNotEqualTo(prepared.dot());
    assertThat(Writes.values(stored())).containsExactly("other");
    get(approve(WRITE, again).stored());
    assertThat(Writes.values(stored())).containsExactlyInAnyOrder("mine", "other");
  }

  @Test
  void preparedWriteGetsANewVersionIfAWriteWithALaterTimestampArrivedMeanwhile() {
    AssignedVersion prepared = prepare(WRITE);
    Siblings later = Writes.set(PEER, HybridTime.millis(prepared.timestamp()) + 3_600_000, "later");
    get(replica.store(KEY, later));

    AssignedVersion again = approve(WRITE, prepared).outcome();

    assertThat(again.dot()).isNotEqualTo(prepared.dot());
    assertThat(again.timestamp()).isGreaterThan(later.highestTimestamp());
    assertThat(stored()).isEqualTo(later);
  }

  @Test
  void overwriteWinsOverAPreparedOverwriteWhoseTimestampIsFarAhead() {
    long tomorrow = HybridTime.ofMillis(replica.clock.millis() + 86_400_000);
    Request.Write first = Writes.latest(Writes.put(KEY, "first"));
    AssignedVersion prepared =
        replica.prepare(first, new ClientContext(Context.EMPTY, tomorrow)).outcome();

    get(replica.assign(Writes.latest(Writes.put(KEY, "second"))).stored());
    get(replica.store(KEY, prepared.siblings()));

    assertThat(Writes.values(stored())).containsExactly("second");
    Request.Write other = Writes.latest(Writes.put(Key.of("bucket", "other"), "other"));
    assertThat(prepare(other).timestamp()).isLessThan(tomorrow);
  }

  @Test
  void preparedWriteGetsANewVersionAfterTheReplicaRestarts() {
    AssignedVersion prepared = prepare(WRITE);
    restart();

    assertThat(approve(WRITE, prepared).writer()).isNotEqualTo(prepared.dot().writer());
    assertThat(stored()).isEqualTo(Siblings.EMPTY);
  }

  @Test
  void preparedWriteIsRejectedIfTheKeysSiblingsHaveGrownTooLargeMeanwhile() {
    reopenEmpty();
    replica = ReplicaUnderTest.limited(system, 5);
    AssignedVersion prepared = prepare(WRITE);
    Siblings other = Writes.set(PEER, 1, "other");
    get(replica.store(KEY, other));

    assertThat(get(approve(WRITE, prepared).assigned()))
        .isEqualTo(new VersionRequester.Assigned(0, new NextVersion.TooMany(2, 9)));
    assertThat(stored()).isEqualTo(other);
  }

  @Test
  void preparedWriteGetsANewVersionIfItMustReplaceExpiredSiblingsThatArrivedMeanwhile() {
    reopenEmpty();
    replica = ReplicaUnderTest.limited(system, 5);
    AssignedVersion prepared = prepare(WRITE);
    Version expired = new Version(new Dot(PEER, 1), 1, false, false, 1, "", "", new byte[5]);
    get(replica.store(KEY, Siblings.of(expired)));

    get(approve(WRITE, approve(WRITE, prepared).outcome()).stored());

    assertThat(Writes.values(stored())).containsExactly("mine");
  }
}
