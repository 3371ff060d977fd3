package aitta.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A conditional write c1 is renewed as c3, while other owners do something to c1. */
class RenewedVersionTest {
  private final Siblings first = conditional(1);
  private final Siblings renewed = first.renewed(3);
  private final Version delete = Version.tombstone(new Dot(Dot.FIRST_RANDOM, 1), 20, false);

  private static Siblings conditional(long counter) {
    return Siblings.of(Life.version(new Dot(Dot.CONDITIONAL, counter), 10, false, "x"));
  }

  @Test
  void aDeleteThatHasSeenItUnderItsFirstDotReplacesIt() {
    Siblings deleted = first.write(first.context(), delete);
    assertThat(renewed.join(deleted).versions()).containsExactly(delete);
    assertThat(deleted.join(renewed)).isEqualTo(renewed.join(deleted));
    assertThat(renewed.write(first.context(), delete)).isEqualTo(renewed.join(deleted));
  }

  @Test
  void itStaysBesideADeleteThatHasSeenOnlyAnotherWrite() {
    Siblings unconfirmed = conditional(2);
    Siblings deleted = unconfirmed.write(unconfirmed.context(), delete);
    assertThat(renewed.join(deleted).versions()).hasSize(2);
    assertThat(renewed.join(unconfirmed)).isEqualTo(renewed);
  }

  @Test
  void anOwnerThatStillHasItsFirstDotDoesNotEndIt() {
    assertThat(renewed.join(first)).isEqualTo(renewed);
    assertThat(first.join(renewed)).isEqualTo(renewed);
    assertThat(renewed.informedBy(first.digest())).isEqualTo(renewed);
  }
}
