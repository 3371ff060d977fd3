package aitta.core.strong;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Key;
import aitta.core.strong.request.Cleaner;
import aitta.core.strong.row.EntryFullException;
import aitta.core.strong.row.Notice;
import aitta.core.strong.row.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ObjectStoreTest {
  private static final long GRACE = 86_400_000;
  private static final Key KEY = Key.of("b", "k");
  private static final Key OTHER = Key.of("b", "other");

  private final DecidedRows decided = new DecidedRows();

  @Test
  void operationsSeeEarlierWritesInTheSameRaftLogEntry() {
    decided.run(objects -> {
      objects.setValue(KEY, bytes("1"), ObjectStore.NEVER);
      objects.changeValue(KEY, bytes(text(objects.value(KEY)) + "2"));
      objects.fields(OTHER, ObjectType.MAP).put(bytes("field"), objects.value(KEY));
    });
    decided.run(objects ->
        assertThat(objects.fields(OTHER, ObjectType.MAP).get(bytes("field")))
            .isEqualTo(bytes("12")));
  }

  @Test
  void changeNumberOfAnObjectIncreasesWhenALaterRaftEntryModifiesIt() {
    decided.run(objects -> objects.setValue(KEY, bytes("1"), ObjectStore.NEVER));
    long first = decided.decide(objects -> objects.find(KEY).change());
    decided.run(objects -> objects.expireAt(KEY, decided.millis + 1));
    assertThat(decided.<Long>decide(objects -> objects.find(KEY).change())).isGreaterThan(first);
  }

  @Test
  void fieldsOfADeletedObjectAreCleanedUpIncrementally() {
    decided.run(objects -> {
      for (int i = 0; i < 1000; i++) {
        objects.fields(KEY, ObjectType.MAP).put(bytes("f" + i), bytes("value"));
      }
    });
    Transaction entry = new Transaction(decided, ++decided.entry, decided.millis);
    new ObjectStore(entry).delete(KEY);
    assertThat(entry.effects().rows()).hasSizeLessThan(9);
    decided.apply(entry.effects());

    decided.run(objects -> objects.fields(KEY, ObjectType.MAP).put(bytes("new"), bytes("value")));
    int steps = 1;
    while (decided.decide(objects -> new Cleaner(objects).clear(300))) {
      steps++;
    }
    assertThat(steps).isEqualTo(4);
    decided.run(objects -> assertThat(objects.fields(KEY, ObjectType.MAP).all()).hasSize(1));
    // The rows are the object, its field and the bucket size.
    assertThat(decided.ofObjects()).hasSize(3);
  }

  @Test
  void removingTheLastFieldDeletesTheObject() {
    decided.run(objects -> objects.fields(KEY, ObjectType.SET).add(bytes("member")));
    decided.run(objects -> objects.fields(KEY, ObjectType.SET).remove(bytes("member")));
    assertThat(decided.ofObjects()).isEmpty(); // No row is left for the background cleanup either.
  }

  @Test
  void rollbackDiscardsPublishedMessagesButKeepsKeyExpiryNotifications() {
    decided.run(objects -> objects.setValue(KEY, bytes("1"), decided.millis + 10));
    decided.millis += 10;
    Notice message = new Notice.Published("b", false, bytes("channel"), bytes("message"));
    decided.run(objects -> {
      assertThatThrownBy(() ->
              objects.atomically(() -> {
                objects.addNotice(message);
                return objects.find(KEY).change();
              }))
          .isInstanceOf(NullPointerException.class);
      assertThat(objects.takeNotices()).containsExactly(Notice.Changed.expired(KEY));
      objects.addNotice(message);
      assertThat(objects.takeNotices()).containsExactly(message);
      assertThat(objects.takeNotices()).isEmpty();
    });
  }

  @Test
  void expiredObjectIsDeletedEvenByARequestThatFails() {
    decided.run(objects -> objects.setValue(KEY, bytes("1"), decided.millis + 10));
    decided.run(objects ->
        assertThat(new Cleaner(objects).nextCleanupMillis(new ChangeIndex.Keep(0, GRACE)))
            .isEqualTo(decided.millis + 10));
    decided.millis += 10;
    decided.run(objects ->
        assertThatThrownBy(() ->
                objects.atomically(() -> {
                  objects.setValue(OTHER, bytes("1"), ObjectStore.NEVER);
                  assertThat(objects.find(KEY)).isNull();
                  throw new IllegalStateException("no such key");
                }))
            .hasMessage("no such key"));
    assertThat(decided.ofObjects()).isEmpty();
  }

  @Test
  void writeIsRolledBackIfItExceedsTheRaftEntrySizeLimit() {
    Transaction entry = new Transaction(decided, 1, decided.millis);
    ObjectStore objects = new ObjectStore(entry);
    objects.setValue(KEY, new byte[9 << 20], ObjectStore.NEVER);
    long before = entry.bytes();
    assertThatThrownBy(() ->
            objects.atomically(() -> {
              objects.delete(OTHER);
              objects.setValue(OTHER, new byte[11 << 20], ObjectStore.NEVER);
              return null;
            }))
        .isInstanceOf(EntryFullException.class);
    assertThat(entry.bytes()).isEqualTo(before);
    assertThat(objects.find(OTHER)).isNull();
    objects.setValue(KEY, new byte[1], ObjectStore.NEVER);
    assertThat(entry.bytes()).isLessThan(200);
  }

  @Test
  void poppingFromBothEndsOfASortedSetDoesNotRescanDeletedMembers() {
    int members = 2000;
    decided.run(objects -> {
      for (int i = 0; i < members; i++) {
        objects.sortedSet(KEY).put(bytes("m" + i), i);
      }
    });
    decided.sought = 0;
    decided.run(objects -> {
      for (int i = 0; i < members; i++) {
        StoredSortedSet sortedSet = objects.sortedSet(KEY);
        Fields.Field end = sortedSet.byScore(i % 2 == 0).iterator().next();
        assertThat(sortedSet.remove(end.name())).isTrue();
      }
    });
    assertThat(decided.sought).isLessThan(20 * members);
  }

  @Tag("extended")
  @Test
  void randomSelectionOfSetMembersAndKeysIsRoughlyUniform() {
    Random random = new Random(5);
    decided.run(objects -> {
      for (int i = 0; i < 1000; i++) {
        String name = String.format("user:%03d", i);
        objects.fields(KEY, ObjectType.SET).add(bytes(name));
        objects.setValue(Key.of("c", name), bytes("1"), ObjectStore.NEVER);
      }
    });
    Map<String, Integer> members = new HashMap<>();
    Map<String, Integer> keys = new HashMap<>();
    decided.run(objects -> {
      for (int i = 0; i < 50_000; i++) {
        Fields.Field member = objects.fields(KEY, ObjectType.SET).randomField(random);
        members.merge(text(member.name()), 1, Integer::sum);
        keys.merge(text(objects.bucket("c").randomObject(random).key().name()), 1, Integer::sum);
      }
    });
    assertThat(members).hasSize(1000);
    assertThat(members.values()).allMatch(times -> times > 15 && times < 100);
    assertThat(keys).hasSize(1000);
  }

  @Test
  void randomSelectionDoesNotFavorASetMemberWhoseNameSortsFarFromTheOthers() {
    Random random = new Random(5);
    decided.run(objects -> {
      Fields members = objects.fields(KEY, ObjectType.SET);
      members.add(bytes("alice"));
      IntStream.range(0, 1000).forEach(i -> members.add(bytes("user:" + i)));
      assertThat(IntStream.range(0, 2000).mapToObj(i -> text(members.randomField(random).name())))
          .filteredOn("alice"::equals)
          .hasSizeLessThan(20);
    });
  }

  @Test
  void bulkDeleteOfLongKeysIsSplitAcrossSeveralRaftEntries() {
    for (int entry = 0; entry < 5; entry++) {
      String prefix = entry + "x".repeat(1_000);
      decided.run(objects ->
          IntStream.range(0, 1000)
              .forEach(
                  i -> objects.setValue(Key.of("c", prefix + i), bytes("1"), ObjectStore.NEVER)));
    }
    while (decided.<Boolean>decide(objects -> objects.bucket("c").delete(new byte[0], 10_000))) {
      assertThat(decided.entry).isLessThan(10);
    }
    assertThat(decided.<Long>decide(objects -> objects.bucket("c").size().keys())).isZero();
    decided.run(objects -> {
      objects.setValue(KEY, new byte[Transaction.MAX_BYTES - 10_000], ObjectStore.NEVER);
      assertThat(new Cleaner(objects).forget(new ChangeIndex.Keep(0, 0), 1000))
          .as("cleanup continues in a later log entry")
          .isTrue();
    });
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.US_ASCII);
  }
}
