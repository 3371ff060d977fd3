package aitta.server.frontend.redis.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The reply to a command. A reply is encoded only after all earlier replies on its connection have
 * been written.
 */
@FunctionalInterface
public interface Reply {
  Reply OK = out -> out.simple("OK");
  Reply NIL = RespWriter::nil;
  Reply NO_ARRAY = RespWriter::noArray;

  void writeTo(RespWriter out);

  static Reply of(long number) {
    return out -> out.integer(number);
  }

  static Reply of(boolean isSo) {
    return of(isSo ? 1 : 0);
  }

  /** Returns a bulk string reply, or a null reply if the value is null. */
  static Reply of(byte @Nullable [] value) {
    return out -> out.bulk(value);
  }

  /** Returns a RESP simple string, such as {@code +OK}. */
  static Reply simple(String text) {
    return out -> out.simple(text);
  }

  static Reply of(String text) {
    return out -> out.bulk(text);
  }

  /** Wraps a reply that a range leader has already encoded. */
  static Reply encoded(byte[] reply) {
    return reply.length > 0 && reply[0] == '-'
        ? error(new String(reply, 1, reply.length - 3, StandardCharsets.UTF_8))
        : out -> out.encoded(reply);
  }

  /**
   * An error reply.
   *
   * @param isFailure true for a server-side failure, false for an invalid or forbidden command
   */
  record Error(String text, boolean isFailure) implements Reply {
    @Override
    public void writeTo(RespWriter out) {
      out.error(text);
    }
  }

  static Reply error(String text) {
    return new Error(text, false);
  }

  static Reply all(Collection<Reply> replies) {
    return out -> {
      out.array(replies.size());
      replies.forEach(reply -> reply.writeTo(out));
    };
  }

  static Reply array(Reply... replies) {
    return all(List.of(replies));
  }

  /** Returns a map reply whose entries are in the iteration order of the given map. */
  static Reply map(Map<String, Reply> all) {
    return out -> {
      out.map(all.size());
      all.forEach((name, value) -> {
        out.bulk(name);
        value.writeTo(out);
      });
    };
  }

  static Reply values(List<byte[]> values) {
    return out -> {
      out.array(values.size());
      values.forEach(out::bulk);
    };
  }

  /**
   * Returns an array reply of name-value pairs.
   *
   * @param nestsFrom the lowest RESP version in which each pair is a nested array; in earlier
   *     versions the array is flat
   */
  static Reply pairs(List<byte[]> names, List<Reply> values, int nestsFrom) {
    return out -> {
      boolean nests = out.version() >= nestsFrom;
      out.array(nests ? names.size() : 2 * names.size());
      for (int i = 0; i < names.size(); i++) {
        if (nests) {
          out.array(2);
        }
        out.bulk(names.get(i));
        values.get(i).writeTo(out);
      }
    };
  }

  /** Returns this reply as an already completed stage. */
  default CompletionStage<Reply> now() {
    return CompletableFuture.completedStage(this);
  }
}
