package aitta.core.quorum;

import static aitta.core.quorum.SiblingsSamples.node;
import static aitta.core.quorum.SiblingsSamples.nodes;
import static aitta.core.quorum.SiblingsSamples.overwritten;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.NodeId;
import aitta.core.version.Dot;
import aitta.core.version.Precondition;
import aitta.core.version.Related;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConditionalRoundTest {
  private static final List<NodeId> OWNERS = nodes("a", "b", "c");
  private static final Precondition NEW_ONLY = Precondition.NothingLive.INSTANCE;
  private static final Precondition ANY = Precondition.SomethingLive.INSTANCE;
  private static final Siblings CURRENT = overwritten(Siblings.EMPTY, 101, 1);
  private static final Siblings DECIDED =
      Siblings.of(
          new Version(
              new Dot(Dot.CONDITIONAL, 1), 1, false, false, 0, "text/plain", "", new byte[1]));

  private final ConditionalRound round = new ConditionalRound(OWNERS);

  private ConditionalRound.Step step() {
    return step(NEW_ONLY);
  }

  private ConditionalRound.Step step(Precondition precondition) {
    return round.step(precondition, false, 0);
  }

  @Test
  void writesIfThePreconditionHoldsAgainstAStrictQuorum() {
    round.read(node("a"), Siblings.EMPTY, true);
    assertThat(step()).isEqualTo(ConditionalRound.Wait.INSTANCE);
    round.read(node("c"), Siblings.EMPTY, true);
    assertThat(step()).isEqualTo(new ConditionalRound.Write(Siblings.EMPTY));
  }

  /** Has a read as without fields, and c with one. */
  private Siblings disagreeOnFields() {
    Siblings with =
        Siblings.EMPTY.with(Related.toFields(CURRENT.context(), CURRENT.versions().get(0)));
    round.read(node("a"), Siblings.EMPTY, true);
    round.read(node("c"), with, true);
    assertThat(step()).isEqualTo(ConditionalRound.WaitBriefly.INSTANCE);
    return with;
  }

  @Test
  void aFieldThatAQuorumHasDeletedDoesNotCount() {
    disagreeOnFields();
    round.read(node("b"), Siblings.EMPTY, true);
    assertThat(step()).isEqualTo(new ConditionalRound.Write(Siblings.EMPTY));
  }

  @Test
  void anObjectWithFieldsIsThereButHasNoEntityTag() {
    Siblings with = disagreeOnFields();
    round.read(node("b"), with, true);
    Set<String> ofField = Set.of(CURRENT.versions().get(0).etag());
    assertThat(step(new Precondition.Matches(ofField))).isInstanceOf(ConditionalRound.Fail.class);
    assertThat(step(new Precondition.MatchesNone(ofField)))
        .isInstanceOf(ConditionalRound.Write.class);
    assertThat(step(Precondition.SomethingLive.INSTANCE))
        .isInstanceOf(ConditionalRound.Write.class);
  }

  @Test
  void aFieldThatOneOwnerLacksCounts() {
    Siblings with = disagreeOnFields();
    round.read(node("b"), with, true);
    assertThat(step()).isEqualTo(new ConditionalRound.Fail(with));
  }

  @Test
  void aFieldCountsIfTheOwnerThatCouldTellStaysSilent() {
    Siblings with = disagreeOnFields();
    round.waited();
    assertThat(step()).isEqualTo(new ConditionalRound.Fail(with));
  }

  @Test
  void stateThatFailsThePreconditionIsWrittenToAQuorumFirst() {
    round.read(node("a"), Siblings.EMPTY, true);
    round.read(node("b"), CURRENT, true);
    assertThat(step()).isEqualTo(new ConditionalRound.Spread(CURRENT));
  }

  @Test
  void aConditionalVersionThatTooFewHaveIsRenewed() {
    round.read(node("a"), Siblings.EMPTY, true);
    round.read(node("b"), DECIDED, true);
    assertThat(step()).isEqualTo(ConditionalRound.WaitBriefly.INSTANCE);
    round.waited();
    assertThat(step()).isEqualTo(new ConditionalRound.Renew(DECIDED));
  }

  @Test
  void itIsNotWhereTheOwnerThatAnswersLastHasItToo() {
    round.read(node("a"), Siblings.EMPTY, true);
    round.read(node("b"), DECIDED, true);
    round.read(node("c"), DECIDED, true);
    assertThat(step()).isEqualTo(new ConditionalRound.Fail(DECIDED));
  }

  @Test
  void aConditionalVersionThatAQuorumHasKeepsItsDot() {
    round.read(node("a"), DECIDED, true);
    round.read(node("b"), DECIDED.join(CURRENT), true);
    assertThat(step()).isEqualTo(new ConditionalRound.Spread(DECIDED.join(CURRENT)));
  }

  @Test
  void aConditionalVersionKeepsItsDotBesideAPlainValue() {
    round.read(node("a"), CURRENT, true);
    round.read(node("b"), DECIDED.join(CURRENT), true);
    round.waited();

    assertThat(step()).isEqualTo(new ConditionalRound.Spread(DECIDED.join(CURRENT)));
  }

  @Test
  void aConditionalVersionKeepsItsDotBesideFields() {
    Related fields = Related.toFields(CURRENT.context(), CURRENT.versions().get(0));
    round.read(node("a"), Siblings.EMPTY.with(fields), true);
    round.read(node("b"), DECIDED.with(fields), true);
    round.waited();

    assertThat(step()).isInstanceOf(ConditionalRound.Spread.class);
  }

  /** Has a read with a plain value, and b without. */
  private void beginWriteBack() {
    round.read(node("a"), CURRENT, true);
    round.read(node("b"), Siblings.EMPTY, true);
    assertThat(step(ANY)).isEqualTo(new ConditionalRound.WriteBack(CURRENT, nodes("b", "c")));
  }

  @Test
  void aPlainWriteIsAtAQuorumBeforeItIsReplaced() {
    beginWriteBack();
    round.read(node("c"), overwritten(CURRENT, 102, 1), true); // too late to be replaced
    round.failed(node("b"));
    assertThat(step(ANY)).isEqualTo(ConditionalRound.Wait.INSTANCE);

    round.stored(node("c"), true);
    assertThat(step(ANY)).isEqualTo(new ConditionalRound.Write(CURRENT));
  }

  @Test
  void itIsNotReplacedIfTooFewOwnersThatCountTakeIt() {
    beginWriteBack();
    round.failed(node("b"));
    round.stored(node("c"), false);

    assertThat(step(ANY)).isEqualTo(ConditionalRound.GiveUp.INSTANCE);
    assertThat(round.received()).isEqualTo(1);
  }

  @Test
  void aConditionalVersionIsReplacedWithoutBeingWrittenBack() {
    round.read(node("a"), DECIDED, true);
    round.read(node("b"), Siblings.EMPTY, true);

    assertThat(step(ANY)).isEqualTo(new ConditionalRound.Write(DECIDED));
  }

  @Test
  void failsAtOnceIfAQuorumHasThatStateAlready() {
    round.read(node("a"), CURRENT, true);
    round.read(node("b"), CURRENT, true);
    assertThat(step()).isEqualTo(new ConditionalRound.Fail(CURRENT));
  }

  @Test
  void ownersThatAreCatchingUpDoNotCount() {
    round.read(node("a"), CURRENT, true);
    round.read(node("b"), Siblings.EMPTY, false);
    assertThat(step()).isEqualTo(ConditionalRound.Wait.INSTANCE);
    round.failed(node("c"));
    assertThat(step()).isEqualTo(ConditionalRound.GiveUp.INSTANCE);
    assertThat(round.catchingUp()).isEqualTo(nodes("b"));
  }

  /** Owner a alone has a value that the others have deleted, or have not got. */
  @Test
  void aQuorumSaysWhetherAFieldFitsItsObject() {
    round.isOfOtherKind(node("a"));
    round.read(node("b"), Siblings.EMPTY, true);
    assertThat(step()).isEqualTo(ConditionalRound.Wait.INSTANCE);
    round.read(node("c"), Siblings.EMPTY, true);
    assertThat(step()).isEqualTo(new ConditionalRound.Write(Siblings.EMPTY));
    round.isOfOtherKind(node("c"));
    assertThat(step()).isEqualTo(ConditionalRound.WrongKind.INSTANCE);
  }

  @Test
  void theLastOwnerIsAwaitedThatMayConfirmThatAFieldDoesNotFit() {
    round.failed(node("a"));
    round.isOfOtherKind(node("b"));
    assertThat(step()).isEqualTo(ConditionalRound.Wait.INSTANCE);
    round.isOfOtherKind(node("c"));
    assertThat(step()).isEqualTo(ConditionalRound.WrongKind.INSTANCE);
  }

  @Test
  void aMatchingTagHoldsAgainstTheSingleLiveVersion() {
    String tag = CURRENT.versions().get(0).etag();
    round.read(node("a"), CURRENT, true);
    round.read(node("b"), CURRENT, true);
    assertThat(step(new Precondition.Matches(Set.of(tag))))
        .isEqualTo(new ConditionalRound.Write(CURRENT));
  }
}
