package aitta.core.strong;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Key;
import aitta.core.strong.request.Cleaner;
import aitta.core.strong.row.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests stored lists, mainly by comparing them with an {@link ArrayList}. */
class StoredListTest {
  private static final Key JOBS = Key.of("b", "jobs");
  private static final Key OTHER = Key.of("b", "other");

  private final DecidedRows decided = new DecidedRows();
  private final List<String> model = new ArrayList<>();
  private Random random;
  private int added;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void matchesAnArrayListUnderRandomOperations(long seed) {
    random = new Random(seed);
    for (int entry = 0; entry < 800; entry++) {
      decided.run(store -> {
        for (int i = random.nextInt(5); i >= 0; i--) {
          change(store);
        }
        compare(store);
      });
    }
    decided.run(store -> {
      store.delete(JOBS);
      new Cleaner(store).clear(1_000_000);
    });
    assertThat(decided.ofObjects()).isEmpty();
  }

  private void change(ObjectStore store) {
    StoredList list = store.list(JOBS);
    byte[] next = bytes("e" + added++);
    int count = model.size();
    int index = count == 0 ? 0 : random.nextInt(count);
    switch (random.nextInt(14)) {
      case 0, 1, 2 -> {
        list.addFirst(next);
        model.add(0, text(next));
      }
      case 3, 4, 5 -> {
        list.addLast(next);
        model.add(text(next));
      }
      case 6 -> assertThat(text(list.removeFirst())).isEqualTo(count == 0 ? null : model.remove(0));
      case 7 ->
          assertThat(text(list.removeLast()))
              .isEqualTo(count == 0 ? null : model.remove(count - 1));
      case 8 -> {
        int at = random.nextInt(count + 1);
        list.insert(at, next);
        model.add(at, text(next));
      }
      case 9 -> {
        if (count > 0) {
          list.set(index, next);
          model.set(index, text(next));
        }
      }
      case 10 -> {
        TreeSet<Long> indexes = new TreeSet<>();
        for (int i = random.nextInt(4); i > 0 && count > 0; i--) {
          indexes.add((long) random.nextInt(count));
        }
        list.remove(indexes);
        indexes.descendingSet().forEach(one -> model.remove(one.intValue()));
      }
      case 11 -> {
        int to = count - random.nextInt(count / 2 + 1);
        list.trim(index, to);
        model.subList(Math.max(index, to), count).clear();
        model.subList(0, Math.min(index, model.size())).clear();
        if (index >= to) {
          model.clear();
        }
      }
      case 12 -> {
        assertThat(store.copy(JOBS, OTHER)).isEqualTo(count > 0);
        store.delete(JOBS);
        assertThat(store.rename(OTHER, JOBS)).isEqualTo(count > 0);
      }
      default -> new Cleaner(store).clear(random.nextInt(9));
    }
  }

  private void compare(ObjectStore store) {
    StoredList list = store.list(JOBS);
    List<String> shown = new ArrayList<>();
    for (long i = 0; i < list.count(); i++) {
      shown.add(text(list.get(i)));
    }
    assertThat(shown).containsExactlyElementsOf(model);
    assertThat(list.get(-1)).isNull();
    assertThat(list.get(model.size())).isNull();
    long bytes = model.stream().mapToLong(String::length).sum();
    assertThat(store.bucket("b").size())
        .isEqualTo(new BucketSize(model.isEmpty() ? 0 : 1, bytes, 0, model.size()));
  }

  @Test
  void pushAndPopOnALongListChangeOnlyAFewRows() {
    decided.run(store -> {
      for (int i = 0; i < 50_000; i++) {
        store.list(JOBS).addLast(bytes("" + i));
      }
    });
    Transaction entry = new Transaction(decided, ++decided.entry, decided.millis);
    StoredList list = new ObjectStore(entry).list(JOBS);
    list.addFirst(bytes("first"));
    list.removeLast();
    assertThat(entry.effects().rows())
        // The rows are the object, two change index rows, the bucket size and two elements.
        .hasSize(6);
  }

  @Test
  void accessWithTheWrongTypeThrows() {
    decided.run(store -> {
      store.list(JOBS).addLast(bytes("a"));
      assertThatThrownBy(() -> store.value(JOBS)).isInstanceOf(WrongTypeException.class);
      assertThatThrownBy(() -> store.sortedSet(JOBS)).isInstanceOf(WrongTypeException.class);
      store.setValue(OTHER, bytes("a"), ObjectStore.NEVER);
      assertThatThrownBy(() -> store.list(OTHER)).isInstanceOf(WrongTypeException.class);
    });
  }

  @Test
  void elementsCanBeRestoredInAnyOrder() {
    decided.run(store -> {
      for (String element : List.of("a", "b", "c", "d")) {
        store.list(OTHER).addFirst(bytes(element));
      }
      store.expireAt(OTHER, store.millis() + 1000);
    });
    List<Key> keys = new ArrayList<>();
    List<byte[]> values = new ArrayList<>();
    SavedObjects.visit(
        decided,
        decided.millis,
        (key, version) -> {
          keys.add(key);
          values.add(version.versions().get(0).value());
          assertThat(version.versions().get(0).expiresAtMillis()).isPositive();
        });
    decided.run(store -> {
      for (int i : new int[] {2, 0, 3, 1, 3}) {
        store.list(JOBS).restore(keys.get(i).part(), values.get(i));
      }
      for (String element : List.of("d", "c", "b", "a")) {
        assertThat(text(store.list(JOBS).removeFirst())).isEqualTo(element);
      }
      assertThat(store.find(JOBS)).isNull();
    });
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String text(byte[] bytes) {
    return bytes == null ? null : new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
