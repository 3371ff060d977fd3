package aitta.core.strong;

import static org.assertj.core.api.Assertions.assertThat;

import aitta.core.model.Key;
import aitta.core.strong.request.Cleaner;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests that a batch of deletions is bounded by the size of the values that it reads. */
class LargeDeletionsTest {
  private static final int VALUES = 20;
  private static final byte[] VALUE = new byte[1 << 20];

  private final DecidedRows rows = new DecidedRows();

  private void setValues(long expiresAtMillis) {
    for (int i = 0; i < VALUES; i++) {
      Key key = Key.of("db", "k" + i);
      rows.run(objects -> objects.setValue(key, VALUE, expiresAtMillis));
    }
  }

  private int batchesOf(Function<ObjectStore, Boolean> batch) {
    int batches = 1;
    while (rows.decide(batch)) {
      batches++;
    }
    long left = rows.decide(objects -> objects.bucket("db").size().keys());
    assertThat(left).isZero();
    return batches;
  }

  @Test
  void flushTakesSeveralBatches() {
    setValues(ObjectStore.NEVER);
    assertThat(batchesOf(objects -> objects.bucket("db").delete(new byte[0], 10_000))).isEqualTo(3);
  }

  @Test
  void expiryTakesSeveralBatches() {
    setValues(rows.millis + 1000);
    rows.passTo(rows.millis + 2000);
    assertThat(batchesOf(objects -> new Cleaner(objects).expire(1000))).isEqualTo(3);
  }

  @Test
  void removingTheElementsOfADeletedListTakesSeveralBatches() {
    Key list = Key.of("db", "list");
    for (int i = 0; i < VALUES; i++) {
      rows.run(objects -> objects.list(list).addLast(VALUE));
    }
    rows.run(objects -> objects.delete(list));
    assertThat(batchesOf(objects -> new Cleaner(objects).clear(1000))).isEqualTo(3);
  }
}
