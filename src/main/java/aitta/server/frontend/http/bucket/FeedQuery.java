package aitta.server.frontend.http.bucket;

import aitta.api.ProblemType;
import aitta.core.feed.FeedCursors;
import aitta.core.feed.FeedCursors.FeedCursor;
import aitta.core.feed.FeedCursors.InvalidCursorException;
import aitta.core.feed.FeedCursors.OtherClusterException;
import aitta.core.feed.FeedPart;
import aitta.core.feed.FeedPosition;
import aitta.server.cluster.settings.BucketProperties;
import aitta.server.frontend.http.response.Refusal;
import aitta.server.frontend.http.syntax.Query;
import aitta.server.store.feed.FeedRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the query parameters of a change feed request.
 *
 * @param ranges the number of ranges in the ring
 * @param timeout how long to wait for the first responses from the ranges' owners
 */
record FeedQuery(
    String bucket, BucketProperties properties, int ranges, FeedCursors cursors, Duration timeout) {
  static final List<String> PARAMETERS = List.of("prefix", "since", "values", "wait", "part");

  private static final Duration LONGEST_WAIT = Duration.ofHours(1);
  private static final Pattern PART = Pattern.compile("([1-9][0-9]{0,4})/([1-9][0-9]{0,4})");
  private static final String NOW = "now";
  private static final String ALL = "0";

  /**
   * Builds the feed request from the query parameters.
   *
   * @param lastEventId the Last-Event-ID header of a reconnecting browser, which overrides {@code
   *     since}; null if it is absent
   */
  FeedRequest read(Query query, @Nullable String lastEventId) throws Refusal {
    String prefix = ListQuery.key("prefix", query.text("prefix"));
    List<Integer> all = properties.spread().rangesOf(bucket, ranges);
    FeedPart part = part(query.text("part"), all.size());
    List<Integer> mine = part.among(all);
    boolean resumes = lastEventId != null && !lastEventId.isEmpty();
    return new FeedRequest(
        bucket,
        properties.strong(),
        prefix.getBytes(StandardCharsets.ISO_8859_1),
        part,
        mine,
        resumes
            ? positionsOf(
                "header Last-Event-ID", Objects.requireNonNull(lastEventId), part, mine.size())
            : since(query.text("since"), part, mine.size()),
        query.flag("values", false),
        Objects.requireNonNull(query.duration("wait", Duration.ZERO, LONGEST_WAIT, Duration.ZERO)),
        timeout);
  }

  private static FeedPart part(@Nullable String text, int usable) throws Refusal {
    int least = FeedPart.minimumParts(usable);
    Matcher form = PART.matcher(text == null ? FeedPart.WHOLE.toString() : text);
    int number = form.matches() ? Integer.parseInt(form.group(1)) : 0;
    int of = form.matches() ? Integer.parseInt(form.group(2)) : 0;
    if (number > 0 && number <= of && of >= least && of <= usable) {
      return new FeedPart(number, of);
    }
    String expected =
        usable == 1
            ? "all keys of this bucket are in one range, so only part=1/1 is valid"
            : String.format(
                "the feed of this bucket must be split into %d to %d parts, such as part=1/%d",
                least, usable, Math.max(2, least));
    throw Refusal.invalid(
        text == null
            ? "parameter 'part' is missing: " + expected
            : "parameter 'part' is invalid: " + expected);
  }

  private List<FeedPosition> since(@Nullable String text, FeedPart part, int count) throws Refusal {
    if (text == null || text.equals(NOW)) {
      return Collections.nCopies(count, FeedPosition.NOW);
    }
    return text.equals(ALL)
        ? Collections.nCopies(count, FeedPosition.BEGINNING)
        : positionsOf("parameter 'since'", text, part, count);
  }

  private List<FeedPosition> positionsOf(String what, String text, FeedPart part, int count)
      throws Refusal {
    FeedCursor cursor;
    try {
      cursor = cursors.decode(bucket, text);
    } catch (OtherClusterException e) {
      throw expired(
          "the cursor is from another cluster, such as the one whose backup was"
              + " restored here");
    } catch (InvalidCursorException e) {
      throw Refusal.invalid(
          "%s: %s; use a cursor from this feed, 'now' for new changes only, or '0' for all keys"
              .formatted(what, e.getMessage()));
    }
    if (!cursor.part().equals(part)) {
      throw Refusal.invalid(
          what
              + " is a cursor for a different part of the feed; use it with part="
              + cursor.part());
    }
    if (cursor.strong() != properties.strong() || cursor.positions().size() != count) {
      throw expired("the bucket's consistency settings changed after the cursor was issued");
    }
    return cursor.positions();
  }

  /**
   * Returns the 410 error for a cursor from which the feed cannot resume without missing changes.
   */
  static Refusal expired(String why) {
    return new Refusal(
        ProblemType.CURSOR_EXPIRED,
        why
            + "; start over with since=0, and discard any local keys that the new feed"
            + " does not return");
  }
}
