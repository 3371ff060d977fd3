package aitta.core.quorum;

import static aitta.core.quorum.SiblingsSamples.node;
import static aitta.core.quorum.SiblingsSamples.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.version.Dot;
import aitta.core.version.Numbers;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.math.BigDecimal;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartsRoundTest {
  private static final Key MEMBER = Key.of("games", "chess").part(PartKind.RANKING, new byte[] {1});

  private static PartPage page(Siblings... siblings) {
    return new PartPage(
        List.of(siblings).stream().map(one -> new PartPage.Part(MEMBER, one)).toList(),
        new byte[0]);
  }

  private static Siblings with(Siblings before, int counter, long number) {
    byte[] value = Numbers.format(BigDecimal.valueOf(number));
    Version version =
        new Version(new Dot(7, counter), counter, true, false, 0, Numbers.TYPE, "", value);
    return before.write(before.context(), version);
  }

  @Test
  void memberWhoseNumberHasLeftTheRangeIsNotInItThoughAnOwnerHasMissedThat() {
    PartRange upTo7 = new PartRange(PartOrder.LOWEST, new byte[0], PartOrder.LOWEST.behind(7), 100);
    PartsRound round = new PartsRound(upTo7, nodes("a", "b"), 2, false);
    round.step();
    Siblings old = with(Siblings.EMPTY, 1, 5);
    Siblings changed = with(old, 2, 9);
    round.replied(node("a"), page(old), true);
    round.replied(node("b"), page(), true);
    assertThat(((PartsRound.Asking) round.step()).asks())
        .containsExactly(new PartsRound.Ask(node("b"), List.of(MEMBER)));
    round.replied(node("b"), page(changed), true);
    PartsRound.Answer answer = (PartsRound.Answer) round.step();
    assertThat(answer.page().parts()).isEmpty();
    assertThat(answer.repairs()).containsOnlyKeys(node("a"));
  }

  @Test
  void aFieldIsRepairedTogetherWithTheDeleteOfItsObject() {
    PartRange all = new PartRange(PartOrder.NAME, new byte[0], new byte[0], 100);
    PartsRound round = new PartsRound(all, nodes("a", "b"), 2, false);
    round.step();
    Siblings old = with(Siblings.EMPTY, 1, 5);
    Siblings delete = Siblings.of(Version.tombstone(new Dot(8, 1), 1, false));
    PartPage.Part object = new PartPage.Part(MEMBER.object(), delete);
    PartPage.Part field = new PartPage.Part(MEMBER, with(old, 2, 9));
    round.replied(node("a"), page(old), true);
    round.replied(node("b"), new PartPage(List.of(object, field), new byte[0]), true);
    round.step();
    PartPage.Part none = new PartPage.Part(MEMBER.object(), Siblings.EMPTY);
    round.replied(node("a"), new PartPage(List.of(none), new byte[0]), true);
    assertThat(((PartsRound.Answer) round.step()).repairs().get(node("a")))
        .contains(new PartPage.Part(MEMBER, field.siblings().withObject(delete)));
  }

  /** The page of A ends early as its values are large, which B has missed. */
  @Test
  void nobodyIsAskedForFieldsBehindTheShortestPage() {
    PartRange all = new PartRange(PartOrder.NAME, new byte[0], new byte[0], 100);
    PartsRound round = new PartsRound(all, nodes("a", "b"), 2, false);
    round.step();
    Siblings value = with(Siblings.EMPTY, 1, 5);
    PartPage.Part first = new PartPage.Part(MEMBER.object().inMap("1"), value);
    PartPage.Part second = new PartPage.Part(MEMBER.object().inMap("2"), value);
    round.replied(node("a"), new PartPage(List.of(first), PartOrder.ofName(first.key())), true);
    round.replied(node("b"), new PartPage(List.of(first, second), new byte[0]), true);
    assertThat(((PartsRound.Answer) round.step()).page().parts())
        .extracting(PartPage.Part::key)
        .containsExactly(first.key());
  }

  /** B may have left the field out as it is deleted. */
  @Test
  void aStrictReadGivesUpIfAnOwnerDoesNotTellOfAFieldInTime() {
    PartsRound round = lackingAtB(true);
    round.late();
    assertThat(round.step()).isInstanceOf(PartsRound.GiveUp.class);
  }

  @Test
  void anOwnerThatHangsIsNotWaitedForOnceOthersHaveToldOfAllFields() {
    PartsRound round = lackingAtB(true);
    round.slow();
    round.step();
    round.replied(node("c"), page(with(Siblings.EMPTY, 1, 5)), true);
    assertThat(((PartsRound.Answer) round.step()).answered()).isEqualTo(2);
  }

  @Test
  void anOwnerThatHasNotToldOfAllFieldsDoesNotCountAsAnswered() {
    PartsRound round = lackingAtB(false);
    round.late();
    assertThat(((PartsRound.Answer) round.step()).answered()).isEqualTo(1);
  }

  private static PartsRound lackingAtB(boolean strict) {
    PartRange all = new PartRange(PartOrder.NAME, new byte[0], new byte[0], 100);
    PartsRound round = new PartsRound(all, nodes("a", "b", "c"), 2, strict);
    round.step();
    round.replied(node("a"), page(with(Siblings.EMPTY, 1, 5)), true);
    round.replied(node("b"), page(), true);
    round.step();
    return round;
  }
}
