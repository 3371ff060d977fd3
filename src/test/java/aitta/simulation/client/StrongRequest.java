package aitta.simulation.client;

import aitta.core.model.Key;
import aitta.core.request.Outcome;
import aitta.core.request.Request;
import aitta.core.strong.row.LogTime;
import aitta.core.version.Siblings;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/**
 * A client's request on an object of a strong bucket.
 *
 * @param number the request's unique number, starting at 1, which is also part of the value that it
 *     writes
 * @param seen the number of the write whose ETag the request requires, or 0 if there is none
 */
public record StrongRequest(int number, Kind kind, Key key, int seen, Request request) {
  public enum Kind {
    PUT,
    CREATE,
    REPLACE,
    DELETE,
    ADD,
    TOUCH,
    READ,
    READ_ALL,
    /**
     * Writes two objects atomically. Half of these requests also require that the second object
     * does not exist.
     */
    PUT_BOTH,
    READ_BOTH;

    public boolean isRead() {
      return this == READ || this == READ_ALL || this == READ_BOTH;
    }
  }

  public static final String NOTHING = "-";

  /** Returns the name of the object or field, without the hash tag. */
  String name() {
    String object = new String(key.name(), StandardCharsets.US_ASCII);
    String field = key.isPart() ? "." + new String(key.part(), StandardCharsets.US_ASCII) : "";
    return object.substring(object.indexOf('}') + 1) + field;
  }

  /** Returns the second key of a request on two objects. */
  public Key other() {
    return ((Request.Batch) request).requests().get(1).key();
  }

  /** Whether this write of two objects requires that the second object does not exist. */
  public boolean needsNoOther() {
    return number % 4 == 0;
  }

  /**
   * Returns the expiry time of the written value in log time, or 0 if it never expires.
   *
   * @param time the time of the request's Raft entry, from which a time to live counts
   */
  public long expiresAtMillis(LogTime time) {
    if (ttlMillis() != 0) {
      return time.millis() + ttlMillis();
    }
    return content() == null ? 0 : time.toLog(content().expiresAtMillis());
  }

  private long ttlMillis() {
    return content() == null ? 0 : content().ttlMillis();
  }

  private Request.Content content() {
    return request instanceof Request.Write write ? write.content() : null;
  }

  /**
   * Formats an outcome as text, for comparison with the {@link aitta.simulation.check.StrongModel}.
   */
  public static String describe(Outcome outcome) {
    if (outcome instanceof Outcome.ReadDone read) {
      return valueOf(read.siblings());
    } else if (outcome instanceof Outcome.FieldsRead read) {
      return read.page().fields().stream()
          .map(part -> valueOf(part.siblings()))
          .collect(Collectors.joining(","));
    } else if (outcome instanceof Outcome.WriteDone done) {
      return valueOf(done.siblings());
    } else if (outcome instanceof Outcome.BatchDone all) {
      return all.outcomes().stream().map(StrongRequest::describe).collect(Collectors.joining(","));
    } else if (outcome instanceof Outcome.BatchRefused one) {
      return describe(one.outcome());
    } else if (outcome instanceof Outcome.PreconditionFailed failed) {
      return "refused, since there is " + valueOf(failed.current());
    }
    return outcome.toString();
  }

  private static String valueOf(Siblings siblings) {
    return siblings.versions().isEmpty()
        ? NOTHING
        : new String(siblings.versions().get(0).value(), StandardCharsets.US_ASCII);
  }

  @Override
  public String toString() {
    String after = seen == 0 ? "" : " of " + seen;
    long end = expiresAtMillis(new LogTime(0, 0));
    String ends = end == 0 ? "" : ttlMillis() == 0 ? " until " + end : " for " + end + " ms";
    return "#" + number + " " + kind + " " + name() + after + ends;
  }
}
