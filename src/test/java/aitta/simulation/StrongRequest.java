package aitta.simulation;

import aitta.core.model.Key;
import aitta.core.quorum.Outcome;
import aitta.core.quorum.Request;
import aitta.core.version.Siblings;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;

/**
 * Request of a client on an object of a strong bucket.
 *
 * @param number its own, from 1 on; also part of the value that it writes
 * @param seen number of the write whose entity tag it names; 0 for none
 */
record StrongRequest(int number, Kind kind, Key key, int seen, Request request) {
  enum Kind {
    PUT,
    CREATE,
    REPLACE,
    DELETE,
    ADD,
    TOUCH,
    READ,
    READ_ALL,
    /** Writes two objects together; every second one only if the other object is not there. */
    PUT_BOTH,
    READ_BOTH;

    boolean isRead() {
      return this == READ || this == READ_ALL || this == READ_BOTH;
    }
  }

  static final String NOTHING = "-";

  /** Name of the object or field, without the tag. */
  String name() {
    String object = new String(key.name(), StandardCharsets.US_ASCII);
    String field = key.isPart() ? "." + new String(key.part(), StandardCharsets.US_ASCII) : "";
    return object.substring(object.indexOf('}') + 1) + field;
  }

  /** The second object of a request on two. */
  Key other() {
    return ((Request.Several) request).requests().get(1).key();
  }

  /** Whether it writes two objects only if the second is not there. */
  boolean needsNoOther() {
    return number % 4 == 0;
  }

  /**
   * Expiry of what it writes, ms since 1970; 0 for never.
   *
   * @param millis time of its entry, from which a time to live counts
   */
  long expiresAtMillis(long millis) {
    if (ttlMillis() != 0) {
      return millis + ttlMillis();
    }
    return content() == null ? 0 : content().expiresAtMillis();
  }

  private long ttlMillis() {
    return content() == null ? 0 : content().ttlMillis();
  }

  private Request.Content content() {
    return request instanceof Request.Write write ? write.content() : null;
  }

  /** What a client is told, as text. */
  static String describe(Outcome outcome) {
    if (outcome instanceof Outcome.ReadDone read) {
      return valueOf(read.siblings());
    } else if (outcome instanceof Outcome.PartsRead read) {
      return read.page().parts().stream()
          .map(part -> valueOf(part.siblings()))
          .collect(Collectors.joining(","));
    } else if (outcome instanceof Outcome.WriteDone done) {
      return valueOf(done.siblings());
    } else if (outcome instanceof Outcome.AllDone all) {
      return all.outcomes().stream().map(StrongRequest::describe).collect(Collectors.joining(","));
    } else if (outcome instanceof Outcome.OneRefused one) {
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
    long end = expiresAtMillis(0);
    String ends = end == 0 ? "" : ttlMillis() == 0 ? " until " + end : " for " + end + " ms";
    return "#" + number + " " + kind + " " + name() + after + ends;
  }
}
