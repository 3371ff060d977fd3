package aitta.server.eventual.antientropy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Invariant;
import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.ring.AcceptorState;
import aitta.core.ring.ProposalNumber;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.cluster.peer.message.RangeMessage;
import aitta.server.cluster.peer.message.ReplicaStatus;
import aitta.server.eventual.replica.Writes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExchangeRoundTest {
  private static final int KEYS = 60;
  private final SimulatedReplica own = new SimulatedReplica();
  private final SimulatedReplica peer = new SimulatedReplica();
  private RandomGenerator random = RandomGenerator.of("L64X128MixRandom");

  @Test
  void completingWithAnUnansweredRepairViolatesAnInvariant() {
    ExchangeRequests requests = new ExchangeRequests(() -> {});
    ReplicaStatus status = ReplicaStatus.NONE;
    requests.store(
        ExchangeSide.OWN, id -> new RangeMessage.StoreSiblings(id, 0, status, List.of()), () -> {});
    assertThatThrownBy(() -> requests.end(new ExchangeStep.Completed(status, status, true)))
        .isInstanceOf(Invariant.Violation.class);
  }

  @Test
  void antiEntropyBetweenIdenticalReplicasNeedsOnlyOneRequest() {
    fillAlike(KEYS);
    ExchangeDriver driver = driver();
    assertThat(driver.run()).isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
    assertThat(driver.askedOfPeer).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicasLearnEachOthersChangeFeedOffsetsDespiteConcurrentWrites(boolean more) {
    own.join(key(1), Writes.set(8, 1, "only here"));
    peer.join(key(2), Writes.set(8, 2, "only there"));
    ExchangeDriver driver = driver();
    driver.meanwhile =
        () -> maybe(more ? 1 : 0, () -> own.join(key(3), Writes.set(9, ++counter, "new")));
    assertThat(driver.run())
        .isInstanceOfSatisfying(
            ExchangeStep.Completed.class, end -> assertThat(end.inSync()).isEqualTo(!more));
    assertThat(List.of(own.matches, peer.matches)).doesNotContain(0);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicaThatIsCatchingUpCopiesThePeersPaxosPromises(boolean caughtUp) {
    fillAlike(KEYS);
    own.caughtUp = caughtUp;
    peer.state = new AcceptorState(new ProposalNumber(5, new NodeId("peer")), null);
    assertThat(driver().run()).isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
    assertThat(own.heard.contains(peer.state)).isEqualTo(!caughtUp);
  }

  @Test
  void twoEmptyReplicasAreInSync() {
    assertThat(driver().run()).isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void antiEntropyFillsAnEmptyReplicaWhicheverReplicaInitiatesIt(boolean ownIsEmpty) {
    SimulatedReplica full = ownIsEmpty ? peer : own;
    IntStream.range(0, KEYS).forEach(i -> full.join(key(i), Writes.set(9, i + 1, "v")));
    ExchangeRound round = new ExchangeRound(SimulatedReplica.RANGE, false);
    ExchangeDriver driver = new ExchangeDriver(round, own, peer, random);
    assertThat(driver.run()).isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
    assertThat(own.contents).isEqualTo(peer.contents).hasSize(KEYS);
    assertThat(full.stored).isEmpty();
    assertThat(round.keysRepaired()).isEqualTo(KEYS);
    assertThat(round.keysCompared()).isEqualTo(KEYS);
  }

  @Test
  void emptyReplicaIsFilledWithoutComparingKeys() {
    fillPeer();
    ExchangeRound round = new ExchangeRound(SimulatedReplica.RANGE, true);
    assertThat(new ExchangeDriver(round, own, peer, random).run())
        .isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
    assertThat(own.contents).isEqualTo(peer.contents);
    assertThat(round.keysRepaired()).isEqualTo(KEYS);
    assertThat(round.keysCompared()).isZero();
  }

  @Test
  void comparisonAfterACopyFindsTheWritesThatTheCopyHadPassed() {
    fillPeer();
    own.join(key(1), Writes.set(7, 1, "only here"));
    ExchangeDriver driver = copyDriver();
    driver.onFetch =
        () ->
            maybe(
                own.stored.contains(key(0)) ? 1 : 0,
                () -> peer.join(key(0), Writes.set(8, 1, "late")));
    assertThat(driver.run()).isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
    assertThat(own.contents).isEqualTo(peer.contents);
    assertThat(Writes.values(own.get(key(0)))).contains("late");
    assertThat(Writes.values(peer.get(key(1)))).contains("only here");
  }

  @Test
  void exchangeAfterAnInterruptedCopyFetchesOnlyTheRemainingKeys() {
    fillPeer();
    ExchangeDriver driver = copyDriver();
    driver.onFetch = () -> driver.lossOfReplies = own.contents.size() < KEYS / 2 ? 0 : 1;
    assertThat(driver.run()).isInstanceOf(ExchangeStep.Failed.class);
    int remaining = KEYS - own.contents.size();
    own.stored.clear();
    assertThat(driver().run()).isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
    assertThat(own.stored).isNotEmpty().hasSize(remaining);
  }

  @Test
  void copyStoresNothingFromAPeerThatWasRolledBackToBeforeATombstoneCollection() {
    fillPeer();
    own.collections = 5;
    peer.collections = 5;
    Key deleted = Key.of("b", "z");
    ExchangeDriver driver = copyDriver();
    driver.onFetch =
        () -> {
          peer.collections = 1;
          peer.join(deleted, Writes.set(8, 1, "deleted long ago"));
        };
    assertThat(driver.run()).isEqualTo(new ExchangeStep.OldReplica(ExchangeSide.PEER, 1, 5));
    assertThat(own.contents).doesNotContainKey(deleted);
  }

  @Test
  void repairStartsOverIfTombstonesAreCollectedMeanwhile() {
    fillPeer();
    ExchangeDriver driver = driver();
    driver.onFetch =
        () -> {
          if (own.collections == 0) {
            own.collection(List.of());
            peer.collection(List.of());
          }
        };
    assertThat(driver.run()).isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
    assertThat(own.contents).isEqualTo(peer.contents);
  }

  private void fillPeer() {
    IntStream.range(0, KEYS).forEach(i -> peer.join(key(i), Writes.set(9, i + 1, "v")));
  }

  private ExchangeDriver copyDriver() {
    return new ExchangeDriver(new ExchangeRound(SimulatedReplica.RANGE, true), own, peer, random);
  }

  @Test
  void antiEntropySendsEachReplicaOnlyTheKeysThatItLacks() {
    fillAlike(KEYS);
    own.join(key(1), Writes.set(8, 1, "only here"));
    peer.join(key(2), Writes.set(8, 2, "only there"));
    assertThat(driver().run()).isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
    assertThat(own.stored).containsExactly(key(2));
    assertThat(peer.stored).containsExactly(key(1));
    assertThat(own.contents).isEqualTo(peer.contents);
  }

  @Test
  void antiEntropyDoesNotResendAWriteThatReachesThePeerMeanwhile() {
    fillAlike(KEYS);
    Siblings written = own.get(key(5)).join(Writes.set(8, 1, "new"));
    own.join(key(5), written);
    ExchangeRound round = new ExchangeRound(SimulatedReplica.RANGE, false);
    ExchangeDriver driver = new ExchangeDriver(round, own, peer, random);
    driver.onFetch = () -> peer.join(key(5), written);
    assertThat(driver.run()).isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
    assertThat(peer.stored).isEmpty();
    assertThat(round.keysRepaired()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void antiEntropyExchangeFailsIfEitherReplicaLosesItsDataMeanwhile(boolean ownIsLost) {
    fillAlike(KEYS);
    own.join(key(5), Writes.set(8, 1, "only here"));
    ExchangeDriver driver = driver();
    SimulatedReplica lost = ownIsLost ? own : peer;
    driver.onFetch =
        () -> {
          lost.incarnation++;
          lost.contents.clear();
        };
    assertThat(driver.run()).isInstanceOf(ExchangeStep.Failed.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void antiEntropyRemovesTombstonesThatTheOtherReplicaHasGarbageCollected(boolean ownMissedIt) {
    fillAlike(KEYS);
    List<Key> dead = List.of(key(3), key(4));
    dead.forEach(key -> deleteEverywhere(key));
    SimulatedReplica ahead = ownMissedIt ? peer : own;
    ahead.collection(dead);
    assertThat(driver().run()).isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
    assertThat(own.collections).isEqualTo(1);
    assertThat(peer.collections).isEqualTo(1);
    assertThat(own.contents).isEqualTo(peer.contents).doesNotContainKeys(key(3), key(4));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicaIsReportedAsOutdatedIfItMissedADeleteThatWasGarbageCollected(boolean ownIsOld) {
    fillAlike(KEYS);
    SimulatedReplica old = ownIsOld ? own : peer;
    SimulatedReplica other = ownIsOld ? peer : own;
    delete(other, key(3));
    other.collection(List.of(key(3)));
    int before = other.contents.size();
    assertThat(driver().run())
        .isEqualTo(
            new ExchangeStep.OldReplica(ownIsOld ? ExchangeSide.OWN : ExchangeSide.PEER, 1, 1));
    assertThat(other.contents).hasSize(before).doesNotContainKey(key(3));
    assertThat(old.collections).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicaFromAnOlderSnapshotAppliesAllKeptRoundsAndKeepsItsWrites(boolean ownIsOld) {
    fillAlike(KEYS);
    SimulatedReplica old = ownIsOld ? own : peer;
    SimulatedReplica other = ownIsOld ? peer : own;
    old.join(key(KEYS), Writes.set(8, 1, "only here"));
    other.keptFrom = 1;
    IntStream.range(0, 20).forEach(i -> other.collection(List.of(key(i))));
    assertThat(driver().run()).isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
    assertThat(other.contents).hasSize(KEYS - 20 + 1).containsKey(key(KEYS));
  }

  @Test
  void replicaIsNotOutdatedBecauseAPeerThatLostItsDiskLacksTheRounds() {
    peer.collections = 5;
    peer.caughtUp = false;
    assertThat(driver().run()).isInstanceOf(ExchangeStep.RoundsMissing.class);
  }

  @Test
  void replicaIsReportedAsOutdatedAfterMissingTwoRoundsOfTombstoneGarbageCollection() {
    fillAlike(KEYS);
    peer.collections = 5;
    own.collections = 3;
    peer.keptFrom = 5;
    assertThat(driver().run()).isEqualTo(new ExchangeStep.OldReplica(ExchangeSide.OWN, 1, 5));
    own.collections = 8;
    assertThat(driver().run()).isEqualTo(new ExchangeStep.OldReplica(ExchangeSide.PEER, 1, 8));
  }

  @Test
  void abortedAntiEntropyExchangeReportsItsFailureOnlyOnce() {
    fillAlike(KEYS);
    ExchangeRound round = new ExchangeRound(SimulatedReplica.RANGE, false);
    ExchangeStep.SendRequest first = (ExchangeStep.SendRequest) round.start().get(0);
    assertThat(round.abort("gone")).containsExactly(new ExchangeStep.Failed("gone"));
    assertThat(round.abort("again")).isEmpty();
    assertThat(round.replied(first.tag(), own.answer(first.request().apply(1)))).isEmpty();
  }

  /**
   * Checks that no replica ever loses a version, and that all replicas are equal after exchanges
   * without faults or concurrent writes.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
  void replicasConvergeDespiteMessageLossAndConcurrentWrites(int seed) {
    random = new SplittableRandom(seed);
    SimulatedReplica[] replicas = {own, peer, new SimulatedReplica()};
    Map<Key, Siblings> all = new HashMap<>();
    for (int i = 0; i < 300; i++) {
      write(replicas[random.nextInt(3)], all);
    }
    for (int i = 0; i < 12; i++) {
      int from = random.nextInt(3);
      SimulatedReplica to = replicas[(from + 1 + random.nextInt(2)) % 3];
      ExchangeRound round = new ExchangeRound(SimulatedReplica.RANGE, random.nextInt(3) == 0);
      ExchangeDriver driver = new ExchangeDriver(round, replicas[from], to, random);
      driver.lossOfReplies = random.nextInt(3) * 0.05;
      driver.meanwhile = () -> maybe(0.05, () -> write(replicas[random.nextInt(3)], all));
      driver.run();
      for (SimulatedReplica replica : replicas) {
        replica.contents.forEach((key, set) -> assertThat(all.get(key).includes(set)).isTrue());
      }
    }
    for (int i = 0; i < 3; i++) {
      ExchangeStep.End end = driver(replicas[i], replicas[(i + 1) % 3]).run();
      assertThat(end)
          .as("seed %d", seed)
          .isInstanceOfSatisfying(ExchangeStep.Completed.class, this::isInSync);
    }
    driver(replicas[0], replicas[1]).run();
    for (SimulatedReplica replica : replicas) {
      assertThat(replica.contents).as("seed %d", seed).isEqualTo(all);
    }
  }

  private void maybe(double probability, Runnable action) {
    if (random.nextDouble() < probability) {
      action.run();
    }
  }

  private long counter;

  /**
   * Writes a random value or tombstone to the replica as an owner would, and records it in {@code
   * all}.
   */
  private void write(SimulatedReplica replica, Map<Key, Siblings> all) {
    Key key = key(random.nextInt(KEYS));
    Dot dot = new Dot(Dot.FIRST_RANDOM + random.nextInt(5), ++counter);
    Version version =
        random.nextInt(5) == 0
            ? Version.tombstone(dot, counter << 16, false)
            : Writes.set(dot.writer(), counter, "v" + counter).versions().get(0);
    // Half of the writes supersede the replica's versions. The others have only their own dot as
    // context and add a sibling.
    Siblings before = replica.get(key);
    Siblings one = Siblings.EMPTY.write(Context.EMPTY, version);
    Siblings after =
        random.nextBoolean()
            ? before.join(
                new Siblings(before.context().join(one.context()), one.versions(), one.newest()))
            : before.join(one);
    replica.join(key, after);
    all.merge(key, after, Siblings::join);
  }

  private void deleteEverywhere(Key key) {
    Siblings dead = own.get(key).join(peer.get(key));
    Version tombstone = Version.tombstone(new Dot(7, 1), 99L << 40, false);
    Siblings deleted = dead.write(dead.context(), tombstone);
    own.join(key, deleted);
    peer.join(key, deleted);
  }

  private static void delete(SimulatedReplica replica, Key key) {
    Siblings set = replica.get(key);
    Version tombstone = Version.tombstone(new Dot(7, 1), 99L << 40, false);
    replica.join(key, set.write(set.context(), tombstone));
  }

  private void fillAlike(int keys) {
    for (int i = 0; i < keys; i++) {
      own.join(key(i), Writes.set(9, i + 1, "v" + i));
      peer.join(key(i), Writes.set(9, i + 1, "v" + i));
    }
  }

  private static Key key(int i) {
    return Key.of("b", "k" + i);
  }

  private void isInSync(ExchangeStep.Completed completed) {
    assertThat(completed.inSync()).isTrue();
  }

  private ExchangeDriver driver() {
    return driver(own, peer);
  }

  private ExchangeDriver driver(SimulatedReplica from, SimulatedReplica to) {
    return new ExchangeDriver(new ExchangeRound(SimulatedReplica.RANGE, false), from, to, random);
  }
}
