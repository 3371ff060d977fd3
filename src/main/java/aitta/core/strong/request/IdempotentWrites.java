package aitta.core.strong.request;

import aitta.core.codec.Input;
import aitta.core.codec.Output;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.StoredValue;
import aitta.core.strong.Versions;
import aitta.core.strong.row.Layout;
import aitta.core.version.ClientContext;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import org.jspecify.annotations.Nullable;

/**
 * Stores the responses to writes that carry a request id, so that a retry returns the original
 * response. Only successful writes are stored. A rejected write is evaluated again.
 */
record IdempotentWrites(ObjectRequestExecutor executor) {
  /** Minimum time for which a response is retained. */
  static final long KEPT_MILLIS = 600_000;

  private static final byte[] NOTHING = new byte[0];

  /**
   * Returns the stored response to an earlier write with the same request id and key, or null if
   * there is none.
   */
  Outcome.@Nullable WriteDone find(Request.Write write) {
    byte[] row = executor.objects().rows().get(Layout.request(write.id(), write.key()));
    if (row == null) {
      return null;
    }
    Input in = new Input(row);
    long expires = in.getVarint();
    return done(write, StoredValue.readFrom(in), expires);
  }

  private Outcome.WriteDone done(Request.Write write, StoredValue kept, long expires) {
    Request.Content content = write.content();
    if (content == null || content.isPresent()) {
      Siblings without = Versions.contextOnly(kept.dot());
      return executor.done(
          without, kept.dot(), content == null ? ClientContext.NOTHING : without.seen());
    }
    StoredValue value =
        write.isIncrement()
            ? kept
            : new StoredValue( // The value was not stored, because the retry contains it.
                content.value(),
                content.contentType(),
                content.contentEncoding(),
                kept.change(),
                kept.dot(),
                kept.millis());
    Siblings siblings = Versions.of(value, expires);
    return executor.done(siblings, kept.dot(), siblings.seen());
  }

  void remember(Request.Write write, Outcome.WriteDone done) {
    Version version = done.siblings().find(done.dot());
    Version sum = write.isIncrement() ? version : null;
    ObjectStore objects = executor.objects();
    StoredValue kept =
        new StoredValue(
            sum != null ? sum.value() : NOTHING,
            sum != null ? sum.contentType() : Version.DEFAULT_TYPE,
            "",
            done.dot().counter(),
            done.dot(),
            objects.time().wallMillis());
    Output out = new Output(80).putVarint(version == null ? 0 : version.expiresAtMillis());
    kept.writeTo(out);
    byte[] row = Layout.request(write.id(), write.key());
    objects.rows().put(row, out.toBytes());
    objects.rows().put(Layout.expiryRow(objects.millis() + KEPT_MILLIS, row), NOTHING);
  }
}
