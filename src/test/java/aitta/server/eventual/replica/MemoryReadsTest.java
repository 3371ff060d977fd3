package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.PEER;
import static aitta.server.eventual.replica.ReplicaUnderTest.SELF;
import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.ClientContext;
import aitta.core.version.HybridTime;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.testing.DirectRef;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests that reads served from the row cache give the same responses as the replica actor. */
class MemoryReadsTest extends ReplicaFixture {
  private static final Key KEY = Key.of("bucket", "key");
  private static final long WRITER = 1L << 20;
  private static final int RANGE = ReplicaUnderTest.TABLE.range();
  private static final ReplicaSet NEXT = new ReplicaSet(RANGE, 2, List.of(SELF));

  private Siblings write(long counter) {
    Siblings set = Writes.set(WRITER, counter, "value " + counter);
    assertThat(get(replica.store(KEY, set))).isInstanceOf(EventualMessage.Stored.class);
    return set;
  }

  /** Reads the key from the cache. Returns null if the request would have to go to the actor. */
  private PeerMessage.PeerResponse read(int epoch) {
    return read(new EventualMessage.Fetch(3, KEY, true, epoch), TimeUnit.MINUTES.toNanos(1));
  }

  private PeerMessage.PeerResponse read(PeerMessage.PeerRequest request, long nanosLeft) {
    long deadline = replica.clock.nanos() + nanosLeft;
    return new MemoryReads(replica.cache, replica.clock)
        .tryRead(
            RANGE,
            new ReplicaGuardian.HandleReplicaRequest(
                PEER, request, deadline, DirectRef.of(reply -> {})));
  }

  @Test
  void acknowledgedWritesAreReadFromMemory() {
    write(1);
    Siblings newest = write(2);
    assertThat(read(1)).isEqualTo(new EventualMessage.DataReply(3, newest, true));
    assertThat(read(new EventualMessage.Fetch(4, KEY, false, 1), TimeUnit.MINUTES.toNanos(1)))
        .isEqualTo(new EventualMessage.DigestReply(4, newest.digest(), true));
  }

  /**
   * The coordinator needs the highest timestamp so that it can give an overwrite a higher
   * timestamp, even if its own clock is behind.
   */
  @Test
  void causalContextIncludesTheHighestTimestampWhetherReadFromCacheOrReplica() {
    Siblings both = Writes.set(WRITER, 5_000, "later").join(Writes.set(WRITER + 1, 1, "earlier"));
    get(replica.store(KEY, both));
    EventualMessage.FetchContext fetch = new EventualMessage.FetchContext(3, KEY, 1);
    ClientContext context = new ClientContext(both.context(), HybridTime.ofMillis(5_000));
    PeerMessage.PeerResponse expected = new EventualMessage.ContextReply(3, context, true);
    assertThat(read(fetch, TimeUnit.MINUTES.toNanos(1))).isEqualTo(expected);
    assertThat(get(replica.ask(fetch))).isEqualTo(expected);
  }

  @Test
  void cacheServesTheDigestButNotTheValueOfALargeRow() {
    Siblings large = Writes.set(WRITER, 1, "x".repeat(100_000));
    get(replica.store(KEY, large));
    assertThat(read(1)).isNull();
    assertThat(read(new EventualMessage.Fetch(4, KEY, false, 1), TimeUnit.MINUTES.toNanos(1)))
        .isEqualTo(new EventualMessage.DigestReply(4, large.digest(), true));
  }

  @Test
  void cacheServesNeitherWritesNorReadsOfUncachedKeys() {
    assertThat(read(1)).isNull();
    EventualMessage.Store store = new EventualMessage.Store(3, KEY, write(1), 1);
    assertThat(read(store, TimeUnit.MINUTES.toNanos(1))).isNull();
  }

  @Test
  void cacheDoesNotServeReadsPastTheirDeadline() {
    write(1);
    assertThat(read(new EventualMessage.Fetch(3, KEY, true, 1), -1)).isNull();
  }

  @Test
  void cacheServesOnlyReadsThatCarryTheCurrentReplicaSetEpoch() {
    write(1);
    assertThat(read(2)).isNull();
    assertThat(read(EventualMessage.ReplicaRequest.ANY_EPOCH)).isNull();
    ProposalNumber proposal = new ProposalNumber(5, PEER);
    get(replica.ask(new OwnerMessage.Prepare(9, RANGE, 1, proposal)));
    assertThat(read(1)).as("a Paxos promise does not stop reads").isNotNull();
    get(replica.ask(new OwnerMessage.Accept(9, proposal, NEXT)));
    assertThat(read(1)).isNull();
    replica.learn(NEXT);
    assertThat(read(1)).isNull();
    assertThat(read(2)).isNotNull();
  }

  @Test
  void cacheServesNoReadsWhileTheReplicaIsCatchingUp() {
    loseDisk();
    write(1);
    assertThat(read(1)).isNull();
    replica.applyVerdict(RecoveryProtocol.Verdict.CAUGHT_UP);
    replica.awaitCaughtUp();
    assertThat(read(1)).isNotNull();
  }

  @Test
  void cacheServesNoReadsAfterTheReplicaStops() {
    write(1);
    replica.actor.tell(ReplicaGuardian.StopAndDelete.INSTANCE);
    await().until(() -> read(1) == null);
  }
}
