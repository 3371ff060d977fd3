package aitta.client;

import aitta.api.FeedLine;
import aitta.api.Json;
import aitta.api.KeyText;
import aitta.client.error.BadAnswerException;
import aitta.core.model.Key;
import java.io.IOException;
import java.util.List;

/** What somebody who watches a bucket is told; see {@link AittaClient#watch}. */
public sealed interface FeedEvent {
  /**
   * The current state of a key that has changed. A change of a field is reported as a change of its
   * object.
   *
   * @param line the change as the API tells it: ETag, size, times
   */
  record Change(Key key, FeedLine line) implements FeedEvent {
    public boolean isDeleted() {
      return Boolean.TRUE.equals(line.deleted());
    }

    /** All live values; none if it was deleted, or if values were not asked for. */
    public List<Value> values() {
      if (line.siblings() != null) {
        return line.siblings().stream()
            .filter(sibling -> sibling.value() != null)
            .map(one -> value(one.value(), one.contentType(), one.contentEncoding()))
            .toList();
      }
      return line.value() == null
          ? List.of()
          : List.of(value(line.value(), line.contentType(), line.contentEncoding()));
    }

    private static Value value(byte[] bytes, String type, String encoding) {
      return new Value(bytes, type == null ? Value.OCTET_STREAM : type, encoding);
    }
  }

  /**
   * Place behind all changes told so far. Once these are done, keep it: {@link WatchOptions#since}
   * goes on there.
   */
  record Mark(String cursor) implements FeedEvent {}

  /** Parses a line of a feed. */
  static FeedEvent of(String bucket, byte[] json) {
    try {
      FeedLine line = Json.MAPPER.readValue(json, FeedLine.class);
      if (line.cursor() != null) {
        return new Mark(line.cursor());
      }
      return new Change(new Key(bucket, KeyText.decode(line.key())), line);
    } catch (IOException | RuntimeException e) { // the latter for an invalid or missing name
      throw new BadAnswerException("a line of a feed of " + bucket + " is no change", false, e);
    }
  }
}
