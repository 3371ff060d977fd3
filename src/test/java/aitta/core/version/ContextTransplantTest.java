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
  private final Siblings strong = plain.write(plain.context(), version(Dot.DECIDED, 1L << 50, 6));

  @Test
  void versionsFromAStrongBucketLoseTheSharedWriterId() {
    Siblings taken = ContextTransplant.from(THERE).of(strong);
    assertThat(taken.context().highestOf(Dot.DECIDED)).isZero();
    Version here = version(Dot.DECIDED, 1, 7);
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
    Siblings once = transplant.of(strong);
    assertThat(transplant.of(once)).isEqualTo(once);
    assertThat(once.join(transplant.of(strong))).isEqualTo(once);
  }

  @Test
  void translationAndJoinCommute() {
    ContextTransplant transplant = ContextTransplant.from(THERE);
    Siblings beside = plain.write(Context.EMPTY, version(-7, 1, 8));
    assertThat(transplant.of(strong).join(transplant.of(beside)))
        .isEqualTo(transplant.of(strong.join(beside)));
  }

  @Test
  void versionsOfTwoClustersDoNotSupersedeEachOther() {
    Siblings first = ContextTransplant.from(THERE).of(Siblings.of(version(Dot.DECIDED, 1, 5)));
    Siblings second = ContextTransplant.from(HERE).of(Siblings.of(version(Dot.DECIDED, 2, 6)));
    assertThat(first.join(second).versions()).hasSize(2);
  }

  @Test
  void aTokenOfTheOldClusterCoversTheSameVersionsHere() throws InvalidContextException {
    String token = new ContextTokens(List.of(THERE)).encode(KEY, plain.seen());
    ClientContext seen = new ContextTokens(List.of(HERE, THERE)).decode(KEY, token);
    Siblings restored = ContextTransplant.from(THERE).of(plain);
    Version next = version(-3, 1, 9);
    assertThat(restored.write(seen.context(), next).versions()).containsExactly(next);
  }
}
