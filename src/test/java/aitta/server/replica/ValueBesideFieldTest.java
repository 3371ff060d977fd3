package aitta.server.replica;

import static aitta.server.replica.ReplicaUnderTest.get;
import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.version.AssignedVersion;
import aitta.core.version.NextVersion;
import aitta.core.version.Siblings;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A value and a field have begun at once: writes have to fit the newer one. */
class ValueBesideFieldTest {
  private static final Key OBJECT = Key.of("bucket", "cart");
  private static final Key FIELD = OBJECT.part(PartKind.MAP, new byte[] {'f'});
  private static final Siblings OLDER = Writes.set(1L << 20, 1, "5");
  private static final Siblings NEWER = Writes.set(1L << 21, 2, "7");

  @TempDir Path dir;
  private TestSystem system;
  private ReplicaUnderTest replica;

  @BeforeEach
  void start() {
    system = TestSystem.real(dir);
    replica = ReplicaUnderTest.ready(system);
  }

  @AfterEach
  void stop() {
    system.close();
  }

  @Test
  void aFieldHidesTheValueBeforeItIsOnDisk() {
    get(replica.store(OBJECT, OLDER));
    List<NewVersion> next = new ArrayList<>();
    replica.together(
        () -> {
          replica.store(FIELD, NEWER);
          next.add(replica.assign(Writes.put(FIELD, "8")));
        });
    assertThat(outcome(next.get(0))).isInstanceOf(AssignedVersion.class);
  }

  @Test
  void aNumberThatHidesAFieldIsAddedTo() {
    get(replica.store(OBJECT, NEWER));
    get(replica.store(FIELD, OLDER));
    assertThat(outcome(replica.assign(Writes.addition(OBJECT, "1"))))
        .isInstanceOf(AssignedVersion.class);
    assertThat(outcome(replica.assign(Writes.put(FIELD, "8"))))
        .isEqualTo(new NextVersion.WrongKind(OBJECT));
  }

  @Test
  void aNumberThatAFieldHidesIsNotAddedTo() {
    get(replica.store(OBJECT, OLDER));
    get(replica.store(FIELD, NEWER));
    assertThat(outcome(replica.assign(Writes.addition(OBJECT, "1"))))
        .isEqualTo(new NextVersion.WrongKind(FIELD));
  }

  private static NextVersion outcome(NewVersion version) {
    return ((WaitingWrite.Assigned) get(version.assigned())).outcome();
  }
}
