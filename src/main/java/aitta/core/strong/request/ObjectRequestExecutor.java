package aitta.core.strong.request;

import aitta.core.model.Invariant;
import aitta.core.model.Key;
import aitta.core.model.PartKind;
import aitta.core.request.FieldOrder;
import aitta.core.request.FieldRange;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.DecimalText;
import aitta.core.strong.ObjectStore;
import aitta.core.strong.ObjectType;
import aitta.core.strong.StoredObject;
import aitta.core.strong.StoredValue;
import aitta.core.strong.Versions;
import aitta.core.version.ClientContext;
import aitta.core.version.ClientView;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Executes the requests of the HTTP API on a strong bucket. Each request sees the effects of all
 * earlier ones. A key has at most one version, whose dot appears in contexts and ETags.
 *
 * @param n the number of owners of the range. Outcomes report that a majority of them responded
 */
public record ObjectRequestExecutor(ObjectStore objects, int n) {
  /** Maximum total size of the values that one batch may read, unless one value is larger. */
  static final long MAX_READ_BYTES = 12L << 20;

  /** An upper bound on the memory of the outcome of a write, apart from its value. */
  private static final int WRITE_OUTCOME_BYTES = 1 << 10;

  /** The page of fields that is returned when a batch reads a collection. */
  private static final FieldRange FIRST_PAGE =
      new FieldRange(FieldOrder.NAME, new byte[0], new byte[0], 1_000);

  /** Rolls back a batch because one of its requests was rejected. */
  private static final class RefusedException extends RuntimeException {

    private final transient Outcome.BatchRefused outcome;

    RefusedException(int index, Outcome outcome) {
      super(null, null, false, false);
      this.outcome = new Outcome.BatchRefused(index, outcome);
    }
  }

  private Outcome runAll(Request.Batch several) {
    try {
      return objects.atomically(() -> {
        List<Outcome> outcomes = new ArrayList<>(several.requests().size());
        long bytes = 0;
        long maxBytes = MAX_READ_BYTES;
        for (Request request : several.requests()) {
          long mark = objects.meter().mark();
          Outcome outcome = request instanceof Request.Read read ? readWhole(read) : run(request);
          bytes += bytesOf(outcome);
          maxBytes = Math.max(maxBytes, bytesOf(outcome));
          if (!request.isRead() && !(outcome instanceof Outcome.WriteDone)) {
            throw new RefusedException(outcomes.size(), outcome);
          }
          if (bytes > maxBytes) {
            throw new RefusedException(outcomes.size(), new Outcome.TooLarge(maxBytes));
          }
          if (outcome instanceof Outcome.WriteDone done) { // The replaced value is garbage now.
            objects.meter().discardSince(mark + WRITE_OUTCOME_BYTES + done.siblings().valueBytes());
          }
          outcomes.add(outcome);
        }
        return new Outcome.BatchDone(outcomes);
      });
    } catch (RefusedException e) {
      return e.outcome;
    }
  }

  /** Reads a plain value, or the first page of fields if the object is a collection. */
  private Outcome readWhole(Request.Read read) {
    Outcome outcome = run(read);
    return outcome instanceof Outcome.ReadDone done && done.hasFields()
        ? run(new Request.ReadFields(read.key(), FIRST_PAGE, read.timeout()))
        : outcome;
  }

  private static long bytesOf(Outcome outcome) {
    if (outcome instanceof Outcome.ReadDone read) {
      return read.siblings().valueBytes();
    }
    return outcome instanceof Outcome.FieldsRead read
        ? read.page().fields().stream().mapToLong(field -> field.siblings().valueBytes()).sum()
        : 0;
  }

  /**
   * Executes a request. If a write with the same request id succeeded within the last {@link
   * IdempotentWrites#KEPT_MILLIS}, the original response is returned and nothing is written.
   */
  public Outcome run(Request request) {
    if (request instanceof Request.Batch several) {
      return runAll(several);
    }
    return objects.atomically(() -> {
      if (request instanceof Request.Read read) {
        return read(read.key());
      }
      if (request instanceof Request.ReadFields read) {
        StoredObject object = objects.find(read.key());
        return new Outcome.FieldsRead(
            FieldPages.read(objects, read.key(), read.range()),
            majority(),
            n,
            object == null
                ? ClientContext.NOTHING
                : Versions.contextOnly(object.value().dot()).seen());
      }
      if (!(request instanceof Request.Write write)) {
        throw Invariant.unexpectedType(Request.class, request);
      }
      if (write.id().isEmpty()) {
        return write(write);
      }
      IdempotentWrites responses = new IdempotentWrites(this);
      Outcome.WriteDone first = responses.find(write);
      if (first != null) {
        return first;
      }
      Outcome outcome = write(write);
      if (outcome instanceof Outcome.WriteDone done) {
        responses.remember(write, done);
      }
      return outcome;
    });
  }

  private int majority() {
    return n / 2 + 1;
  }

  private Outcome read(Key key) {
    StoredObject object = objects.find(key.object());
    boolean hasFields = !key.isPart() && object != null && object.kind() != ObjectType.VALUE;
    Siblings shown =
        hasFields
            ? Versions.contextOnly(Objects.requireNonNull(object).value().dot())
            : present(key, object);
    return new Outcome.ReadDone(shown, majority(), n, hasFields);
  }

  /**
   * Returns the current version of a key or field, against which preconditions are checked. A
   * collection appears as a version with an empty value.
   */
  private Siblings present(Key key, @Nullable StoredObject object) {
    if (object == null) {
      return Siblings.EMPTY;
    }
    if (!key.isPart()) {
      StoredValue shown =
          object.kind() == ObjectType.VALUE ? object.value() : object.value().withoutContent();
      return Versions.of(key, shown, object, objects.time());
    }
    StoredValue field =
        object.kind().fieldKind() == key.kind()
            ? objects.parts(object.key(), object.kind()).find(key.part())
            : null;
    return field == null ? Siblings.EMPTY : Versions.of(key, field, object, objects.time());
  }

  private Outcome write(Request.Write write) {
    Key key = write.key();
    StoredObject object = objects.find(key.object());
    boolean fits = !key.isPart() || object == null || object.kind().fieldKind() == key.kind();
    if (!fits && write.content() != null) {
      return wrongKind(Objects.requireNonNull(object));
    }
    if (fits
        && key.kind() == PartKind.LIST
        && objects.list(key.object()).isTooShortFor(key.part())) {
      return new Outcome.WrongKind("a list that is much shorter");
    }
    Siblings present = present(key, object);
    ClientView view = ClientView.of(present, true, 0); // The store has removed what has expired.
    if (write.precondition() != null && !write.precondition().holds(view)
        || !contextMatches(write, present)) {
      return new Outcome.PreconditionFailed(present);
    }
    Request.Content content = write.content() == null ? null : inLogTime(write.content());
    if (write.isIncrement()) {
      content = sum(key, Objects.requireNonNull(content), object, view);
      if (content == null) {
        return key.isPart() || Objects.requireNonNull(object).kind() == ObjectType.VALUE
            ? new Outcome.WrongKind("no number")
            : wrongKind(object);
      }
    }
    boolean hasHistory = hasOtherHistory(write, object, present);
    if (fits) {
      put(key, content, object);
      WriteNotices.add(objects, key, content, object);
    }
    if (write.supersedes() instanceof Request.Supersedes.Restored saved && !hasHistory) {
      objects.restoreVersion(key, saved.dot(), saved.millis());
    }
    if (content == null) {
      Dot dot = objects.rows().lastDot();
      return done(Versions.contextOnly(dot), dot, ClientContext.NOTHING);
    }
    Siblings after = present(key, objects.find(key.object()));
    Dot dot = after.isEmpty() ? objects.rows().lastDot() : after.versions().get(0).dot();
    return done(after, dot, after.seen());
  }

  /**
   * Converts the expiry to log time. A TTL starts now. If it started at the time of a coordinator
   * with a slow clock, a lock could expire before it is acquired.
   */
  private Request.Content inLogTime(Request.Content content) {
    return content.expiringAt(
        content.ttlMillis() == 0
            ? objects.time().toLog(content.expiresAtMillis())
            : objects.millis() + content.ttlMillis());
  }

  /**
   * Returns whether a write from a backup replaces a different version or a recent delete. If so,
   * the write gets a new dot and timestamp instead of those from the backup, so that the key's
   * modification time does not move backwards.
   */
  private boolean hasOtherHistory(
      Request.Write write, @Nullable StoredObject object, Siblings present) {
    if (!(write.supersedes() instanceof Request.Supersedes.Restored saved)) {
      return false;
    }
    if (object == null) {
      return objects.lastChange(write.key().object()) != 0;
    }
    // An existing list element does not count, because it may be a placeholder that an out-of-order
    // restore has created.
    return write.key().kind() != PartKind.LIST && !present.isEmpty() && !present.has(saved.dot());
  }

  private static Outcome wrongKind(StoredObject object) {
    return new Outcome.WrongKind("a " + object.kind().apiName());
  }

  Outcome.WriteDone done(Siblings shown, Dot dot, ClientContext seen) {
    return new Outcome.WriteDone(shown, dot, seen, majority(), n);
  }

  private void put(Key key, Request.@Nullable Content content, @Nullable StoredObject object) {
    if (content == null && key.isPart()) {
      objects.fields(key.object(), ObjectType.of(key.partKind())).remove(key.part());
    } else if (content == null) {
      objects.delete(key);
    } else if (content.isPresent()) {
      objects.expireAt(key.object(), content.expiresAtMillis());
    } else if (key.isPart()) {
      putField(key, content);
      long expires = object == null ? ObjectStore.NEVER : object.expiresAtMillis();
      if (content.expiresAtMillis() > expires) { // All fields of an object share one expiry time.
        objects.expireAt(key.object(), content.expiresAtMillis());
      }
    } else {
      objects.setValue(
          key,
          content.value(),
          content.contentType(),
          content.contentEncoding(),
          content.expiresAtMillis());
    }
  }

  private void putField(Key key, Request.Content content) {
    if (key.kind() == PartKind.LIST) {
      objects.list(key.object()).restore(key.part(), content.value());
    } else if (key.kind() == PartKind.STREAM) {
      objects.stream(key.object()).restore(key.part(), content.value());
    } else {
      objects
          .fields(key.object(), ObjectType.of(key.partKind()))
          .put(key.part(), content.value(), content.contentType(), content.contentEncoding());
    }
  }

  /**
   * Returns whether the write's causal context matches the current version. A write that requires
   * no context always matches.
   */
  private static boolean contextMatches(Request.Write write, Siblings present) {
    if (write.supersedes() == Request.Supersedes.Nothing.INSTANCE) {
      return present.isEmpty();
    }
    if (write.supersedes() instanceof Request.Supersedes.Exactly exactly) {
      Context seen = exactly.seen().context();
      // If the version that the client saw was deleted, a put would resurrect it, but another
      // delete is harmless.
      if (present.isEmpty()) {
        return seen.isEmpty() || write.content() == null;
      }
      // The counter must match exactly. A rename or a restore can bring back a version with a lower
      // counter, which the client may not have seen.
      Dot dot = present.versions().get(0).dot();
      return seen.highestOf(dot.writer()) == dot.counter();
    }
    return true;
  }

  /**
   * Computes the result of an increment. An existing counter keeps its expiry, but incrementing a
   * field may extend the TTL of the field's object.
   *
   * @return null if the current value is not a number
   */
  private static Request.@Nullable Content sum(
      Key key, Request.Content added, @Nullable StoredObject object, ClientView present) {
    BigDecimal number = DecimalText.parse(added.value());
    BigDecimal before =
        present instanceof ClientView.One one
            ? DecimalText.parse(one.version().value())
            : BigDecimal.ZERO;
    long expires =
        key.isPart() || object == null ? added.expiresAtMillis() : object.expiresAtMillis();
    return before == null
        ? null
        : new Request.Content(
            DecimalText.format(before.add(number)), DecimalText.TYPE, "", expires);
  }
}
