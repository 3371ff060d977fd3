package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.PEER;
import static aitta.server.eventual.replica.ReplicaUnderTest.SELF;
import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.Acceptor;
import aitta.core.ring.AcceptorState;
import aitta.core.ring.AcceptorState.AcceptedReplicaSet;
import aitta.core.ring.ProposalNumber;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.server.cluster.peer.message.EventualMessage;
import aitta.server.cluster.peer.message.OwnerMessage;
import aitta.server.cluster.peer.message.PeerMessage;
import aitta.server.cluster.peer.message.PeerMessage.Reason;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how a replica checks the epoch of requests and votes on the next replica set. */
class ReplicaEpochTest extends ReplicaFixture {
  private static final Key KEY = Key.of("bucket", "key");
  private static final long WRITER = 1L << 20;
  private static final int RANGE = ReplicaUnderTest.TABLE.range();
  private static final NodeId NEWCOMER = new NodeId("newcomer");
  private static final ReplicaSet WITH_NEWCOMER = new ReplicaSet(RANGE, 2, List.of(SELF, NEWCOMER));
  private static final ReplicaSet WITHOUT_SELF = new ReplicaSet(RANGE, 2, List.of(PEER));
  private static final ProposalNumber LOW = new ProposalNumber(5, PEER);
  private static final ProposalNumber HIGH = new ProposalNumber(6, PEER);

  private PeerMessage.PeerResponse fetch(int epoch) {
    return get(replica.ask(new EventualMessage.Fetch(9, KEY, true, epoch)));
  }

  private PeerMessage.PeerResponse store(int epoch) {
    Siblings siblings = Writes.set(WRITER, 1, "value");
    return get(replica.ask(new EventualMessage.Store(9, KEY, siblings, epoch)));
  }

  private Acceptor.Reply prepare(ProposalNumber proposal) {
    return vote(new OwnerMessage.Prepare(9, RANGE, 1, proposal));
  }

  private Acceptor.Reply accept(ProposalNumber proposal, ReplicaSet next) {
    return vote(new OwnerMessage.Accept(9, proposal, next));
  }

  private Acceptor.Reply vote(PeerMessage.PeerRequest request) {
    return ((OwnerMessage.Voted) get(replica.ask(request))).reply();
  }

  private void learn(ReplicaSet replicaSet) {
    replica.learn(replicaSet);
  }

  @Test
  void requestsUnderTheCurrentEpochAreAnswered() {
    assertThat(store(1)).isInstanceOf(EventualMessage.Stored.class);
    assertThat(fetch(1)).isInstanceOf(EventualMessage.DataReply.class);
  }

  @Test
  void replicaAnswersARequestFromAnOlderEpochWithTheNewReplicaSet() {
    learn(WITH_NEWCOMER);
    assertThat(fetch(1)).isEqualTo(new OwnerMessage.NewerReplicaSet(9, WITH_NEWCOMER));
    assertThat(store(1)).isEqualTo(new OwnerMessage.NewerReplicaSet(9, WITH_NEWCOMER));
    assertThat(fetch(2)).isInstanceOf(EventualMessage.DataReply.class);
    assertThat(replica.replica().replicaSet()).isEqualTo(WITH_NEWCOMER);
    assertThat(replica.replica().status().epoch()).isEqualTo(2);
  }

  @Test
  void requestsUnderAnUnknownEpochAreRefused() {
    requireRefused(fetch(2), Reason.UNAWARE);
    requireRefused(store(2), Reason.UNAWARE);
    assertThat(replica.fetch(KEY)).isEqualTo(Siblings.EMPTY);
  }

  @Test
  void aFormerOwnerRefusesRequests() {
    learn(WITHOUT_SELF);
    assertThat(fetch(1)).isInstanceOf(OwnerMessage.NewerReplicaSet.class);
    requireRefused(fetch(2), Reason.NOT_OWNER);
    assertThat(prepareSecond()).isEqualTo(new Acceptor.Unaware(2));
  }

  @Test
  void refusesTombstoneGarbageCollectionOnceAChangeOfOwnersBegins() {
    RangeMessage.ApproveCollection collection =
        new RangeMessage.ApproveCollection(9, RANGE, 1, 5, List.of());
    assertThat(get(replica.ask(collection))).isInstanceOf(RangeMessage.Approved.class);
    prepare(LOW);
    accept(LOW, WITH_NEWCOMER);
    requireRefused(get(replica.ask(collection)), Reason.SEALED);
    learn(WITHOUT_SELF);
    requireRefused(get(replica.ask(collection)), Reason.NOT_OWNER);
  }

  @Test
  void replicaThatLostItsDiskVotesOnlyAfterCopyingPaxosStateFromPeers() {
    prepare(LOW);
    accept(LOW, WITH_NEWCOMER);
    loseDisk();
    assertThat(prepare(HIGH)).isEqualTo(new Acceptor.Unaware(1));
    assertThat(accept(HIGH, WITHOUT_SELF)).isEqualTo(new Acceptor.Unaware(1));
    AcceptedReplicaSet accepted = new AcceptedReplicaSet(LOW, WITH_NEWCOMER);
    receivePeerVotes(new AcceptorState(HIGH, null));
    receivePeerVotes(new AcceptorState(LOW, accepted));
    replica.applyVerdict(RecoveryProtocol.Verdict.CAUGHT_UP);
    replica.awaitCaughtUp();
    assertThat(prepare(LOW)).isEqualTo(new Acceptor.Rejected(HIGH));
    assertThat(prepare(HIGH)).isEqualTo(new Acceptor.Promised(accepted));
    requireRefused(store(1), Reason.SEALED);
  }

  @Test
  void ignoresAPeersPaxosVotesFromAnotherEpoch() {
    loseDisk();
    get(replica.ask(compare(2, new AcceptorState(HIGH, null))));
    replica.applyVerdict(RecoveryProtocol.Verdict.CAUGHT_UP);
    replica.awaitCaughtUp();
    assertThat(prepare(LOW)).isEqualTo(new Acceptor.Promised(null));
  }

  private void receivePeerVotes(AcceptorState state) {
    get(replica.ask(compare(1, state)));
  }

  private static RangeMessage.Compare compare(int epoch, AcceptorState state) {
    return new RangeMessage.Compare(1, RANGE, new ReplicaStatus(77, 9, 0, true, epoch, state), 0);
  }

  private Acceptor.Reply prepareSecond() {
    return vote(new OwnerMessage.Prepare(9, RANGE, 2, LOW));
  }

  @Test
  void replicaRefusesRequestsBetweenAcceptingAChangeOfOwnersAndLearningItsOutcome() {
    assertThat(prepare(LOW)).isEqualTo(new Acceptor.Promised(null));
    assertThat(fetch(1))
        .as("a Paxos promise does not stop reads")
        .isInstanceOf(EventualMessage.DataReply.class);
    assertThat(accept(LOW, WITH_NEWCOMER)).isEqualTo(new Acceptor.Sealed());
    requireRefused(fetch(1), Reason.SEALED);
    requireRefused(store(1), Reason.SEALED);
    VersionRequester.Assignment assigned =
        get(replica.assignUnder(1, Writes.put(KEY, "assigned")).assigned());
    assertThat(((VersionRequester.Refused) assigned).reason()).isEqualTo(Reason.SEALED);
    assertThat(replica.replica().sealed()).isTrue();
    learn(WITH_NEWCOMER);
    assertThat(store(2)).isInstanceOf(EventualMessage.Stored.class);
    assertThat(replica.replica().sealed()).isFalse();
  }

  @Test
  void acceptedPaxosProposalAndPromiseSurviveARestart() {
    prepare(HIGH);
    accept(HIGH, WITH_NEWCOMER);
    restart();
    requireRefused(fetch(1), Reason.SEALED);
    assertThat(prepare(LOW)).isEqualTo(new Acceptor.Rejected(HIGH));
    ProposalNumber higher = new ProposalNumber(7, NEWCOMER);
    assertThat(prepare(higher))
        .isEqualTo(new Acceptor.Promised(new AcceptedReplicaSet(HIGH, WITH_NEWCOMER)));
  }

  /** The next owners must be able to read every write that was acknowledged under the old epoch. */
  @Test
  void replicaAcceptsAChangeOfOwnersOnlyAfterEarlierWritesAreDurable() {
    List<CompletableFuture<PeerMessage.PeerResponse>> before = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      Siblings siblings = Writes.set(WRITER, i + 1, "value " + i);
      before.add(
          replica.ask(new EventualMessage.Store(9, Key.of("bucket", "key-" + i), siblings, 1)));
    }
    assertThat(accept(LOW, WITH_NEWCOMER)).isEqualTo(new Acceptor.Sealed());
    assertThat(before).allMatch(CompletableFuture::isDone);
    before.forEach(reply -> assertThat(get(reply)).isInstanceOf(EventualMessage.Stored.class));
  }

  @Test
  void deletingAReplicaDropsItsTable() {
    store(1);
    replica.actor.tell(ReplicaGuardian.StopAndDelete.INSTANCE);
    await().until(() -> replica.discarded.contains(ReplicaUnderTest.TABLE));
    assertThat(replica.statistics.readyRanges()).isZero();
  }
}
