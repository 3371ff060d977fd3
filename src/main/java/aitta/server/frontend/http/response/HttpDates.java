package aitta.server.frontend.http.response;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.format.ResolverStyle;
import java.time.temporal.ChronoField;
import java.util.Locale;
import org.apache.pekko.http.javadsl.model.DateTime;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes times in headers (RFC 9110, section 5.6.7) and JSON (RFC 3339). Both formats
 * have four digits for the year, so a later time is written as the end of the year 9999.
 */
public final class HttpDates {
  private static final int CENTURY_WINDOW_START = 1970;
  private static final long PEKKO_END_MILLIS = Instant.parse("2199-01-01T00:00:00Z").toEpochMilli();
  private static final long MAX_MILLIS = Instant.parse("9999-12-31T23:59:59.999Z").toEpochMilli();

  private static final DateTimeFormatter FIXED =
      DateTimeFormatter.ofPattern("EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US);
  private static final DateTimeFormatter RFC_850 =
      new DateTimeFormatterBuilder()
          .appendPattern("EEEE, dd-MMM-")
          .appendValueReduced(ChronoField.YEAR, 2, 2, CENTURY_WINDOW_START)
          .appendPattern(" HH:mm:ss 'GMT'")
          .toFormatter(Locale.US);
  private static final DateTimeFormatter ASCTIME =
      DateTimeFormatter.ofPattern("EEE MMM ppd HH:mm:ss uuuu", Locale.US);

  private HttpDates() {}

  /**
   * Parses any of the three HTTP date formats.
   *
   * @return milliseconds since the epoch, or null if {@code text} is not an HTTP date, in which
   *     case the caller should ignore the header
   */
  public static @Nullable Long parse(String text) {
    int comma = text.indexOf(',');
    DateTimeFormatter form = comma < 0 ? ASCTIME : comma == 3 ? FIXED : RFC_850;
    try {
      LocalDateTime time = LocalDateTime.parse(text, form.withResolverStyle(ResolverStyle.STRICT));
      boolean hasFourDigitYear = time.getYear() >= 0 && time.getYear() <= 9999;
      return hasFourDigitYear ? time.toInstant(ZoneOffset.UTC).toEpochMilli() : null;
    } catch (DateTimeException e) {
      return null;
    }
  }

  /** Formats a time like {@code Sun, 06 Nov 1994 08:49:37 GMT}, truncated to seconds. */
  public static String header(long millis) {
    // Every read calls this method. Pekko's formatter is several times faster, but has fewer years.
    return millis >= 0 && millis < PEKKO_END_MILLIS
        ? DateTime.create(millis).toRfc1123DateTimeString()
        : FIXED.format(instant(millis).atOffset(ZoneOffset.UTC));
  }

  public static String json(long millis) {
    return instant(millis).toString();
  }

  private static Instant instant(long millis) {
    return Instant.ofEpochMilli(Math.min(millis, MAX_MILLIS));
  }
}
