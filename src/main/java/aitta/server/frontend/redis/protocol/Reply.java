package aitta.server.frontend.redis.protocol;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reply to a command, written when those before it are. */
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

  /** Replies with bytes; null for nothing. */
  static Reply of(byte[] value) {
    return out -> out.bulk(value);
  }

  /** Replies with a line of text. */
  static Reply simple(String text) {
    return out -> out.simple(text);
  }

  static Reply of(String text) {
    return out -> out.bulk(text);
  }

  /** Replies with what a leader has written. */
  static Reply encoded(byte[] reply) {
    return reply.length > 0 && reply[0] == '-'
        ? error(new String(reply, 1, reply.length - 3, StandardCharsets.UTF_8))
        : out -> out.encoded(reply);
  }

  /**
   * Error in place of a reply.
   *
   * @param isFailure whether the node failed; else it refused what was asked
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

  /** Replies with names and what they stand for, in the order of the map. */
  static Reply map(Map<String, Reply> all) {
    return out -> {
      out.map(all.size());
      all.forEach(
          (name, value) -> {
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
   * Replies with names and their values.
   *
   * @param nestsFrom version of the protocol from which on each pair is an array of its own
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

  /** This reply, where nothing has to be waited for. */
  default CompletionStage<Reply> now() {
    return CompletableFuture.completedStage(this);
  }
}
