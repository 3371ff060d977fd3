package aitta.server.replica;

import static aitta.server.replica.ReplicaUnderTest.TABLE;
import static aitta.server.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.HybridTime;
import aitta.core.version.ObjectLife;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import aitta.server.peer.RangeMessage;
import aitta.server.peer.RangeMessage.DeadKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Collection of fields that have ended with an object whose own row is not due. */
class EndedFieldsTest {
  private static final Key CART = Key.of("bucket", "cart");
  private static final long PEER = 1L << 20;
  private static final long HOUR = 3_600_000;

  @TempDir Path dir;
  private TestSystem system;
  private ReplicaUnderTest replica;
  private long now;
  private long dots;

  @BeforeEach
  void start() {
    system = TestSystem.real(dir);
    replica = ReplicaUnderTest.ready(system);
    now = replica.clock.millis();
  }

  @AfterEach
  void stop() {
    system.close();
  }

  @Test
  void oldFieldsGoThoughTheDeleteOfTheirObjectIsYoung() {
    Siblings apples = store("apples", 1, now - HOUR);
    store("pears", 2, now + HOUR); // younger than the grace period
    store("plums", 3, now - HOUR); // not seen by the delete
    Siblings row = Siblings.EMPTY.write(Context.upTo(PEER, 2), tombstone(now + HOUR + 1));
    get(replica.store(CART, row));

    collects("apples");

    assertThat(replica.fetch(CART)).isEqualTo(row);
    get(replica.store(field("apples"), apples));
    assertThat(replica.fetch(field("apples")).hasLive(now)).isFalse();
  }

  @Test
  void fieldsOfAnExpiredObjectGoWhileTheNextOneLives() {
    store("apples", 1, now - 3 * HOUR);
    store("pears", 2, now - HOUR);
    Siblings first = living(Siblings.EMPTY, now - 3 * HOUR, now - 2 * HOUR);
    get(replica.store(CART, living(first, now - HOUR, now + HOUR)));

    collects("apples");
  }

  @Test
  void fieldsGoThatAValueHasReplaced() {
    store("apples", 1, now - HOUR);
    get(replica.assign(Writes.put(CART, "sold")).stored());

    collects("apples");
  }

  private void collects(String name) {
    List<DeadKey> dead = dead();
    assertThat(dead).extracting(DeadKey::key).containsExactly(field(name));
    var approve = new RangeMessage.ApproveCollection(1, TABLE.range(), 1, 7, dead);
    assertThat(((RangeMessage.Approved) get(replica.ask(approve))).held()).containsExactly(0);
    get(replica.ask(new RangeMessage.ApplyCollection(2, TABLE.range(), 1, 7, dead)));
    assertThat(replica.fetch(field(name)).isEmpty()).isTrue();
    assertThat(dead()).isEmpty();
  }

  private List<DeadKey> dead() {
    CompletableFuture<List<DeadKey>> dead = new CompletableFuture<>();
    replica.actor.tell(new RangeReplica.FindDead(10, dead::complete));
    return get(dead);
  }

  private Siblings store(String name, long counter, long millis) {
    Version version = Writes.set(PEER, counter, "x").versions().get(0);
    Siblings field = Siblings.of(version.writtenAt(HybridTime.ofMillis(millis)));
    get(replica.store(field(name), field));
    return field;
  }

  private Siblings living(Siblings row, long fromMillis, long untilMillis) {
    return ObjectLife.updated(
        row, row, () -> new Dot(PEER + 7, ++dots), untilMillis, 0, fromMillis);
  }

  private static Version tombstone(long millis) {
    return Version.tombstone(new Dot(PEER + 7, 1), HybridTime.ofMillis(millis), false);
  }

  private static Key field(String name) {
    return CART.part(PartKind.MAP, name.getBytes(StandardCharsets.UTF_8));
  }
}
