package aitta.server.replica;

import static aitta.server.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.quorum.PartOrder;
import aitta.core.quorum.PartPage;
import aitta.core.quorum.PartRange;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.NextVersion;
import aitta.core.version.ObjectEnd;
import aitta.core.version.Related;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.peer.PeerMessage;
import aitta.server.peer.RangeMessage.DeadKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica with objects that have fields. */
class ObjectPartsTest {
  private static final Key OBJECT = Key.of("bucket", "cart");
  private static final long PEER = 1L << 20;
  private static final ReplicaState OTHER =
      new ReplicaState(PEER, RangeStatistics.NONE, Writes.NO_LIMITS);

  @TempDir Path dir;
  private TestSystem system;
  private ReplicaUnderTest replica;

  @BeforeEach
  void start() {
    system = TestSystem.real(dir);
    replica = ReplicaUnderTest.ready(system);
  }

  @AfterEach
  void stop() {
    system.close();
  }

  private static Key field(PartKind kind, String name) {
    return OBJECT.part(kind, name.getBytes(StandardCharsets.UTF_8));
  }

  private static Key field(String name) {
    return field(PartKind.MAP, name);
  }

  private Siblings write(Request.Write write) {
    NewVersion version = replica.assign(write);
    assertThat(get(version.stored())).isInstanceOf(PeerMessage.Stored.class);
    return version.outcome().siblings();
  }

  private String shown(Key key) {
    ClientView view = ClientView.of(replica.fetch(key), true, replica.clock.millis());
    return view instanceof ClientView.One one
        ? new String(one.version().value(), StandardCharsets.UTF_8)
        : null;
  }

  private List<String> page(PartOrder order, int limit) {
    PartRange range = new PartRange(order, new byte[0], new byte[0], limit);
    PeerMessage.Reply reply =
        get(replica.ask(new PeerMessage.FetchParts(9, OBJECT, range, List.of(), 0)));
    Siblings object = replica.fetch(OBJECT);
    return ((PeerMessage.PartsReply) reply)
        .page().parts().stream()
            .filter(part -> part.key().isPart())
            .filter(part -> part.siblings().withObject(object).hasLive(replica.clock.millis()))
            .map(part -> new String(part.key().part(), StandardCharsets.UTF_8))
            .toList();
  }

  @Test
  void aDeleteOfTheObjectReplacesTheFieldsThatItKnowsAndNoOthers() {
    write(Writes.put(field("apples"), "2"));
    get(replica.store(field("pears"), Writes.set(PEER, 1, "3")));
    write(Writes.delete(OBJECT));
    assertThat(page(PartOrder.NAME, 10)).isEmpty();
    assertThat(shown(field("apples"))).isNull();
    get(replica.store(field("plums"), Writes.set(PEER, 2, "4"))); // written meanwhile, elsewhere
    write(Writes.put(field("apples"), "5"));
    assertThat(page(PartOrder.NAME, 10)).containsExactly("apples", "plums");
    assertThat(shown(field("pears"))).isNull();
  }

  @Test
  void aNewTimeToLiveBringsNothingBackThatHasExpired() {
    write(Writes.put(field("apples"), "2"));
    long now = replica.clock.millis();
    lease("pears", now, now + 100);
    await().until(() -> page(PartOrder.NAME, 10).isEmpty());
    lease("plums", now, now + 3_600_000); // judged before the object expired
    assertThat(page(PartOrder.NAME, 10)).containsExactly("plums");
  }

  @Test
  void aConditionalFieldIsSentWithItsTimeToLive() {
    long now = replica.clock.millis();
    Siblings sent = lease("pears", now, now + 3_600_000);
    assertThat(sent.hasLive(now + 3_599_999)).isTrue();
    assertThat(sent.hasLive(now + 3_600_000)).isFalse();
  }

  @Test
  void aRefusedWriteOfAFieldSetsNoTimeToLive() {
    write(Writes.put(field("apples"), "many"));
    long until = replica.clock.millis() + 3_600_000;
    NewVersion refused = replica.assign(Writes.until(Writes.addition(field("apples"), "1"), until));
    assertThat(get(refused.assigned()))
        .isEqualTo(new WaitingWrite.Assigned(new NextVersion.WrongKind(field("apples"))));
    write(Writes.put(field("pears"), "2"));
    assertThat(replica.fetch(field("apples")).hasLive(until)).isTrue();
  }

  @Test
  void aForwardedFieldThatFindsTooManySiblingsAtLastSetsNoTimeToLive() {
    system.stop(replica.actor);
    replica = ReplicaUnderTest.limited(system, 5);
    replica.judge(RangeReplica.Verdict.CONFIRMED);
    long until = replica.clock.millis() + 3_600_000;
    Request.Write write = Writes.until(Writes.add(field("apples"), "mine"), until);
    AssignedVersion prepared = replica.forwarded(write, null).outcome();
    get(replica.store(field("apples"), Writes.set(PEER, 1, "other")));

    assertThat(get(replica.forwarded(write, prepared).assigned()))
        .isEqualTo(new WaitingWrite.Assigned(new NextVersion.TooMany(2, 9)));
    assertThat(replica.fetch(OBJECT)).isEqualTo(Siblings.EMPTY);
  }

  @Test
  void aForwardedFieldIsStoredAndSentWithItsTimeToLive() {
    long until = replica.clock.millis() + 3_600_000;
    Request.Write write = Writes.until(Writes.add(field("apples"), "2"), until);
    AssignedVersion prepared = replica.forwarded(write, null).outcome();

    NewVersion version = replica.forwarded(write, prepared);

    get(version.stored());
    assertThat(version.outcome().dot()).isEqualTo(prepared.dot());
    for (Siblings field : List.of(version.outcome().siblings(), replica.fetch(field("apples")))) {
      assertThat(field.hasLive(until - 1)).isTrue();
      assertThat(field.hasLive(until)).isFalse();
    }
  }

  /** The node that has forwarded it may have given up, and another owner have refused it. */
  @Test
  void aForwardedOverwriteSetsItsTimeToLiveOnlyOnceItIsApproved() {
    long until = replica.clock.millis() + 3_600_000;
    Request.Write write = Writes.until(Writes.put(field("apples"), "2"), until);
    AssignedVersion prepared = replica.forwarded(write, null).outcome();
    assertThat(write(Writes.add(field("pears"), "3")).hasLive(until)).isTrue();

    AssignedVersion sent = replica.forwarded(write, prepared).outcome();

    assertThat(sent.dot()).isEqualTo(prepared.dot());
    assertThat(sent.siblings().hasLive(until - 1)).isTrue();
    assertThat(sent.siblings().hasLive(until)).isFalse();
  }

  /** Else its time to live would be that of the next object, and the field gone with the last. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aForwardedFieldIsPreparedAnewIfItsObjectHasEndedSince(boolean overwrites) {
    long until = replica.clock.millis() + 3_600_000;
    BiFunction<Key, String, Request.Write> kind = overwrites ? Writes::put : Writes::add;
    Request.Write write = Writes.until(kind.apply(field("apples"), "2"), until);
    AssignedVersion prepared = replica.forwarded(write, null).outcome();
    write(kind.apply(field("pears"), "3"));
    write(Writes.delete(OBJECT));

    AssignedVersion next = replica.forwarded(write, prepared).outcome();

    assertThat(next.siblings().hasLive(replica.clock.millis())).isTrue();
    assertThat(ObjectEnd.of(replica.fetch(OBJECT)).expiresAtMillis()).isZero();
  }

  /** The value is hidden by the newer field, and is not sent with fields. */
  @Test
  void aFieldIsSentWithItsTimeToLiveAlsoBesideAValueOfTheSameReplica() {
    write(Writes.add(OBJECT, "value"));
    long now = replica.clock.millis();
    Version newer =
        new Version(
            new Dot(PEER, 1),
            HybridTime.ofMillis(now + 1_000),
            false,
            false,
            0,
            "text/plain",
            "",
            new byte[1]);
    get(replica.store(field("pears"), Siblings.EMPTY.write(Context.EMPTY, newer)));
    Siblings sent = write(Writes.until(Writes.put(field("apples"), "2"), now + 3_600_000));
    assertThat(ObjectEnd.of(sent.related().ends()).expiresAtMillis()).isEqualTo(now + 3_600_000);
  }

  /** Does as the leader for a conditional write of a new field; returns what it sends. */
  private Siblings lease(String name, long judgedMillis, long untilMillis) {
    Request.Write write = Writes.lease(field(name), "mine", untilMillis);
    Dot dot = new Dot(Dot.CONDITIONAL, 1);
    AssignedVersion judged =
        VersionAssignment.conditional(Siblings.EMPTY, write, dot, 0, judgedMillis);
    Siblings sent = replica.prolong(write, judged).siblings();
    get(replica.store(field(name), sent));
    return sent;
  }

  /** Another owner's total, after one more addition. */
  private static Siblings added(Siblings before, String number, long nowMillis) {
    Request.Write write = Writes.addition(field("apples"), number);
    return ((AssignedVersion) Writes.assign(OTHER, before, write, Context.EMPTY, 0, nowMillis))
        .siblings();
  }

  @Test
  void whatWasReplacedWithAnObjectDoesNotCountAgainThoughItsWriterHasMissedThat() {
    long now = replica.clock.millis();
    Siblings first = added(Siblings.EMPTY, "5", now);
    get(replica.store(field("apples"), first));
    write(Writes.delete(OBJECT));
    get(replica.store(field("apples"), added(first, "2", now)));
    assertThat(shown(field("apples"))).isEqualTo("2");
    get(replica.store(field("apples"), added(added(first, "2", now), "1", now)));
    assertThat(shown(field("apples"))).isEqualTo("3");
  }

  @Test
  void whatWasSetBackDoesNotCountAgainOnceTheValueHasEndedWithItsObject() {
    long now = replica.clock.millis();
    Siblings first = added(Siblings.EMPTY, "5", now);
    get(replica.store(field("apples"), first));
    write(Writes.put(field("apples"), "0"));
    write(Writes.delete(OBJECT));
    get(replica.store(field("apples"), added(first, "2", now)));
    assertThat(shown(field("apples"))).isEqualTo("2");
  }

  @Test
  void aDeleteThatComesLateTakesOffWhatItHasSeenOfATotal() {
    long now = replica.clock.millis();
    Siblings seen = added(Siblings.EMPTY, "5", now);
    Siblings next = added(seen, "2", now);
    for (Siblings total : List.of(seen, next, added(next, "1", now))) {
      get(replica.store(field("apples"), total));
    }
    Version end = Version.tombstone(new Dot(PEER + 7, 1), next.highestTimestamp(), false);

    get(replica.store(OBJECT, Siblings.EMPTY.write(seen.context(), end)));

    assertThat(shown(field("apples"))).isEqualTo("3");
  }

  @Test
  void aDeleteWithAContextLeavesWhatWasAddedSince() {
    write(Writes.addition(field("apples"), "5"));
    ClientContext seen = replica.fetch(field("apples")).seen();
    write(Writes.addition(field("apples"), "2"));

    write(Writes.delete(OBJECT, new ClientContext(seen.context(), seen.timestamp())));

    assertThat(shown(field("apples"))).isEqualTo("2");
  }

  @Test
  void aNumberDoesNotGrowLongerWithEachDeleteOfItsObject() {
    Siblings total = Siblings.EMPTY;
    for (int i = 0; i < 20; i++) {
      write(Writes.delete(OBJECT));
      total = added(total, "1", replica.clock.millis());
      get(replica.store(field("apples"), total));
      assertThat(shown(field("apples"))).isEqualTo("1");
    }

    assertThat(replica.fetch(field("apples")).versions()).hasSize(2);
  }

  @Test
  void theContextOfAnObjectDoesNotNameTheMarkersOfItsFields() {
    long now = replica.clock.millis();
    Siblings first = added(Siblings.EMPTY, "5", now);
    get(replica.store(field("apples"), first));
    int entries = write(Writes.delete(OBJECT)).context().size();
    get(replica.store(field("apples"), added(first, "2", now)));
    assertThat(replica.fetch(field("apples")).versions()).hasSize(2); // a total and a marker

    assertThat(write(Writes.delete(OBJECT)).context().size()).isEqualTo(entries);
    assertThat(shown(field("apples"))).isNull();
  }

  @Test
  void allTimesToLiveThatAReplicaSetsShareOneEntryOfTheContext() {
    long until = replica.clock.millis() + 3_600_000;
    write(Writes.until(Writes.put(field("apples"), "2"), until));

    assertThat(write(Writes.touch(OBJECT, until + 1)).context().size()).isOne();
  }

  @Test
  void aValueReplacesAllFields() {
    write(Writes.put(field("apples"), "2"));
    write(Writes.put(OBJECT, "sold"));
    assertThat(shown(OBJECT)).isEqualTo("sold");
    assertThat(page(PartOrder.NAME, 10)).isEmpty();
  }

  @Test
  void kindsDoNotMix() {
    write(Writes.put(field(PartKind.SET, "apples"), ""));
    for (Request.Write other :
        List.of(Writes.put(field("apples"), "2"), Writes.addition(OBJECT, "1"))) {
      NewVersion refused = replica.assign(other);
      assertThat(get(refused.assigned()))
          .isEqualTo(
              new WaitingWrite.Assigned(new NextVersion.WrongKind(field(PartKind.SET, "apples"))));
    }
    write(Writes.delete(field(PartKind.SET, "apples")));
    write(Writes.put(field("apples"), "2"));
    assertThat(page(PartOrder.NAME, 10)).containsExactly("apples");
  }

  @Test
  void membersOfARankingAreReadInTheOrderOfTheirNumbers() {
    for (String member : List.of("b 7", "a 7", "c -3", "d 0.5", "e 100")) {
      String[] parts = member.split(" ");
      write(Writes.put(field(PartKind.RANKING, parts[0]), parts[1]));
    }
    write(Writes.addition(field(PartKind.RANKING, "c"), "20"));
    write(Writes.delete(field(PartKind.RANKING, "e")));
    assertThat(page(PartOrder.LOWEST, 10)).containsExactly("d", "a", "b", "c");
    assertThat(page(PartOrder.HIGHEST, 2)).containsExactly("c", "b");
  }

  @Test
  void aWriteAfterAContextKeepsWhatWasAddedSince() {
    Key count = Key.of("bucket", "count");
    write(Writes.addition(count, "5"));
    ClientContext seen = replica.fetch(count).seen();
    write(Writes.addition(count, "3"));
    write(Writes.put(count, "10", seen));
    assertThat(shown(count)).isEqualTo("13");
  }

  @Test
  void fieldsAreCollectedBeforeTheDeleteThatReplacedThem() throws InterruptedException {
    write(Writes.put(field("apples"), "2"));
    write(Writes.put(field("pears"), "2"));
    write(Writes.delete(OBJECT));
    write(Writes.put(field("pears"), "3"));
    long written = replica.clock.millis();
    while (replica.clock.millis() <= written) {
      Thread.onSpinWait(); // what died in this very millisecond is not due yet
    }
    CompletableFuture<List<DeadKey>> dead = new CompletableFuture<>();
    replica.actor.tell(new RangeReplica.FindDead(10, dead::complete));
    assertThat(get(dead)).extracting(DeadKey::key).containsExactly(field("apples"));
  }

  @Test
  void theFieldsOfALargeDeletedObjectAreNotSentPageByPage() {
    IntStream.rangeClosed(1, 1_001)
        .mapToObj(i -> replica.store(field("f" + i), Writes.set(PEER, i, "x")))
        .toList()
        .forEach(ReplicaUnderTest::get);
    write(Writes.delete(OBJECT));
    PartRange range = new PartRange(PartOrder.NAME, new byte[0], new byte[0], 10);
    PeerMessage.Reply reply =
        get(replica.ask(new PeerMessage.FetchParts(9, OBJECT, range, List.of(), 0)));
    PartPage page = ((PeerMessage.PartsReply) reply).page();
    assertThat(page.hasMore()).isFalse();
    assertThat(page.parts()).extracting(PartPage.Part::key).containsExactly(OBJECT);

    write(Writes.put(field("apples"), "2"));
    assertThat(page(PartOrder.NAME, 10)).containsExactly("apples");
  }

  @Test
  void aReadOfADeletedObjectLooksAtNoneOfItsFields() {
    IntStream.range(0, 20).forEach(i -> write(Writes.put(field("f" + i), "x")));
    write(Writes.delete(OBJECT));
    await().until(() -> system.store().get(ReplicaUnderTest.TABLE, RowNames.of(OBJECT)) != null);
    CountedRows rows = new CountedRows(system.store(), system.store());
    ReplicaState state = new ReplicaState(PEER, RangeStatistics.NONE, Writes.NO_LIMITS);
    ReplicaSiblings siblings =
        new ReplicaSiblings(
            ReplicaUnderTest.TABLE, rows, state, new RowCache(1 << 20).ofReplica(0));
    ObjectParts parts = new ObjectParts(ReplicaUnderTest.TABLE, rows, state, siblings, 1);
    long now = replica.clock.millis();

    assertThat(parts.showsFields(OBJECT, replica.fetch(OBJECT), now)).isFalse();
    assertThat(parts.fieldsOf(OBJECT, now)).isEqualTo(Related.NOTHING);
    assertThat(rows.read()).isLessThan(10);
  }

  @Test
  void aMemberThatADeleteHasNotSeenKeepsItsPlace() {
    Key member = OBJECT.part(PartKind.RANKING, new byte[] {'m'});
    Siblings seven = Writes.set(PEER, 1, "7");
    Siblings both =
        seven.write(Context.EMPTY, Version.tombstone(new Dot(PEER + 7, 1), 1L << 40, false));
    assertThat(PartOrder.HIGHEST.of(member, both))
        .isEqualTo(PartOrder.HIGHEST.of(member, seven))
        .isNotNull();
  }
}
