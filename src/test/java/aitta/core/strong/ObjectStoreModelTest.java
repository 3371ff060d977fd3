package aitta.core.strong;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import aitta.core.model.Key;
import aitta.core.strong.request.Cleaner;
import aitta.core.strong.row.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Applies random operations to an {@link ObjectStore} and to a simple model, and compares their
 * visible state.
 */
class ObjectStoreModelTest {
  private static final List<String> NAMES = List.of("a", "a\0", "aa", "b", "\u00ff");
  private static final double[] SCORES = {
    -0.0, 0, 1, -1, 2.5, 1e300, Double.POSITIVE_INFINITY, Double.NEGATIVE_INFINITY
  };

  /** An object in the model. A plain value is represented as one field with an empty name. */
  private record Model(ObjectType kind, TreeMap<String, String> fields, long expires) {
    Model copy() {
      return new Model(kind, new TreeMap<>(fields), expires);
    }
  }

  private final DecidedRows decided = new DecidedRows();
  private final DecidedRows follower = new DecidedRows();
  private TreeMap<String, Model> model = new TreeMap<>();
  private Random random;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  void matchesTheModelUnderRandomOperations(long seed) {
    random = new Random(seed);
    for (int entry = 1; entry <= 1500; entry++) {
      decided.millis += random.nextInt(4);
      Transaction transaction = new Transaction(decided, entry, decided.millis);
      ObjectStore store = new ObjectStore(transaction);
      for (int i = random.nextInt(6); i >= 0; i--) {
        act(store);
      }
      if (random.nextInt(4) == 0) {
        compare(store);
      }
      decided.apply(transaction.effects());
      follower.apply(transaction.effects());
    }
    decided.assertSameAs(follower);
    decided.entry = 1500;
    decided.run(this::compare);
    decided.millis += 100;
    decided.run(store -> {
      store.bucket("b").delete(new byte[0], 100);
      Cleaner cleaner = new Cleaner(store);
      assertThat(cleaner.clear(1_000_000)).isFalse();
      assertThat(cleaner.forget(new ChangeIndex.Keep(0, 0), 1_000_000)).isFalse();
    });
    assertThat(decided.rows).hasSize(1); // Only the row that validates change feed cursors remains.
  }

  private void act(ObjectStore store) {
    if (random.nextInt(8) > 0) {
      change(store);
      return;
    }
    TreeMap<String, Model> before = new TreeMap<>();
    model.forEach((name, object) -> before.put(name, object.copy()));
    boolean fails = random.nextBoolean();
    Runnable work =
        () ->
            store.atomically(() -> {
              for (int i = random.nextInt(5); i >= 0; i--) {
                act(store);
              }
              if (fails) {
                throw new IllegalStateException("on purpose");
              }
              return null;
            });
    if (fails) {
      assertThatThrownBy(work::run).hasMessage("on purpose");
      model = before;
    } else {
      work.run();
    }
  }

  private void change(ObjectStore store) {
    String name = NAMES.get(random.nextInt(NAMES.size()));
    String other = NAMES.get(random.nextInt(NAMES.size()));
    Model now = live(name);
    long expires = random.nextInt(3) > 0 ? 0 : decided.millis + random.nextInt(20) - 2;
    switch (random.nextInt(10)) {
      case 0 -> {
        String value = "v".repeat(random.nextInt(5));
        store.setValue(key(name), bytes(value), expires);
        model.put(name, new Model(ObjectType.VALUE, new TreeMap<>(Map.of("", value)), expires));
      }
      case 1 -> {
        assertThat(store.delete(key(name))).isEqualTo(now != null);
        model.remove(name);
      }
      case 2 -> {
        assertThat(store.expireAt(key(name), expires)).isEqualTo(now != null);
        model.computeIfPresent(name, (key, old) -> new Model(old.kind(), old.fields(), expires));
      }
      case 3 -> {
        assertThat(store.rename(key(name), key(other))).isEqualTo(now != null);
        if (now != null) {
          model.remove(name);
          model.put(other, now);
        }
      }
      case 4 -> {
        assertThat(store.copy(key(name), key(other))).isEqualTo(now != null);
        if (now != null) {
          model.put(other, now.copy());
        }
      }
      case 5 -> new Cleaner(store).clear(random.nextInt(5));
      case 6 -> new Cleaner(store).expire(random.nextInt(3));
      default -> changeField(store, name, now);
    }
  }

  private void changeField(ObjectStore store, String name, Model now) {
    ObjectType kind = ObjectType.values()[1 + random.nextInt(3)];
    if (now != null && now.kind() != kind) {
      assertThatThrownBy(() -> store.fields(key(name), kind))
          .isInstanceOfSatisfying(
              WrongTypeException.class,
              e -> assertThat(e).hasMessageEndingWith(now.kind().apiName()));
      return;
    }
    Fields fields = store.fields(key(name), kind);
    String field = NAMES.get(random.nextInt(NAMES.size()));
    Model object = now != null ? now : new Model(kind, new TreeMap<>(), 0);
    if (random.nextInt(3) == 0) {
      assertThat(fields.remove(bytes(field))).isEqualTo(object.fields().remove(field) != null);
    } else if (fields instanceof StoredSortedSet sortedSet) {
      double score = SCORES[random.nextInt(SCORES.length)];
      boolean isNew = object.fields().put(field, Double.toString(score)) == null;
      assertThat(sortedSet.put(bytes(field), score)).isEqualTo(isNew);
    } else {
      String value = kind == ObjectType.SET ? "" : "w".repeat(random.nextInt(5));
      boolean isNew = object.fields().put(field, value) == null;
      assertThat(fields.put(bytes(field), bytes(value))).isEqualTo(isNew);
    }
    if (object.fields().isEmpty()) {
      model.remove(name);
    } else {
      model.put(name, object);
    }
  }

  private Model live(String name) {
    model.values().removeIf(object -> object.expires() != 0 && object.expires() <= decided.millis);
    return model.get(name);
  }

  private void compare(ObjectStore store) {
    live("");
    List<String> names = new ArrayList<>();
    long bytes = 0;
    for (StoredObject object : store.bucket("b").objects()) {
      String name = text(object.key().name());
      Model expected = model.get(name);
      names.add(name);
      bytes += object.bytes();
      assertThat(object.kind()).isEqualTo(expected.kind());
      assertThat(object.expiresAtMillis()).isEqualTo(expected.expires());
      if (object.kind() == ObjectType.VALUE) {
        assertThat(text(store.value(object.key()))).isEqualTo(expected.fields().get(""));
      } else {
        compareFields(store.fields(object.key(), object.kind()), expected);
      }
    }
    assertThat(names).containsExactlyElementsOf(model.keySet());
    long expiring = model.values().stream().filter(object -> object.expires() != 0).count();
    long members =
        model.values().stream()
            .filter(object -> object.kind() != ObjectType.VALUE)
            .mapToLong(object -> object.fields().size())
            .sum();
    assertThat(store.bucket("b").size())
        .isEqualTo(new BucketSize(names.size(), bytes, expiring, members));
  }

  private void compareFields(Fields fields, Model expected) {
    assertThat(fields.count()).isEqualTo(expected.fields().size());
    List<String> shown = new ArrayList<>();
    fields.all().forEach(field -> shown.add(text(field.name())));
    assertThat(shown).containsExactlyElementsOf(expected.fields().keySet());
    assertThat(shown).contains(text(fields.randomField(random).name()));
    if (fields instanceof StoredSortedSet sortedSet) {
      List<String> byScore = new ArrayList<>();
      sortedSet.byScore(false).forEach(member -> byScore.add(text(member.name())));
      Comparator<String> order =
          Comparator.comparing(member -> Double.parseDouble(expected.fields().get(member)) + 0.0);
      assertThat(byScore)
          .containsExactlyElementsOf(expected.fields().keySet().stream().sorted(order).toList());
      for (String member : byScore) {
        assertThat(sortedSet.score(bytes(member)))
            .isEqualTo(Double.valueOf(expected.fields().get(member)));
        assertThat(sortedSet.rank(bytes(member))).isEqualTo(byScore.indexOf(member));
      }
    } else {
      fields
          .all()
          .forEach(field ->
              assertThat(text(field.value().bytes()))
                  .isEqualTo(expected.fields().get(text(field.name()))));
    }
  }

  private static Key key(String name) {
    return new Key("b", bytes(name));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.ISO_8859_1);
  }
}
