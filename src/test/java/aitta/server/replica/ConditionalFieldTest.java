package aitta.server.replica;

import static aitta.server.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.ObjectEnd;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fields of conditional writes end by timestamps, which come from the clock of a leader. */
class ConditionalFieldTest {
  private static final Key CART = Key.of("shop", "cart");

  @Test
  void deleteAfterARestartEndsAFieldOfALeaderWhoseClockIsAhead(@TempDir Path dir) {
    long ahead = HybridTime.ofMillis(System.currentTimeMillis() + 3_600_000);
    Version field =
        new Version(new Dot(Dot.CONDITIONAL, 1), ahead, false, false, 0, "", "", new byte[] {1});
    try (TestSystem system = TestSystem.real(dir)) {
      Key apples = CART.part(PartKind.MAP, new byte[] {'a'});
      get(ReplicaUnderTest.ready(system).store(apples, Siblings.of(field)));
    }
    try (TestSystem system = TestSystem.real(dir)) {
      ReplicaUnderTest replica = ReplicaUnderTest.ready(system);
      get(replica.assign(Writes.delete(CART)).stored());
      assertThat(ObjectEnd.of(replica.fetch(CART)).hasEnded(field, 0)).isTrue();
    }
  }
}
