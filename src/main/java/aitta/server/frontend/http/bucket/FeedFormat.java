package aitta.server.frontend.http.bucket;

import aitta.api.FeedLine;
import aitta.api.ProblemType;
import aitta.api.SiblingList;
import aitta.api.wire.KeyPage;
import aitta.core.model.Key;
import aitta.core.request.ListRequest;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import aitta.server.frontend.http.request.EventStreams;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.syntax.MediaRanges;
import java.util.Objects;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/** The wire formats of a change feed. */
enum FeedFormat {
  /** Newline-delimited JSON. The heartbeat is an empty line. */
  LINES(KeyStream.TYPE, "\n"),
  /** Server-sent events, for browsers (HTML standard, section 9.2). */
  EVENTS(EventStreams.TYPE, ":\n\n");

  private static final ByteString DATA = ByteString.fromString("data: ");
  private static final ByteString END = ByteString.fromString("\n");

  private final String type;
  private final ByteString heartbeat;

  FeedFormat(String type, String silence) {
    this.type = type;
    this.heartbeat = ByteString.fromString(silence);
  }

  /**
   * Returns the format that the Accept header prefers. Refuses the request with 406 if it accepts
   * neither.
   */
  static FeedFormat of(@Nullable String accept) throws Refusal {
    String type = MediaRanges.preferred(accept, LINES.type, EVENTS.type);
    if (type == null) {
      throw new Refusal(
          ProblemType.NOT_ACCEPTABLE,
          "the Accept header of a feed request must allow " + LINES.type + " or " + EVENTS.type);
    }
    return type.equals(EVENTS.type) ? EVENTS : LINES;
  }

  ContentType contentType() {
    return ContentTypes.parse(type);
  }

  /** Returns the heartbeat that is sent while there are no changes. */
  ByteString heartbeat() {
    return heartbeat;
  }

  ByteString change(FeedLine line) {
    return this == LINES ? Responses.line(line) : DATA.concat(Responses.line(line)).concat(END);
  }

  ByteString cursor(String cursor) {
    return this == LINES
        ? Responses.line(FeedLine.ofCursor(cursor))
        : ByteString.fromString("id: " + cursor + "\n\n");
  }

  /**
   * Converts a change to its JSON document.
   *
   * @param whole whether to include values in addition to metadata
   */
  static FeedLine line(Changed change, boolean whole, long nowMillis) {
    Key key = change.key();
    if (change.isDeleted()) {
      return FeedLine.ofDeleted(key.encodedName());
    }
    ListRequest.Show show = whole ? ListRequest.Show.VALUES : ListRequest.Show.META;
    KeyPage.Entry entry = ListResponses.entry(change.entry(), show, nowMillis);
    return new FeedLine(
        key.encodedName(),
        entry.kind(),
        null,
        entry.etag(),
        entry.siblings() == null ? entry.lastModified() : newest(entry),
        entry.size(),
        entry.expires(),
        whole ? entry.contentType() : null,
        whole ? entry.contentEncoding() : null,
        entry.value(),
        whole ? entry.siblings() : null,
        null);
  }

  private static @Nullable String newest(KeyPage.Entry entry) {
    return Objects.requireNonNull(entry.siblings()).stream()
        .map(SiblingList.Sibling::lastModified)
        .filter(Objects::nonNull)
        .max(String::compareTo)
        .orElse(null);
  }
}
