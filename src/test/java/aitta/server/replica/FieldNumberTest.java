package aitta.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.quorum.Request;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.ObjectLife;
import aitta.core.version.Siblings;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** Additions to a field by an owner that builds on less than others have. Times in ms. */
class FieldNumberTest {
  private static final Key FIELD = Key.of("site", "visits").inMap("today");
  private static final long OWNER = 9;

  private static NextVersion add(long counter, Siblings held, Siblings sent, int number, long now) {
    Request.Write write = Writes.addition(FIELD, "" + number);
    return VersionAssignment.add(new Dot(OWNER, counter), held, sent, write, Context.EMPTY, 0, now);
  }

  private static Siblings overwritten(Siblings before, Request.Write write, long now) {
    return siblings(
        VersionAssignment.onFallback(
            7, before, write, ClientContext.NOTHING, 0, now, Writes.NO_LIMITS));
  }

  private static Siblings siblings(NextVersion assigned) {
    assertThat(assigned).isInstanceOf(AssignedVersion.class);
    return ((AssignedVersion) assigned).siblings();
  }

  private static String sum(Siblings field, long now) {
    byte[] value = ((ClientView.One) ClientView.of(field, false, now)).version().value();
    return new String(value, StandardCharsets.US_ASCII);
  }

  @Test
  void anOwnerThatCatchesUpRefusesAnAdditionOnlyForATextThatIsStillThere() {
    Siblings sent = Writes.set(OWNER, 1, "text");
    assertThat(add(2, sent, sent, 3, 200)).isInstanceOf(NextVersion.WrongKind.class);

    Siblings held = overwritten(sent, Writes.put(FIELD, "10"), 100);
    assertThat(sum(held.join(siblings(add(2, held, sent, 3, 200))), 300)).isEqualTo("13");
  }

  @Test
  void whatAnExpiredValueHadReplacedDoesNotCountAgainInARead() {
    Siblings five = siblings(add(1, Siblings.EMPTY, Siblings.EMPTY, 5, 100));
    Siblings set = overwritten(five, Writes.put(FIELD, "0"), 200);
    Siblings object =
        ObjectLife.updated(Siblings.EMPTY, Siblings.EMPTY, () -> new Dot(8, 1), 1_000, 0, 200);
    Siblings thirteen = siblings(add(2, five, five, 8, 1_500)); // it has missed both

    assertThat(sum(set.join(thirteen).withObject(object), 1_600)).isEqualTo("8");
  }
}
