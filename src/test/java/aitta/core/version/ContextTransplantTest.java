package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.version.ContextTokens.InvalidContextException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContextTransplantTest {
  private static final byte[] THERE = bytes("the secret of the old cluster");
  private static final byte[] HERE = bytes("the secret of the new cluster");
  private static final Key KEY = Key.of("locks", "gate");

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static Version version(long writer, long counter, long time) {
    return new Version(new Dot(writer, counter), time, false, false, 0, "a/b", "", bytes("v"));
  }

  private final Siblings plain = Siblings.EMPTY.write(Context.EMPTY, version(-9, 3, 5));
  private final Siblings conditional =
      plain.write(plain.context(), version(Dot.CONDITIONAL, 1L << 50, 6));

  @Test
  void conditionalWritesOfAnotherClusterDoNotUseDotsOfThisOne() {
    Siblings taken = ContextTransplant.from(THERE).of(conditional);
    assertThat(taken.context().highestOf(Dot.CONDITIONAL)).isZero();
    Version here = version(Dot.CONDITIONAL, 1, 7);
    assertThat(taken.write(taken.context(), here).versions()).containsExactly(here);
    assertThat(taken.versions()).hasSize(1);
    assertThat(taken.versions().get(0).value()).isEqualTo(bytes("v"));
    assertThat(SiblingsFormat.decode(SiblingsFormat.encode(taken))).isEqualTo(taken);
  }

  @Test
  void otherSiblingsStayUnchanged_andTheTranslationIsIdempotent() {
    ContextTransplant transplant = ContextTransplant.from(THERE);
    for (Siblings siblings : VersionSamples.sets().values()) {
      assertThat(transplant.of(siblings)).isEqualTo(siblings);
    }
    Siblings once = transplant.of(conditional);
    assertThat(transplant.of(once)).isEqualTo(once);
    assertThat(once.join(transplant.of(conditional))).isEqualTo(once);
  }

  @Test
  void translationAndJoinCommute() {
    ContextTransplant transplant = ContextTransplant.from(THERE);
    Siblings beside = plain.write(Context.EMPTY, version(-7, 1, 8));
    assertThat(transplant.of(conditional).join(transplant.of(beside)))
        .isEqualTo(transplant.of(conditional.join(beside)));
  }

  @Test
  void aContextOfTheOldClusterCoversTheSameVersionsHere() throws InvalidContextException {
    String token = new ContextTokens(List.of(THERE)).encode(KEY, conditional.seen());
    ClientContext seen = new ContextTokens(List.of(HERE, THERE)).decode(KEY, token);
    Siblings taken = ContextTransplant.from(THERE).of(conditional);
    Version next = version(-3, 1, 9);
    assertThat(taken.write(seen.context(), next).versions()).containsExactly(next);
    String own = new ContextTokens(List.of(HERE, THERE)).encode(KEY, taken.seen());
    assertThat(new ContextTokens(List.of(HERE, THERE)).decode(KEY, own)).isEqualTo(taken.seen());
  }

  /** The delete has not seen the field, and ends it by its time. */
  @Test
  void aConditionalFieldThatHasEndedWithItsObjectDoesNotComeBack() {
    ContextTransplant transplant = ContextTransplant.from(THERE);
    Siblings deleted = Siblings.of(Version.tombstone(new Dot(-7, 1), 7, false));
    Siblings field = transplant.of(conditional.withObject(deleted));
    assertThat(field.hasLive(0)).isFalse();
    assertThat(field.join(transplant.of(conditional)).hasLive(0)).isFalse();

    Version later = version(-3, 1, 9);
    Siblings both = conditional.write(Context.EMPTY, later).withObject(deleted);
    assertThat(transplant.of(both).versions()).containsExactly(later);
  }

  @Test
  void theObjectThatComesWithAFieldIsTranslatedToo() {
    ContextTransplant transplant = ContextTransplant.from(THERE);
    assertThat(transplant.of(plain.withObject(conditional)))
        .isEqualTo(plain.withObject(transplant.of(conditional)));
  }

  /** Else it would cover those of this cluster, whose conditional writes have lower numbers. */
  @Test
  void theMarkerOfAConditionalWriteIsTranslatedWithIt() {
    var totals =
        new Additions.Replaced(List.of(new Additions.ReplacedTotal(new Dot(-9, 3), 3, "5")));
    Siblings there = Numbers.markerOf(version(Dot.CONDITIONAL, 1L << 50, 6).with(totals));
    Siblings here = Numbers.markerOf(version(Dot.CONDITIONAL, 1, 7).with(totals));
    assertThat(ContextTransplant.from(THERE).of(there).join(here).versions()).hasSize(2);
  }
}
