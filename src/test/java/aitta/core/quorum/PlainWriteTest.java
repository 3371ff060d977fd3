package aitta.core.quorum;

import static aitta.core.quorum.SiblingsSamples.node;
import static aitta.core.quorum.SiblingsSamples.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.NodeId;
import aitta.core.quorum.WriteRound.SendHint;
import aitta.core.quorum.WriteRound.SendStore;
import aitta.core.ring.Route;
import aitta.core.version.Additions;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.ObjectEnd;
import aitta.core.version.ObjectLife;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.replica.Writes;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes at owner a, with the other owners b and c, and with d, which may keep hints. */
class PlainWriteTest {
  private static final Key KEY = Key.of("bucket", "key");
  private static final long DEADLINE = 10_000_000_000L;
  private static final long PATIENCE = 250_000_000;
  private static final AssignedVersion A1 = version(1, 1);
  private static final AssignedVersion A2 = version(2, 2);

  private final PlainWrite overwrite = write(false, false);

  private static AssignedVersion version(long counter, long timestamp) {
    return new AssignedVersion(Siblings.EMPTY, new Dot(1, counter), Context.EMPTY, timestamp);
  }

  private static Route route(int epoch, String... owners) {
    return new Route(0, nodes(owners), epoch, Set.copyOf(nodes("a", "b", "c", "d")), nodes("d"));
  }

  private static PlainWrite write(boolean strict, boolean latest) {
    Request.Write write =
        new Request.Write(
            KEY,
            new Request.Content(new byte[1], "text/plain", "", 0),
            Request.Supersedes.AllKnown.INSTANCE,
            null,
            ConsistencyLevel.QUORUM,
            strict,
            latest,
            Duration.ofSeconds(10));
    return begin(write);
  }

  private static PlainWrite begin(Request.Write write) {
    return begin(write, ClientContext.NOTHING, route(1, "a", "b", "c"), true);
  }

  private static PlainWrite begin(
      Request.Write write, ClientContext made, Route route, boolean isCaughtUp) {
    PlainWrite.Times times = new PlainWrite.Times(DEADLINE, DEADLINE, PATIENCE);
    return new PlainWrite(node("a"), write, made, times, route, isCaughtUp, 0);
  }

  private static Request.Write strictDelete(boolean latest) {
    return new Request.Write(
        KEY,
        null,
        Request.Supersedes.AllKnown.INSTANCE,
        null,
        ConsistencyLevel.QUORUM,
        true,
        latest,
        Duration.ofSeconds(10));
  }

  /** Sends the first version of a strict delete that has read its context from nobody. */
  private static PlainWrite deleteWithoutQuorum(boolean latest) {
    PlainWrite delete =
        begin(strictDelete(latest), ClientContext.NOTHING, route(1, "a", "b", "c"), false);
    assertThat(delete.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
    delete.at(0).contextRead(ClientContext.NOTHING, false);
    send(delete, A1);
    return delete;
  }

  /** Has the second version stored at a and at c, which has something beside it. */
  private static List<WriteStep> meetLatecomer(PlainWrite write) {
    write.at(0).assigned(A2, true);
    write.steps();
    write.at(0).replied(stored("a", false));
    write.at(0).replied(stored("c", true));
    return write.steps();
  }

  private static WriteRound.Stored stored(String owner, boolean concurrent) {
    return new WriteRound.Stored(node(owner), true, concurrent, false, 0);
  }

  /** Has the first version assigned and sent. */
  private static void send(PlainWrite write, AssignedVersion version) {
    assertThat(write.steps()).containsExactly(new WriteStep.Assign(ClientContext.NOTHING));
    write.at(0).assigned(version, true);
    assertThat(write.steps())
        .containsExactly(
            new WriteStep.Replicate(version, true),
            new SendStore(node("b")),
            new SendStore(node("c")));
  }

  @Test
  void succeedsOnceAQuorumHasItAndNothingBesideIt() {
    send(overwrite, A1);
    overwrite.at(0).replied(stored("a", false));
    assertThat(overwrite.steps()).isEmpty();
    overwrite.at(0).replied(stored("b", false));
    assertThat(overwrite.steps()).containsExactly(new WriteStep.Succeed(A1, 2));
    overwrite.at(0).replied(stored("c", false));
    assertThat(overwrite.steps()).containsExactly(WriteStep.End.INSTANCE);
  }

  /** C has said that the owners change, then b that the number has another end. */
  @Test
  void anAdditionThatHasReadItsRowStillGoesToTheNewOwners() {
    Request.Content one = new Request.Content(new byte[] {'1'}, "text/plain", "", 0);
    var total = Request.Supersedes.OwnTotal.INSTANCE;
    Duration timeout = Duration.ofSeconds(10);
    PlainWrite addition =
        begin(new Request.Write(KEY, one, total, null, ConsistencyLevel.ALL, true, false, timeout));
    send(addition, A1);
    addition.at(0).waitsForOwners();
    addition.at(0).replied(new WriteRound.Stored(node("b"), true, true, true, 0));
    assertThat(addition.steps()).containsExactly(new WriteStep.ReadRow(KEY));
    addition.at(0).contextRead(ClientContext.NOTHING, true);
    addition.at(addition.wakeAt()).wake(route(2, "a", "b", "d"));
    assertThat(addition.steps()).contains(new SendStore(node("d")));
  }

  /** Both have b1, which a has missed: its a1 would stay beside it. */
  @Test
  void anOverwriteThatHasNotReplacedEnoughGetsAnotherVersion() {
    send(overwrite, A1);
    overwrite.at(0).replied(stored("a", false));
    overwrite.at(0).replied(stored("b", true));
    assertThat(overwrite.steps()).isEmpty();
    overwrite.at(0).replied(stored("c", true));
    assertThat(overwrite.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
    Context b1 = Context.ofDot(new Dot(2, 1));
    overwrite.at(0).contextRead(ClientContext.of(b1), true);
    assertThat(overwrite.steps())
        .containsExactly(new WriteStep.Assign(new ClientContext(b1.with(A1.dot()), 0)));
    overwrite.at(0).assigned(A2, true);
    overwrite.steps();
    overwrite.at(0).replied(stored("a", false));
    overwrite.at(0).replied(stored("b", true)); // something that came since
    assertThat(overwrite.steps()).containsExactly(new WriteStep.Succeed(A2, 2));
  }

  /** A delete that has seen a1 does not name a2, and has ended the addition all the same. */
  @Test
  void anAdditionThatIsAssignedAThirdTimeIsNamedByTheVersionThatAdded() {
    PlainWrite addition = begin(Writes.addition(KEY, "1"));
    send(addition, A1);
    addition.at(0).replied(new WriteRound.Stored(node("b"), true, false, false, 7));
    Version renewal =
        new Version(A2.dot(), 8, false, false, 0, "", "", new byte[] {'1'})
            .with(new Additions.Total(A1.dot(), A1.dot().counter()));
    addition
        .at(0)
        .assigned(new AssignedVersion(Siblings.of(renewal), A2.dot(), Context.EMPTY, 8), true);
    addition.steps();
    addition.at(0).replied(new WriteRound.Stored(node("c"), true, false, false, 9));
    assertThat(addition.steps())
        .containsExactly(new WriteStep.Assign(new ClientContext(Context.ofDot(A1.dot()), 9)));
  }

  @Test
  void aLaterTimestampDoesNotMakeUpForAContextOfTooFewOwners() {
    PlainWrite delete = deleteWithoutQuorum(true);
    delete.at(0).replied(new WriteRound.Stored(node("a"), true, false, false, 7));
    assertThat(delete.steps())
        .containsExactly(new WriteStep.Assign(new ClientContext(Context.ofDot(A1.dot()), 7)));
    assertThat(meetLatecomer(delete)).containsExactly(WriteStep.ReadContext.INSTANCE);
  }

  @Test
  void aStrictOverwriteReadsAgainOnceForEachOtherOwnerWhileNoQuorumTells() {
    PlainWrite delete = deleteWithoutQuorum(false);
    delete.at(0).replied(stored("b", true));
    assertThat(delete.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
    delete.at(0).contextRead(ClientContext.NOTHING, false);
    assertThat(meetLatecomer(delete)).containsExactly(WriteStep.ReadContext.INSTANCE);
    delete.at(0).contextRead(ClientContext.NOTHING, false);
    assertThat(meetLatecomer(delete)).containsExactly(new WriteStep.Succeed(A2, 2));
  }

  @Test
  void otherOwnersAreAskedOnceAboutAnExpiryAndNeedNotAnswer() {
    overwrite.steps();
    assertThat(overwrite.at(0).expiryCheck()).isEqualTo(ExpiryCheck.OPEN);
    overwrite.at(0).confirmExpiry();
    assertThat(overwrite.steps()).containsExactly(new WriteStep.ReadRow(KEY));
    overwrite.at(0).contextRead(ClientContext.NOTHING, false);
    assertThat(overwrite.steps()).containsExactly(new WriteStep.Assign(ClientContext.NOTHING));
    assertThat(overwrite.at(0).expiryCheck()).isEqualTo(ExpiryCheck.UNCONFIRMED);
  }

  @Test
  void anExpiryIsConfirmedByAQuorum() {
    overwrite.at(0).confirmExpiry();
    overwrite.at(0).contextRead(ClientContext.NOTHING, true);
    assertThat(overwrite.at(0).expiryCheck()).isEqualTo(ExpiryCheck.CONFIRMED);
  }

  /** What comes with a field lacks values, and so does not tell what these have replaced. */
  @Test
  void theWriteOfAFieldAsksForTheRowOfItsObjectAboutAnExpiry() {
    PlainWrite field = begin(Writes.put(KEY.inMap("a"), "1"));
    field.steps();
    field.at(0).confirmExpiry();
    assertThat(field.steps()).containsExactly(new WriteStep.ReadRow(KEY));
  }

  /** Owner a has a value that was deleted while it was away. */
  @Test
  void aQuorumSaysWhetherAFieldFitsItsObject() {
    Key value = Key.of("bucket", "value");
    overwrite.steps();
    assertThat(overwrite.at(0).isOfOtherKind(value)).isTrue();
    assertThat(overwrite.steps()).containsExactly(new WriteStep.ReadRow(value));
    overwrite.at(0).contextRead(ClientContext.NOTHING, true);
    assertThat(overwrite.steps()).containsExactly(new WriteStep.Assign(ClientContext.NOTHING));
    assertThat(overwrite.at(0).isOfOtherKind(value)).isFalse();
    assertThat(overwrite.at(0).isOfOtherKind(value.inMap("apples"))).isTrue();
    overwrite.steps();
    overwrite.at(0).contextRead(ClientContext.NOTHING, false);
    assertThat(overwrite.steps())
        .containsExactly(new WriteStep.Fail(0, Set.of()), WriteStep.End.INSTANCE);
  }

  /** Owner b has a delete of the object, which a has missed. */
  @Test
  void anAdditionWithATimeToLiveIsAssignedAgainOnceItsOwnerKnowsTheObject() {
    Key field = KEY.inMap("visits");
    PlainWrite add =
        begin(
            new Request.Write(
                field,
                new Request.Content(new byte[] {'1'}, "text/plain", "", 60_000),
                Request.Supersedes.OwnTotal.INSTANCE,
                null,
                ConsistencyLevel.QUORUM,
                false,
                false,
                Duration.ofSeconds(10)));
    send(add, A1);
    WriteRound.Stored objection = new WriteRound.Stored(node("b"), true, false, true, 0);
    add.at(0).replied(objection);
    add.at(0).replied(stored("a", false));
    assertThat(add.steps()).containsExactly(new WriteStep.ReadRow(KEY));
    assertThat(add.at(0).waitsForOwners()).isTrue(); // they refuse that read for a moment
    add.at(add.wakeAt()).wake(route(1, "a", "b", "c"));
    assertThat(add.steps()).containsExactly(new WriteStep.ReadRow(KEY));
    add.at(0)
        .contextRead(
            ClientContext.of(Context.ofDot(new Dot(2, 1))), true); // a total that goes on counting
    assertThat(add.steps())
        .containsExactly(new WriteStep.Assign(new ClientContext(Context.ofDot(A1.dot()), 0)));
    add.at(0).assigned(A2, true);
    add.steps();
    add.at(0).replied(stored("a", false));
    add.at(0).replied(objection); // a delete that came since
    assertThat(add.steps()).containsExactly(new WriteStep.Succeed(A2, 2));
  }

  @Test
  void aWriteToALatestBucketIsNewerThanWhatOwnersHave() {
    PlainWrite latest = write(false, true);
    send(latest, A1);
    latest.at(0).replied(new WriteRound.Stored(node("b"), true, false, false, 7));
    assertThat(latest.steps())
        .containsExactly(new WriteStep.Assign(new ClientContext(Context.ofDot(A1.dot()), 7)));
  }

  /** Owner b has a field or a total, which no timestamp replaces. */
  @Test
  void aWriteToALatestBucketReadsOnlyIfAnOwnerHasSomethingBesideIt() {
    PlainWrite latest = write(false, true);
    send(latest, A1);
    latest.at(0).replied(stored("a", false));
    latest.at(0).replied(stored("b", true));
    assertThat(latest.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
    ClientContext b1 = new ClientContext(Context.ofDot(new Dot(2, 1)), 9);
    latest.at(0).contextRead(b1, true);
    assertThat(latest.steps())
        .containsExactly(new WriteStep.Assign(new ClientContext(b1.context().with(A1.dot()), 9)));
  }

  /** Of five owners, b says that it has a newer value before c has agreed. */
  @Test
  void aNewerVersionIsNotForgottenWhileTheCheckIsOpen() {
    Route five =
        new Route(0, nodes("a", "b", "c", "d", "e"), 1, Set.copyOf(nodes("b", "c")), List.of());
    PlainWrite delete = begin(strictDelete(true), ClientContext.NOTHING, five, true);
    delete.at(0).assigned(A1, true);
    delete.steps();
    delete.at(0).replied(stored("a", false));
    delete.at(0).replied(new WriteRound.Stored(node("b"), true, false, false, 7));
    assertThat(delete.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
    delete.at(0).replied(stored("c", false));
    assertThat(delete.steps())
        .containsExactly(new WriteStep.Assign(new ClientContext(Context.ofDot(A1.dot()), 7)));
  }

  /**
   * At b, b1 has replaced what a has missed: b would find nothing beside a version that names b1.
   */
  @Test
  void theSecondOwnerOfAForwardedOverwriteReadsFirst() {
    ClientContext b1 = ClientContext.of(Context.ofDot(new Dot(2, 1)));
    assertThat(begin(strictDelete(false), b1, route(1, "a", "b", "c"), true).steps())
        .containsExactly(WriteStep.ReadContext.INSTANCE);
  }

  @Test
  void anOwnerThatIsSilentGetsAHintAlsoAfterTheAnswer() {
    send(overwrite, A1);
    overwrite.at(0).replied(stored("a", false));
    overwrite.at(0).replied(stored("b", false));
    overwrite.steps();
    assertThat(overwrite.wakeAt()).isEqualTo(PATIENCE);
    overwrite.at(PATIENCE).wake(route(1, "a", "b", "c"));
    assertThat(overwrite.steps())
        .containsExactly(new SendHint(node("d"), Set.<NodeId>of(node("c"))));
    overwrite.at(PATIENCE).replied(new WriteRound.HintStored(node("d"), Set.of(node("c"))));
    assertThat(overwrite.steps()).containsExactly(WriteStep.End.INSTANCE);
  }

  /** Of two epochs' owners, a majority of neither may have it. */
  @Test
  void newOwnersAreSentEverythingAgain() {
    PlainWrite write = write(true, true);
    send(write, A1);
    write.at(0).replied(stored("a", false));
    assertThat(write.at(0).waitsForOwners()).isTrue();
    write.at(write.wakeAt()).wake(route(2, "a", "b", "d"));
    assertThat(write.steps())
        .containsExactly(
            new WriteStep.Replicate(A1, false),
            new SendStore(node("b")),
            new SendStore(node("d")),
            new SendStore(node("a")));
    write.at(0).replied(stored("b", false));
    assertThat(write.steps()).isEmpty();
  }

  @Test
  void failsAtTheDeadline() {
    send(overwrite, A1);
    overwrite.at(0).replied(stored("a", false));
    overwrite.at(DEADLINE).wake(route(1, "a", "b", "c"));
    assertThat(overwrite.steps()).isEqualTo(List.of(new WriteStep.Fail(1, Set.of())));
  }

  @Test
  void aFieldThatHasEndedBeforeTheValueThatItMeetsIsNotAcknowledged() {
    PlainWrite write = begin(Writes.put(KEY.inMap("apples"), "1"));
    send(write, A1);
    write.at(0).replied(stored("a", false));
    write.at(0).replied(new WriteRound.Stored(node("b"), true, false, true, 7));
    ObjectEnd.Ended ended = new ObjectEnd.Ended(HybridTime.millis(A1.timestamp()) + 1, 0);
    write.at(0).contextRead(ClientContext.NOTHING.after(ended), true);
    write.at(0).contextRead(ClientContext.NOTHING, true);
    assertThat(write.at(0).isOfOtherKind(KEY)).isFalse();
    assertThat(write.steps()).noneMatch(WriteStep.Succeed.class::isInstance);
  }

  /** Owner b has a later value of the object, and c a later version of the field. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFieldThatHasLostToAnotherIsNotAcknowledgedBesideAValue(boolean isToldLate) {
    PlainWrite write = begin(Writes.latest(Writes.put(KEY.inMap("apples"), "1")));
    send(write, A1);
    WriteRound.Stored newer = new WriteRound.Stored(node("c"), true, false, false, 7);
    write.at(0).replied(new WriteRound.Stored(node("b"), true, false, true, 0));
    write.at(0).replied(isToldLate ? stored("a", false) : newer);
    write.at(0).contextRead(ClientContext.NOTHING, true);
    write.at(0).contextRead(ClientContext.NOTHING, true);
    write.at(0).replied(isToldLate ? newer : stored("a", false));
    assertThat(write.at(0).isOfOtherKind(KEY)).isFalse();
    assertThat(write.steps()).noneMatch(WriteStep.Succeed.class::isInstance);
  }

  @Test
  void aFieldThatMeetsALaterValueIsAcknowledgedAsItWasSent() {
    PlainWrite write = meetLaterValue(A1, 0);
    assertThat(write.at(0).isOfOtherKind(KEY)).isTrue();
    assertThat(write.steps()).contains(new WriteStep.Succeed(A1, 2));
  }

  /** It may have counted on one that the value has replaced, and would never end. */
  @Test
  void aFieldThatMeetsALaterValueIsAcknowledgedOnceAQuorumHasItsTimeToLive() {
    PlainWrite write = meetLaterValue(A1, 60_000);
    assertThat(write.at(0).isOfOtherKind(KEY)).isTrue();
    assertThat(write.steps()).containsExactly(new WriteStep.SetTimeToLive(A1));
    write.at(0).replied(stored("c", false));
    assertThat(write.steps()).isEmpty();

    AssignedVersion ending =
        A1.joinObject(
            ObjectLife.withLateTimeToLive(Siblings.EMPTY, new Dot(2, 1), A1.timestamp(), 60_000));
    write.at(0).assigned(ending, false);
    write.at(0).replied(stored("a", false));
    assertThat(write.steps())
        .contains(new WriteStep.Replicate(ending, false))
        .noneMatch(WriteStep.Succeed.class::isInstance);
    write.at(0).replied(new WriteRound.Stored(node("b"), true, false, true, 0));
    assertThat(write.steps()).contains(new WriteStep.Succeed(A1, 2));
  }

  /** Sends a field, learns of a value that this owner has missed, and asks for another version. */
  private static PlainWrite meetLaterValue(AssignedVersion field, long untilMillis) {
    PlainWrite write =
        begin(
            new Request.Write(
                KEY.inMap("apples"),
                new Request.Content(new byte[1], "text/plain", "", untilMillis),
                Request.Supersedes.AllKnown.INSTANCE,
                null,
                ConsistencyLevel.QUORUM,
                false,
                false,
                Duration.ofSeconds(10)));
    send(write, field);
    write.at(0).replied(stored("a", false));
    write.at(0).replied(new WriteRound.Stored(node("b"), true, false, true, 0));
    assertThat(write.steps()).containsExactly(new WriteStep.ReadRow(KEY));
    write.at(0).contextRead(new ClientContext(Context.upTo(99, 5), 7), true);
    assertThat(write.steps()).containsExactly(WriteStep.ReadContext.INSTANCE);
    write.at(0).contextRead(ClientContext.NOTHING, true);
    assertThat(write.steps())
        .containsExactly(new WriteStep.Assign(new ClientContext(Context.ofDot(A1.dot()), 7)));
    return write;
  }
}
