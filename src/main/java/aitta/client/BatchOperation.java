package aitta.client;

import aitta.core.model.Key;
import java.math.BigDecimal;

/** One operation in a batch; see {@link AittaClient#batch} and {@link AittaClient#atomically}. */
public sealed interface BatchOperation {
  Key key();

  /**
   * Returns the write options of this operation. A read has none and returns {@link
   * WriteOptions#DEFAULT}.
   */
  default WriteOptions options() {
    return WriteOptions.DEFAULT;
  }

  /** Reads a key. */
  record Get(Key key) implements BatchOperation {}

  /**
   * Writes a value.
   *
   * @param options only the context or condition, the time to live and the idempotency key apply;
   *     the other settings come from {@link BatchOptions}
   */
  record Put(Key key, Value value, WriteOptions options) implements BatchOperation {}

  /**
   * Deletes a key.
   *
   * @param options only the context or condition and the idempotency key apply; the other settings
   *     come from {@link BatchOptions}
   */
  record Delete(Key key, WriteOptions options) implements BatchOperation {}

  /**
   * Increments a counter in a strong bucket. The result is the new value.
   *
   * @param options only the time to live and the idempotency key apply; the other settings come
   *     from {@link BatchOptions}
   */
  record Add(Key key, BigDecimal number, WriteOptions options) implements BatchOperation {}

  static BatchOperation get(Key key) {
    return new Get(key);
  }

  static BatchOperation put(Key key, Value value) {
    return new Put(key, value, WriteOptions.DEFAULT);
  }

  static BatchOperation delete(Key key) {
    return new Delete(key, WriteOptions.DEFAULT);
  }

  static BatchOperation add(Key key, long number) {
    return new Add(key, BigDecimal.valueOf(number), WriteOptions.DEFAULT);
  }
}
