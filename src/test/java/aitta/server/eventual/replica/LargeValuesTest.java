package aitta.server.eventual.replica;

import static aitta.server.eventual.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.version.Siblings;
import org.junit.jupiter.api.Test;

/** Tests writes to a key whose values are too large for the row cache. */
class LargeValuesTest extends ReplicaFixture {
  private static final Key KEY = Key.of("bucket", "key");
  private static final long WRITER = 1L << 20;

  private static String large(String letter) {
    return letter.repeat(100_000);
  }

  @Test
  void overwriteDoesNotReadTheOldValue() {
    get(replica.store(KEY, Writes.set(WRITER, 1, large("a"))));
    int reads = replica.rows.read();

    get(replica.store(KEY, Writes.set(WRITER, 2, large("b"))));
    get(replica.assign(Writes.put(KEY, large("c"))).stored());

    assertThat(replica.rows.read()).isEqualTo(reads);
    assertThat(Writes.values(replica.fetch(KEY))).containsExactly(large("c"));
    assertThat(replica.replica().statistics().bytes()).isEqualTo(100_000);
  }

  @Test
  void versionsThatSurviveAWriteKeepTheirValues() {
    Siblings first = Writes.set(WRITER, 1, large("a"));
    get(replica.store(KEY, first));

    get(replica.store(KEY, Writes.plus(first, WRITER + 1, 1, "b")));
    get(replica.store(KEY, Writes.set(WRITER + 2, 1, "c")));
    get(replica.assign(Writes.add(KEY, "d")).stored());

    assertThat(Writes.values(replica.fetch(KEY))).containsOnly(large("a"), "b", "c", "d");
  }
}
