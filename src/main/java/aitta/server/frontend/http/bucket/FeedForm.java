package aitta.server.frontend.http.bucket;

import aitta.api.FeedLine;
import aitta.api.KeyPage;
import aitta.api.ProblemType;
import aitta.api.SiblingList;
import aitta.core.model.Key;
import aitta.core.quorum.ListRequest;
import aitta.server.cluster.peer.message.RangeMessage.Changed;
import aitta.server.frontend.http.request.EventStreams;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.response.Responses;
import aitta.server.frontend.http.syntax.MediaRanges;
import java.util.Objects;
import org.apache.pekko.http.javadsl.model.ContentType;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.util.ByteString;

/** Forms in which a feed can be sent. */
enum FeedForm {
  /** A JSON document a line; an empty line in silence. */
  LINES(KeyStream.TYPE, "\n") {
    @Override
    ByteString change(FeedLine line) {
      return Responses.line(line);
    }

    @Override
    ByteString cursor(String cursor) {
      return Responses.line(FeedLine.ofCursor(cursor));
    }
  },
  /** Server-sent events, as browsers read them. HTML, section 9.2. */
  EVENTS(EventStreams.TYPE, ":\n\n") {
    @Override
    ByteString change(FeedLine line) {
      return DATA.concat(Responses.line(line)).concat(END);
    }

    @Override
    ByteString cursor(String cursor) {
      return ByteString.fromString("id: " + cursor + "\n\n");
    }
  };

  private static final ByteString DATA = ByteString.fromString("data: ");
  private static final ByteString END = ByteString.fromString("\n");

  private final String type;
  private final ByteString silence;

  FeedForm(String type, String silence) {
    this.type = type;
    this.silence = ByteString.fromString(silence);
  }

  /** Chooses the form that the client prefers. */
  static FeedForm of(String accept) throws Refusal {
    double lines = MediaRanges.weight(accept, LINES.type);
    double events = MediaRanges.weight(accept, EVENTS.type);
    if (lines <= 0 && events <= 0) {
      throw new Refusal(
          ProblemType.NOT_ACCEPTABLE, "a feed can be sent as " + LINES.type + " or " + EVENTS.type);
    }
    return EventStreams.isPreferred(accept) ? EVENTS : LINES;
  }

  ContentType contentType() {
    return ContentTypes.parse(type);
  }

  /** What is sent while there is nothing to tell. */
  ByteString silence() {
    return silence;
  }

  abstract ByteString change(FeedLine line);

  abstract ByteString cursor(String cursor);

  /**
   * Describes a change.
   *
   * @param whole whether the client wants values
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

  private static String newest(KeyPage.Entry entry) {
    return entry.siblings().stream()
        .map(SiblingList.Sibling::lastModified)
        .filter(Objects::nonNull)
        .max(String::compareTo)
        .orElse(null);
  }
}
