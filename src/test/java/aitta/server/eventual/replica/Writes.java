package aitta.server.eventual.replica;

import aitta.core.model.Key;
import aitta.core.request.ConsistencyLevel;
import aitta.core.request.Request;
import aitta.core.version.ClientContext;
import aitta.core.version.Context;
import aitta.core.version.Dot;
import aitta.core.version.Siblings;
import aitta.core.version.Version;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;

/** Factory methods for the writes and siblings that tests of replicas and hints use. */
public final class Writes {
  /** Sibling limits that are effectively unlimited. */
  public static final SiblingLimits NO_LIMITS =
      new SiblingLimits(Integer.MAX_VALUE, Long.MAX_VALUE);

  private Writes() {}

  /** Creates a write that supersedes all known versions. */
  public static Request.Write put(Key key, String value) {
    return put(key, value, Request.Supersedes.AllKnown.INSTANCE);
  }

  /** Creates a write that supersedes nothing. */
  public static Request.Write add(Key key, String value) {
    return put(key, value, Request.Supersedes.Nothing.INSTANCE);
  }

  /** Creates a write that supersedes a client's context. */
  public static Request.Write put(Key key, String value, ClientContext seen) {
    return put(key, value, new Request.Supersedes.Exactly(seen));
  }

  private static Request.Write put(Key key, String value, Request.Supersedes supersedes) {
    return write(key, new Request.Content(bytes(value), "text/plain", "", 0), supersedes);
  }

  /** Creates a delete of all known versions. */
  public static Request.Write delete(Key key) {
    return write(key, null, Request.Supersedes.AllKnown.INSTANCE);
  }

  /** Returns a copy of the write for a last-write-wins bucket. */
  public static Request.Write latest(Request.Write write) {
    return new Request.Write(
        write.key(),
        write.content(),
        write.supersedes(),
        write.precondition(),
        write.w(),
        write.strict(),
        true,
        write.timeout());
  }

  private static Request.Write write(
      Key key, Request.Content content, Request.Supersedes supersedes) {
    return new Request.Write(
        key,
        content,
        supersedes,
        null,
        ConsistencyLevel.QUORUM,
        false,
        false,
        Duration.ofSeconds(10));
  }

  /** Creates a sibling set that holds a single version with the given dot. */
  public static Siblings set(long writer, long counter, String value) {
    return plus(Siblings.EMPTY, writer, counter, value);
  }

  /** Returns the siblings with an additional concurrent version. */
  public static Siblings plus(Siblings siblings, long writer, long counter, String value) {
    Version version =
        new Version(
            new Dot(writer, counter),
            counter << 16,
            false,
            false,
            0,
            Version.DEFAULT_TYPE,
            "",
            bytes(value));
    return siblings.write(Context.EMPTY, version);
  }

  public static Set<String> values(Siblings siblings) {
    return siblings.versions().stream()
        .map(version -> new String(version.value(), StandardCharsets.UTF_8))
        .collect(Collectors.toSet());
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** Returns a copy of the write whose value expires at {@code untilMillis}. */
  public static Request.Write until(Request.Write write, long untilMillis) {
    Request.Content content =
        new Request.Content(write.content().value(), "text/plain", "", untilMillis);
    return write(write.key(), content, write.supersedes());
  }
}
