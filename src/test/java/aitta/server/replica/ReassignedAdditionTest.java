package aitta.server.replica;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.version.AssignedVersion;
import aitta.core.version.ClientView;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.NextVersion;
import aitta.core.version.Numbers;
import aitta.core.version.Siblings;
import aitta.core.version.SiblingsFormat;
import aitta.core.version.Version;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * An owner has added 1 and waits for the others. Meanwhile the number is set to 100, and the owner
 * adds 10 for another client. Then it assigns the first addition again.
 */
class ReassignedAdditionTest {
  private static final Key VISITS = Key.of("site", "visits");
  private static final long OWNER = 9;

  private Siblings held = Siblings.EMPTY;
  private long counter;
  private final Context first = add("1", Context.EMPTY);

  private Context add(String number, Context made) {
    Dot dot = new Dot(OWNER, ++counter);
    var next = VersionAssignment.add(dot, held, held, Writes.addition(VISITS, number), made, 0, 1);
    assertThat(next).isInstanceOf(AssignedVersion.class);
    held = ((AssignedVersion) next).siblings();
    return Context.ofDot(dot);
  }

  private NextVersion again(Context made) {
    Dot dot = new Dot(OWNER, counter + 1);
    return VersionAssignment.add(dot, held, held, Writes.addition(VISITS, "1"), made, 0, 1);
  }

  /** Returns what is held, deleted by a client that has seen all of it. */
  private Siblings deleted() {
    Version delete = Version.tombstone(new Dot(7, 1), held.highestTimestamp() + 1, false);
    return held.write(first, delete.with(Numbers.replacedBy(held.versions(), first, List.of())));
  }

  private void set(Context seen, boolean latest) {
    set("100", seen, latest);
  }

  private void set(String text, Context seen, boolean latest) {
    byte[] value = text.getBytes(StandardCharsets.US_ASCII);
    long timestamp = held.highestTimestamp() + 1;
    Version version = new Version(new Dot(7, 1), timestamp, latest, false, 0, "", "", value);
    held = held.write(seen, version.with(Numbers.replacedBy(held.versions(), seen, List.of())));
  }

  private String sum() {
    byte[] value = ((ClientView.One) ClientView.of(held, true, 1)).version().value();
    return new String(value, StandardCharsets.US_ASCII);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatTheValueHasReplacedIsNotAddedAgain(boolean latest) {
    set(first, latest);
    add("10", Context.EMPTY);
    assertThat(again(first)).isEqualTo(NextVersion.NotNeeded.INSTANCE);
    assertThat(sum()).isEqualTo("110");
  }

  @Test
  void whatTheValueHasOnlyHiddenCountsOnce() {
    set(Context.EMPTY, true);
    add("10", Context.EMPTY);
    Context second = add("1", first);
    assertThat(sum()).isEqualTo("111");
    add("1", second);
    assertThat(sum()).isEqualTo("111");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void whatATextHasHiddenNeedsNoOtherVersionThoughANewAdditionIsRefused(boolean latest) {
    set("many", Context.EMPTY, latest);
    assertThat(again(first)).isEqualTo(NextVersion.NotNeeded.INSTANCE);
    assertThat(again(Context.EMPTY)).isEqualTo(new NextVersion.WrongKind(VISITS));
  }

  /** Returns what is held, touched by a leader that has seen all of it. */
  private Siblings touched() {
    Dot dot = new Dot(Dot.CONDITIONAL, 1);
    return VersionAssignment.conditional(held, Writes.touch(VISITS, 60_000), dot, 0, 1).siblings();
  }

  @Test
  void whatATouchHasFoundHiddenCountsOnceItIsNewer() {
    set(Context.EMPTY, true);
    Siblings touched = touched();
    add("1", first);
    held = held.join(touched);
    assertThat(sum()).isEqualTo("101");
  }

  @Test
  void whatATouchHasDroppedAsHiddenIsNotAcknowledged() {
    set(Context.EMPTY, true);
    held = touched();
    assertThat(again(first)).isEqualTo(NextVersion.NoTotal.INSTANCE);
    assertThat(sum()).isEqualTo("100");
  }

  @Test
  void whatADeleteHasSeenNeedsNoOtherVersion() {
    held = deleted();
    assertThat(again(first)).isEqualTo(NextVersion.NotNeeded.INSTANCE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeleteThatHasSeenItEndsTheNewerVersionToo(boolean isField) {
    Siblings deleted = deleted();
    add("1", first);
    Siblings both = held.join(deleted);
    both =
        isField ? both.withObject(Siblings.of(Version.tombstone(new Dot(8, 1), 1, false))) : both;
    assertThat(ClientView.of(both, false, 1)).isEqualTo(ClientView.Nothing.INSTANCE);
    assertThat(both.hasLive(1)).isFalse();
  }

  @Test
  void whatIsAddedAfterThatDeleteCountsAlone() {
    Siblings deleted = deleted();
    add("1", first);
    held = held.join(deleted);
    add("10", Context.EMPTY);
    assertThat(sum()).isEqualTo("10");
  }

  @Test
  void aDeleteOfItsObjectThatHasSeenItEndsTheNewerVersionToo() {
    add("1", first);
    Siblings stored = SiblingsFormat.decode(SiblingsFormat.encode(held));
    Siblings object = Siblings.EMPTY.write(first, Version.tombstone(new Dot(7, 1), 1, false));
    assertThat(stored.withObject(object).hasLive(1)).isFalse();
  }
}
