package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.PEER;
import static aitta.server.eventual.replica.ReplicaUnderTest.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.ReplicaSet;
import aitta.core.version.Siblings;
import aitta.server.eventual.replica.table.RecoveryState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Recovery sources of a replica that is catching up. */
class NewcomerTest extends ReplicaFixture {
  private static final int RANGE = ReplicaUnderTest.TABLE.range();
  private static final NodeId OTHER = new NodeId("other");
  private static final ReplicaSet ALONE = list(7, PEER);
  private static final ReplicaSet BOTH = list(8, PEER, SELF);
  private static final String HERE = "directory-1";

  @Override
  ReplicaUnderTest firstReplica() {
    return ReplicaUnderTest.knowing(system, HERE, ALONE);
  }

  private static ReplicaSet list(int version, NodeId... owners) {
    return new ReplicaSet(RANGE, version, List.of(owners));
  }

  private void learn(ReplicaSet replicaSet) {
    replica.actor.tell(new RangeReplica.Learn(replicaSet));
    Siblings one = Writes.set(1L << 20, replicaSet.epoch(), "value");
    ReplicaUnderTest.get(replica.store(Key.of("bucket", "any"), one)); // the replica set is on disk
  }

  private void startAgain(String directory, ReplicaSet replicaSet) {
    reopen();
    replica = ReplicaUnderTest.knowing(system, directory, replicaSet);
  }

  private void requireWord(boolean is) {
    assertThat(replica.replica().canVerifyPeer()).isEqualTo(is);
  }

  @Test
  void aReplicaAddedBesideASingleOwnerCanConfirmIt() {
    requireWord(false);
    learn(BOTH);
    requireWord(true);
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.CATCHING_UP);
  }

  @Test
  void aRestartChangesNothing() {
    learn(BOTH);
    startAgain(HERE, BOTH);
    requireWord(true);
  }

  @Test
  void itMayLearnTheReplicaSetAtARestart() {
    startAgain(HERE, BOTH);
    requireWord(true);
  }

  @Test
  void aSealThatEndsWithTheSameOwnersChangesNothing() {
    learn(BOTH);
    learn(list(9, SELF, PEER));
    requireWord(true);
    startAgain(HERE, list(10, PEER, SELF));
    requireWord(true);
  }

  @Test
  void itCannotConfirmAfterUnknownEpochs() {
    learn(list(9, PEER, SELF));
    requireWord(false);
    learn(list(10, PEER, SELF));
    requireWord(false);
  }

  @Test
  void itCannotConfirmInOtherReplicaSets() {
    learn(list(8, PEER, OTHER, SELF));
    requireWord(false);
    startAgain(HERE, list(9, PEER, SELF));
    requireWord(false);
  }

  @Test
  void aReplicaMadeAsAnOwnersCannotConfirm() {
    reopenEmpty();
    replica = ReplicaUnderTest.knowing(system, HERE, BOTH);
    requireWord(false);
  }

  @Test
  void aReplicaInACopiedDirectoryCannotConfirm() {
    learn(BOTH);
    startAgain("directory-2", BOTH);
    requireWord(false);
  }

  @Test
  void aCaughtUpReplicaNeedsNoSources() {
    learn(BOTH);
    replica.judge(RangeReplica.Verdict.CAUGHT_UP);
    replica.awaitCaughtUp(); // the verdict is on disk
    requireWord(false);
    startAgain(HERE, BOTH);
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.UNVERIFIED);
    replica.judge(RangeReplica.Verdict.DENIED);
    assertThat(replica.replica().recovery()).isEqualTo(RecoveryState.CATCHING_UP);
    requireWord(false);
  }

  private void beginBesideTwo() {
    reopenEmpty();
    replica = ReplicaUnderTest.knowing(system, HERE, list(7, PEER, OTHER));
  }

  private void requirePredecessor(NodeId node) {
    assertThat(replica.replica().predecessor()).isEqualTo(node);
    requireWord(false);
  }

  @Test
  void aReplicaCanCatchUpFromTheOwnerItReplaces() {
    beginBesideTwo();
    requirePredecessor(null); // not an owner yet
    learn(list(8, PEER, SELF));
    requirePredecessor(OTHER);
    startAgain(HERE, list(9, SELF, PEER)); // the same two owners
    requirePredecessor(OTHER);
    replica.judge(RangeReplica.Verdict.CAUGHT_UP);
    requirePredecessor(null);
  }

  @Test
  void eitherOfTwoOwnersCanBeReplaced() {
    beginBesideTwo();
    learn(list(8, SELF, OTHER));
    requirePredecessor(PEER);
  }

  @Test
  void aThirdReplicaNeedsTheOtherOwners() {
    beginBesideTwo();
    learn(list(8, PEER, OTHER, SELF));
    requirePredecessor(null);
  }

  @Test
  void afterUnknownEpochsOrInAnotherDirectoryItNeedsTheOwners() {
    beginBesideTwo();
    learn(list(9, PEER, SELF));
    requirePredecessor(null);
    beginBesideTwo();
    learn(list(8, PEER, SELF));
    startAgain("directory-2", list(8, PEER, SELF));
    requirePredecessor(null);
  }

  @Test
  void aReplicaMadeAsOneOfTwoOwnersNeedsTheOther() {
    reopenEmpty();
    replica = ReplicaUnderTest.knowing(system, HERE, list(8, PEER, SELF));
    requirePredecessor(null);
  }
}
